/**
 * Checks that other versions of Node produce the same trace hashes as this one.
 * `SEEDS=50 npm run ts -- scripts/verify/determinism.ts 22 24 26`
 */
import { execa } from 'execa';
import { ROOT } from '../../grader/os/root.ts';

const run = execa({ cwd: ROOT, stderr: 'inherit' });

// The output of `npm run bench` begins with an empty line and the name of the benchmark.
const { stdout } = await run`npm run --silent bench -- determinism`;
const expected = stdout.trim().split('\n').slice(1).join('\n');
console.log(`Node ${process.version}\n${expected}`);

for (const version of process.argv.slice(2)) {
  const { stdout: actual } = await run`npx -y -p node@${version} node dist/bench/determinism.mjs`;
  console.log(`Node ${version}: ${actual === expected ? 'the same' : `different:\n${actual}`}`);
  if (actual !== expected) process.exitCode = 1;
}
