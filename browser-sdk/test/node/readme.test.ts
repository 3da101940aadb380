import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, inject, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
/** Below the package, so that its own name and its dependencies are found from there. */
const DIRECTORY = fileURLToPath(new URL('../../target/', import.meta.url));
const ADDRESS = 'http://127.0.0.1:8080';

const url = inject('nodeUrl');

it('the first program of the README runs as it is printed there', async () => {
  const programs = [...readFileSync(`${ROOT}README.md`, 'utf8').matchAll(/```js\n([\s\S]*?)```/g)];
  expect(programs).toHaveLength(1);
  const program = programs[0]?.[1] ?? '';
  expect(program).toContain(ADDRESS);
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(`${DIRECTORY}first.mjs`, program.replace(ADDRESS, url));

  const { stdout } = await promisify(execFile)(process.execPath, [`${DIRECTORY}first.mjs`], {
    timeout: 30_000,
  });

  expect(stdout).toContain('while 2 writes wait');
  expect(stdout).toContain("level: 'persisted'");
  expect(stdout).toMatch(/bob sees milk .*done: true/s);
});

it('starts where the path of the checkout has a space', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'topgun-'));
  const checkout = join(directory, 'my projects');
  symlinkSync(ROOT, checkout);
  try {
    await expect(
      promisify(execFile)(join(checkout, 'topgun'), ['start', '--no-such-flag']),
    ).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining('--no-such-flag') });
  } finally {
    rmSync(directory, { recursive: true });
  }
});
