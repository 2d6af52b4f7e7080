/** The two process trees of a node: Patroni and its detached postmaster. */
import type { Machine } from '../../harness/machines/machine.ts';
import { listProcesses } from '../../harness/machines/process-tree.ts';

/**
 * A shell script that runs Patroni, suspends it on SIGUSR1 and resumes it on SIGUSR2. In a
 * container, signals reach only PID 1. A trapped signal ends `wait`, hence the loop.
 */
export const SUPERVISOR_SCRIPT = `
"$0" "$@" &
trap 'kill -CONT $!; kill -TERM $!' TERM
trap 'kill -STOP $!' USR1
trap 'kill -CONT $!' USR2
while kill -0 $! 2>/dev/null; do wait $!; done`;

/** The pids of a local node's postmasters, including one that has not written its pid file yet. */
export const findPostmasterPids = ({ dataDir }: Machine): number[] =>
  listProcesses()
    .filter(({ command }) => command.includes(`postgres -D ${dataDir} `))
    .map(({ pid }) => pid);
