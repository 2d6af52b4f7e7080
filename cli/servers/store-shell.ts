/** Sends a command of `lab shell` through the gateway of a store, for those without `redis-cli`. */
import { sanitize } from '../../grader/results/sanitize.ts';
import { CLIENTS } from '../../grader/servers/harness/cluster/links.ts';
import type { CommandReply } from '../../grader/servers/systems/store/commands.ts';
import type { Ui } from '../terminal/ui.ts';
import { type RunningCluster, runNodeOperation } from './daemons.ts';

const toBytes = (text: string) => Buffer.from(text).toString('latin1');
const toText = (bytes: string) => sanitize(Buffer.from(bytes, 'latin1').toString(), Infinity);

/** @throws {Error} with the gateway's error */
function linesOf(reply: CommandReply): string[] {
  if (typeof reply !== 'object' || reply === null) return [toText(String(reply ?? '(nil)'))];
  if ('error' in reply) throw new Error(toText(reply.error.replace(/^ERR /, '')));
  return Object.values<CommandReply>(reply as Record<string, CommandReply>).flatMap(linesOf);
}

/** Resolves to the exit code. @throws {Error} with the gateway's error */
export async function runStoreCommand(
  ui: Ui,
  cluster: RunningCluster,
  words: readonly string[],
): Promise<number> {
  const args = words.map(toBytes);
  const reply = (await runNodeOperation(cluster, CLIENTS, 'command', ...args)) as CommandReply;
  ui.out(...linesOf(reply));
  return 0;
}
