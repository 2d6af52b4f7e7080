/** A process that runs a submission's own code, on this machine or in a container. */
import type { ForkOptions, Serializable } from 'node:child_process';
import type { EventEmitter } from 'node:events';

/** It has the events `message`, `error`, `exit` and `close` of a child process. */
export interface SubmissionProcess extends EventEmitter {
  /** A message to a process that has ended is dropped. */
  send(message: Serializable, onSent: () => void): unknown;
  kill(name: NodeJS.Signals): unknown;
}

export const SUBMISSION_FORK_OPTIONS = {
  serialization: 'advanced',
  stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  env: { LC_ALL: 'C', TZ: 'UTC' },
} satisfies ForkOptions;
