/**
 * A child process with which lines are exchanged synchronously, because a scenario cannot await.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessProgram } from '../../bundler/loaded-bundle.ts';
import { type Fifo, openFifos } from '../../os/fifos.ts';
import { dieWithParentPrefix } from '../../os/orphans.ts';

/** FIFOs are created in batches, because that requires spawning a process. */
const FIFOS_PER_BATCH = 32;
const spareFifos: Fifo[] = [];
const readBuffer = Buffer.alloc(64 * 1024);
const STDERR_TAIL_BYTES = 400;

export class SyncChildProcess {
  readonly #process: ChildProcess;
  readonly #stdinFd: number;
  readonly #stdoutFd: number;
  readonly #stderrFd: number;

  constructor({ command, cwd, env }: ProcessProgram) {
    if (spareFifos.length === 0) spareFifos.push(...openFifos(FIFOS_PER_BATCH));
    const [stdin, stdout] = spareFifos.splice(0, 2) as [Fifo, Fifo];
    // A pipe that nobody reads would fill up, so standard error is an unlinked file.
    const stderrFile = join(tmpdir(), `faultlab-stderr-${randomUUID()}`);
    this.#stderrFd = openSync(stderrFile, 'wx+', 0o600);
    rmSync(stderrFile);
    // With `exec`, the limits apply to the program and not to its shell. `env` allows `NAME=value`.
    const [file = '', ...args] = [...dieWithParentPrefix(), 'sh', '-c', `exec env ${command}`];
    const stdio = [stdin.readFd, stdout.writeFd, this.#stderrFd];
    this.#process = spawn(file, args, { cwd, env, stdio, detached: true });
    this.#process.on('error', () => {}).unref();
    closeSync(stdin.readFd);
    closeSync(stdout.writeFd);
    this.#stdinFd = stdin.writeFd;
    this.#stdoutFd = stdout.readFd;
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  write(line: string): void {
    try {
      writeFileSync(this.#stdinFd, line);
    } catch (error) {
      // The next read shows that the process has ended.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
  }

  /** Waits for output, which is valid until the next call. It is empty once the process has ended. */
  read(): Buffer {
    return readBuffer.subarray(0, readSync(this.#stdoutFd, readBuffer));
  }

  /** The end of its standard error, as one line. */
  stderrTail(): string {
    const position = Math.max(0, fstatSync(this.#stderrFd).size - STDERR_TAIL_BYTES);
    const bytesRead = readSync(this.#stderrFd, readBuffer, 0, STDERR_TAIL_BYTES, position);
    const text = readBuffer.toString('utf8', 0, bytesRead).trim().replaceAll(/\s+/g, ' ');
    return position > 0 ? `…${text}` : text;
  }

  /** Kills the process and its process group. */
  kill(): void {
    const { pid, exitCode, signalCode } = this.#process;
    try {
      if (pid !== undefined && (exitCode ?? signalCode) === null) process.kill(-pid, 'SIGKILL');
    } catch {
      // It has just ended by itself.
    }
    for (const fd of [this.#stdinFd, this.#stdoutFd, this.#stderrFd]) closeSync(fd);
  }
}
