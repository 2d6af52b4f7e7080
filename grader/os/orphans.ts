/**
 * Prevents orphaned processes. A child in an endless loop cannot notice that its parent has gone,
 * so on Linux the kernel is told to kill it. Elsewhere the child exits as soon as its code returns.
 */
import { spawnSync } from 'node:child_process';

const SETPRIV_PREFIX = ['setpriv', '--pdeathsig', 'KILL', '--'] as const;

let cachedPrefix: readonly string[] | undefined;

/** The arguments to prepend to a command; empty if `setpriv` does not work here. */
export function dieWithParentPrefix(): readonly string[] {
  const [command, ...args] = SETPRIV_PREFIX;
  cachedPrefix ??=
    spawnSync(command, [...args, 'true'], { stdio: 'ignore' }).status === 0 ? SETPRIV_PREFIX : [];
  return cachedPrefix;
}
