/** The process of a submission that imports `faultlab/kafka`. */
import { host, remoteCluster, remoteNode } from '../../harness/drill/remote.ts';
import * as api from './api.ts';

host<readonly string[]>({
  api,
  ClientError: api.KafkaError,
  world: (brokers): api.KafkaCluster =>
    remoteCluster(brokers.map((name) => remoteNode<api.KafkaNode>({ name }))),
});
