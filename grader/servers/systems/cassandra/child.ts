/** The process of a submission that imports `faultlab/cassandra`. */
import { hostSubmission, remoteCluster, remoteNode } from '../../harness/drill/remote.ts';
import * as api from './api.ts';
import type { CassandraServers } from './cluster.ts';

hostSubmission<ReturnType<CassandraServers['facts']>>({
  api,
  ClientError: api.CassandraError,
  createCluster: ({ nodes, archiveDir }): api.CassandraCluster => ({
    ...remoteCluster(nodes.map((known) => remoteNode<api.CassandraNode>(known))),
    archiveDir,
  }),
});
