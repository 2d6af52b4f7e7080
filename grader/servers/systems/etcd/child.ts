/** The process of a submission that imports `faultlab/etcd`. */
import { hostSubmission, remoteCluster, remoteNode } from '../../harness/drill/remote.ts';
import * as api from './api.ts';
import type { EtcdServers } from './cluster.ts';

hostSubmission<ReturnType<EtcdServers['facts']>>({
  api,
  ClientError: api.EtcdError,
  createCluster: ({ nodes, archiveDir }): api.EtcdCluster => ({
    ...remoteCluster(nodes.map((known) => remoteNode<api.EtcdNode>(known))),
    archiveDir,
  }),
});
