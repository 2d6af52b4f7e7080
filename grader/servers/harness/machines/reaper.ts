/** The reaper: a process that waits for its owner to exit, and removes the owner's clusters. */
import { type Owner, reapClustersOf } from './registry.ts';

const owner = JSON.parse(process.argv[2] ?? '{}') as Owner;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => {});
// Only the owner holds the other end of this pipe, so it closes when the owner exits.
process.stdin.on('close', () => {
  reapClustersOf(owner);
  process.exit();
});
process.stdin.resume();
