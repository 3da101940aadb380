import { availableParallelism } from 'node:os';
import { defineConfig, type ViteUserConfig } from 'vitest/config';

const tags = [{ name: 'slow', description: 'Left out by ./topgun test, unless with --all.' }];

/** Three projects: `unit` needs nothing, `node` a real node process, `browser` a Chromium. */
const config: ViteUserConfig = defineConfig({
  test: {
    // Two at least, since most of them wait for most of their time.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    reporters: ['default', 'json'],
    outputFile: { json: process.env.TOPGUN_TEST_REPORT ?? 'target/vitest.json' },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['{src,page/src,test/fuzz}/**/*.test.ts'],
          pool: 'threads', // a process for each file takes a twelfth more of the processor
          testTimeout: 60_000,
        },
      },
      {
        test: {
          name: 'node',
          tags,
          include: ['test/node/**/*.test.ts'],
          globalSetup: ['test/support/shared-node.ts'],
          testTimeout: 60_000,
          hookTimeout: 330_000,
          // Behind the others, of which some say how soon something must be.
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: 'browser',
          tags,
          include: ['test/{browser,faults}/**/*.test.ts'],
          expect: { poll: { timeout: 40_000, interval: 20 } },
          testTimeout: 60_000,
          hookTimeout: 330_000,
        },
      },
    ],
  },
});
export default config;
