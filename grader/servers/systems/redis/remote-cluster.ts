/** Builds the first argument of a submission's functions, in the submission's process. */
import { remoteCluster, remoteNode } from '../../harness/drill/remote.ts';
import type { RedisCluster, RedisNode } from './api.ts';
import { nodeAt } from './node-at.ts';
import type { RedisServers } from './servers.ts';

export function createRemoteCluster(facts: ReturnType<RedisServers['facts']>): RedisCluster {
  const nodes = facts.nodes.map((fields) => remoteNode<RedisNode>(fields));
  return {
    ...remoteCluster(nodes),
    servers: nodes.filter(({ kind }) => kind === 'server'),
    sentinels: nodes.filter(({ kind }) => kind === 'sentinel'),
    password: facts.password,
    nodeAt: (port) => nodeAt(nodes, port),
  };
}
