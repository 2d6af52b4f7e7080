/**
 * Runs the benchmarks of `bench/`, or those named: `npm run bench -- simulator`. They run as
 * bundles, because tsx adds a call to each function that is created, which costs the simulator a
 * fifth of its speed.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { ROOT } from '../grader/os/root.ts';
import { SIMULATION_FLAGS } from '../grader/realm/flags.ts';
import { selectItems } from './options.ts';

const benchmarks = readdirSync(join(ROOT, 'bench'))
  .filter((file) => file.endsWith('.ts'))
  .map((file) => ({ name: file.slice(0, -'.ts'.length) }));
const list = process.argv.slice(2).join() || undefined;
const names = selectItems('benchmark', benchmarks, 'name', list).map(({ name }) => name);

await build({
  absWorkingDir: ROOT,
  entryPoints: names.map((name) => `bench/${name}.ts`),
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

for (const name of names) {
  console.log(`\n${name}`);
  const args = ['--enable-source-maps', ...SIMULATION_FLAGS, `dist/bench/${name}.mjs`];
  const options = { stdio: 'inherit', cwd: ROOT, reject: false } as const;
  if ((await execa(process.execPath, args, options)).failed) process.exitCode = 1;
}
