/**
 * Runs the benchmarks of bench/, or those named: `npm run bench -- simulator`. As bundles: tsx adds a call to each
 * function that is made, which costs the simulator a fifth of its speed.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { isStale } from '../bin/stale.mjs';
import { build as buildAll } from './build.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const all = readdirSync(join(root, 'bench'))
  .filter((name) => name.endsWith('.ts'))
  .map((name) => name.slice(0, -3));
const wanted = process.argv.slice(2);
const unknown = wanted.find((name) => !all.includes(name));
if (unknown !== undefined) {
  console.error(`bench: there is no benchmark "${unknown}" (known: ${all.join(', ')})`);
  process.exit(2);
}

// The worker processes of a grading.
if (isStale()) await buildAll();
const names = wanted.length > 0 ? wanted : all;
await build({
  absWorkingDir: root,
  entryPoints: [...names.map((name) => `bench/${name}.ts`), 'grader/realm/flags.ts'],
  entryNames: '[name]',
  outdir: 'dist/bench',
  outExtension: { '.js': '.mjs' },
  bundle: true,
  platform: 'node',
  format: 'esm',
  packages: 'external',
  alias: { faultlab: './grader/index.ts', 'faultlab/node': './grader/node.ts' },
  sourcemap: 'inline',
  logLevel: 'warning',
});
const { SIMULATION_FLAGS } = await import('../dist/bench/flags.mjs');
for (const name of names) {
  console.log(`\n${name}`);
  const flags = ['--enable-source-maps', ...SIMULATION_FLAGS, `dist/bench/${name}.mjs`];
  if (spawnSync(process.execPath, flags, { stdio: 'inherit', cwd: root }).status !== 0)
    process.exitCode = 1;
}
