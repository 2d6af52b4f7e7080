/** Pipes to a child process that, unlike those of `spawn`, can be read synchronously. */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Fifo {
  readonly readFd: number;
  readonly writeFd: number;
}

/** Opens both ends of new FIFOs, and leaves no files behind. */
export function openFifos(count: number): Fifo[] {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-node-'));
  try {
    const names = Array.from({ length: count }, (_, i) => join(folder, String(i)));
    execFileSync('mkfifo', ['-m', '600', ...names]);
    return names.map((name) => {
      // Opening a FIFO read-write never blocks, and while it is open, neither does opening one end.
      const keepAliveFd = openSync(name, constants.O_RDWR);
      const readFd = openSync(name, constants.O_RDONLY);
      const writeFd = openSync(name, constants.O_WRONLY);
      closeSync(keepAliveFd);
      return { readFd, writeFd };
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
