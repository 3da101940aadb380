// Builds the SDK to dist/, then the page to page/dist if there is one. `--sdk` leaves the page out.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'vite';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');

function run(tool, ...args) {
  const { status } = spawnSync(join(root, 'node_modules/.bin', tool), args, {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(status ?? 1);
}

const modules = readdirSync(join(root, 'src')).filter((name) => /(?<!\.test)\.ts$/.test(name));

// Vite writes the modules and tsc only their types, as an application's bundle gets smaller so. Constants are inlined, which esbuild does
// only in a file that imports nothing. Classes become expressions, in which esbuild shortens names as it does in functions: that
// compresses better. Files, names and lines stay, for who reads a stack.
await build({
  root,
  configFile: false,
  logLevel: 'warn',
  build: {
    target: 'es2022',
    minify: false,
    lib: { entry: modules.map((name) => `src/${name}`), formats: ['es'] },
    rolldownOptions: {
      external: ['react'],
      // Across files it would leave imports of nothing behind, of which bundlers warn.
      optimization: { inlineConst: false },
      output: {
        preserveModules: true,
        topLevelVar: false,
        comments: false,
        minify: {
          compress: { target: 'es2022' },
          mangle: false,
          codegen: { removeWhitespace: false },
        },
      },
    },
  },
});
run('tsc', '-p', 'tsconfig.build.json');
if (!process.argv.includes('--sdk') && existsSync(join(root, 'page'))) run('vite', 'build', 'page');
