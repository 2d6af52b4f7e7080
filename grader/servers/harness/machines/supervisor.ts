/**
 * This process as the supervisor of a sandbox with one cluster in it. It can read the lab's checks,
 * so all that a submission controls runs in further sandboxes inside, which cannot.
 */
import { ChildProcess, fork } from 'node:child_process';
import { serverLabNodeOptions } from '../../../os/isolation.ts';
import { nodeFiles } from '../../../os/program-files.ts';
import { sandboxedPidOf, sandboxPrefix } from '../../../os/sandbox.ts';
import { MEMORY_MB_MAX, type ReachedLimit } from './limits.ts';
import { signal } from './process-tree.ts';
import { SUBMISSION_FORK_OPTIONS, type SubmissionProcess } from './submission-process.ts';

/** Bubblewrap's own process is the first of the sandbox. */
export const SUPERVISOR_PID = 2;

let isActive = false;

/** Whether this process is such a supervisor. */
export const isSupervisor = () => isActive;

/** @throws {Error} unless this process is the only one that was started in its namespace */
export function superviseSandbox(): void {
  if (isActive) return;
  if (process.pid !== SUPERVISOR_PID) throw new Error('this process is not in a sandbox');
  // On this signal Node would open its debugger, which the servers could reach.
  process.on('SIGUSR1', () => {});
  isActive = true;
}

/** Kills what a run has left in the sandbox, so that the next one meets nothing of it. */
export function killStrays(): void {
  // In a namespace, this reaches all its processes but the first and the caller, even if they fork.
  if (isActive) signal(-1, 'SIGKILL');
}

/** Runs the processes of submissions elsewhere, as the supervisor of a pod does. */
interface SubmissionHost {
  fork(file: string, execArgv: readonly string[], isMember: boolean): SubmissionProcess;
  reachedLimit(): Promise<ReachedLimit | undefined>;
}

let submissionHost: SubmissionHost | undefined;

export function useSubmissionHost(host: SubmissionHost): void {
  submissionHost = host;
}

/** The limit that a submission has reached on its host. For others, see process-limits.ts. */
export const limitOfSubmission = async () => submissionHost?.reachedLimit();

export interface SubmissionProcessSpec {
  /** A program of `dist/` that imports nothing. */
  readonly file: string;
  readonly clusterFolder: string;
  /** Only a member of a replicated store has files, and reaches the cluster's network. */
  readonly dataDir?: string;
}

/** Starts a process for a submission's own code. */
export function forkSubmission(spec: SubmissionProcessSpec): SubmissionProcess {
  const { file, clusterFolder, dataDir } = spec;
  // The limit of a run comes first, as it covers buffers too, and its message has a name.
  const options = [
    `--max-old-space-size=${2 * MEMORY_MB_MAX}`,
    ...serverLabNodeOptions(file, dataDir),
  ];
  if (submissionHost) return submissionHost.fork(file, options, dataDir !== undefined);
  const access = dataDir ? ({ writable: [clusterFolder], shares: ['network'] } as const) : {};
  const prefix = isActive ? sandboxPrefix({ readable: [...nodeFiles(), file], ...access }) : [];
  const [execPath, ...execArgv] = [...prefix, process.execPath, ...options];
  // The folder on the command line lets the reaper find and kill a child that is stuck.
  return fork(file, [`${clusterFolder}/`], { ...SUBMISSION_FORK_OPTIONS, execPath, execArgv });
}

/** The pid of a spawned program itself, and not of the sandbox around it. */
export const programPidOf = (pid: number): number => (isActive && sandboxedPidOf(pid)) || pid;

/** Signals a process of {@link forkSubmission}, unless it has ended. */
export function signalSubmission(child: SubmissionProcess, name: NodeJS.Signals): void {
  if (!(child instanceof ChildProcess)) return void child.kill(name);
  const { pid, exitCode, signalCode } = child;
  if (pid !== undefined && exitCode === null && signalCode === null)
    signal(programPidOf(pid), name);
}
