/**
 * esbuild, whose process never outlives this one. That process inherits stderr, and prints a Go
 * stack trace there if its input is closed during a build, as after Ctrl-C. `esbuild.stop` closes
 * the input before it sends a signal, so the process is killed first.
 */
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import * as esbuild from 'esbuild';

export const { build, transform, version } = esbuild;

let service: ChildProcess | undefined;

subscribe('child_process', (message) => {
  const child = (message as { process: ChildProcess }).process;
  child.once('spawn', () => {
    if (/esbuild(\.exe)?$/.test(child.spawnfile)) service = child;
  });
});

/** Ends all builds. The next one starts a new process. */
export function stop(): Promise<void> {
  service?.kill('SIGKILL');
  return esbuild.stop();
}

process.once('exit', stop);
