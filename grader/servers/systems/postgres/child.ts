/** The process of a submission that imports `faultlab/postgres`. */
import { hostSubmission, remoteCluster, remoteNode } from '../../harness/drill/remote.ts';
import * as api from './api.ts';
import type { PgServers } from './cluster.ts';

type ClusterMetadata = ReturnType<PgServers['facts']>;

function nodeOf({ conninfo, ...known }: ClusterMetadata['nodes'][number]): api.PgNode {
  return remoteNode<api.PgNode>({
    ...known,
    conninfo(peer) {
      const value = conninfo[peer];
      if (value !== undefined) return value;
      const peers = Object.keys(conninfo).join(', ');
      throw new api.ServerError(
        `${known.name} has no way to ${JSON.stringify(peer)}: there are ${peers}`,
      );
    },
  });
}

hostSubmission<ClusterMetadata>({
  api,
  ClientError: api.SqlError,
  createCluster({ nodes, archiveDir }, machine): api.PgCluster | api.PgMachine {
    const cluster = remoteCluster(nodes.map(nodeOf));
    if (machine === undefined) return { ...cluster, archiveDir };
    return {
      node: cluster.node(machine.node),
      peers: nodes.map(({ name }) => name).filter((name) => name !== machine.node),
      store: remoteNode<api.Store>({ name: 'store' }),
      leaseMs: machine.leaseMs,
      log: cluster.log,
    };
  },
});
