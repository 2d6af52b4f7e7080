/** Measures the CPU time of the whole machine, which includes workers that nobody waits for. It must be idle. */
import { cpus } from 'node:os';

const busyMs = () =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0);

export async function cpuSecondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = busyMs();
  await work();
  return (busyMs() - startMs) / 1000;
}
