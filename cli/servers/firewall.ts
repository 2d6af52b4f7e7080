/**
 * Implements `cut` and `heal` on a real network with firewall commands, which are shown to the
 * user.
 */
import type { ToolResult } from '../../grader/servers/common.ts';
import { CLIENTS } from '../../grader/servers/harness/cluster/links.ts';
import {
  CLIENTS_ADDRESS,
  findTool,
  type Topology,
} from '../../grader/servers/network/namespaces.ts';
import { UsageError } from '../terminal/errors.ts';
import { injectFault, type RunningCluster, runNodeOperation } from './daemons.ts';

async function runCommands(cluster: RunningCluster, node: string, commands: readonly string[]) {
  for (const command of commands) {
    const result = (await runNodeOperation(
      cluster,
      node,
      'run',
      ...command.split(' '),
    )) as ToolResult;
    if (result.exitCode !== 0) throw new Error(`${node}: ${command}: ${result.output}`);
  }
}

/** @throws {UsageError} for an unknown name */
function addressesOf(topology: Topology, node: string, names: readonly string[]): string[] {
  const peers = Object.keys(topology).filter((name) => name !== node);
  const allowed = [...peers, CLIENTS];
  return (names.length > 0 ? names : peers).map((name) => {
    if (allowed.includes(name)) return topology[name]?.address ?? CLIENTS_ADDRESS;
    const problem = `${node} has no link to ${JSON.stringify(name)}`;
    throw new UsageError({ problem, value: name, allowed, advice: 'give one of these' });
  });
}

/** Drops all packets between a node and the others. Resolves to the commands that do so. */
export async function partitionByFirewall(
  cluster: RunningCluster,
  node: string,
  peers: readonly string[],
): Promise<string> {
  const addresses = addressesOf(cluster.topology ?? {}, node, peers).join(',');
  const commands = ['INPUT -s', 'OUTPUT -d'].map(
    (match) => `iptables -I ${match} ${addresses} -j DROP`,
  );
  await runCommands(cluster, node, commands);
  return commands.join('\n');
}

/** Unfreezes a node, and flushes its firewall rules. */
export async function healFirewall(cluster: RunningCluster, node: string): Promise<string> {
  await injectFault(cluster, { type: 'fault', fault: 'heal', node, others: [] });
  await runCommands(cluster, node, [
    ...(findTool('nft') ? ['nft flush ruleset'] : []),
    ...['-F', '-P INPUT ACCEPT', '-P OUTPUT ACCEPT'].map((args) => `iptables ${args}`),
  ]);
  return `the firewall of ${node} is empty; the rules of other nodes stay`;
}
