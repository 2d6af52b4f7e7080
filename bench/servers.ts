/**
 * Measures how soon a cluster of three accepts writes (local binaries, cached template), and how
 * long its teardown takes. `ONLY=etcd,kafka` selects systems. Those that are not installed are
 * skipped. Run: npm run bench -- servers
 */

import { openBackend } from '../grader/servers/backend.ts';
import { loadSystem, SYSTEM_NAMES } from '../grader/servers/systems.ts';
import { median } from './parts/median.ts';

const ROUNDS = 5;
const SENTINELS = 3;

const printRow = (name: string, ...cells: readonly unknown[]) =>
  console.log(name.padEnd(16) + cells.map((cell) => `${cell}`.padStart(12)).join(''));

printRow(`medians of ${ROUNDS}`, 'ready, ms', 'gone, ms');
for (const name of SYSTEM_NAMES) {
  if (process.env.ONLY?.split(',').includes(name) === false) continue;
  const backend = await openBackend(name, 'local').catch((error: Error) => error);
  if (backend instanceof Error) {
    console.log(`${name} is left out: ${backend.message}`);
    continue;
  }
  const system = await loadSystem(name);
  const spec = { nodes: name === 'redis' ? 3 + SENTINELS : 3 };
  // The first cluster builds the template, which is not measured.
  await (await system.create(backend, spec)).destroy();
  const readyMs: number[] = [];
  const teardownMs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const startMs = performance.now();
    const cluster = await system.create(backend, spec);
    readyMs.push(performance.now() - startMs);
    const endMs = performance.now();
    await cluster.destroy();
    teardownMs.push(performance.now() - endMs);
  }
  printRow(name, median(readyMs).toFixed(0), median(teardownMs).toFixed(0));
}
process.exit();
