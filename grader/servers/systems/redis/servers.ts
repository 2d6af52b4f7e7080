/** The base class of both kinds of Redis cluster: with Sentinels, and with hash slots. */
import {
  describeGenericRequest,
  type NodeRequest,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';
import { type ClusterDescription, Servers } from '../../harness/cluster/servers.ts';
import type { RedisServer } from './server.ts';

const NODE_ID = /\b([\da-f]{6})[\da-f]{34}\b/g;
const READ_ONLY_COMMAND =
  /^(ping|info|role|keys|scan|config get|sentinel (get-|master|replicas)|cluster (nodes|slots|shards|info|myid|keyslot|\w+inslot))/i;

/** The default failure timeout. It is a day, so that only a scenario can cause a failover. */
export const DEFAULT_DOWN_AFTER_MS = 86_400_000;
export const STARTUP_WAIT = { withinMs: 30_000, everyMs: 50 };

export abstract class RedisServers<N extends RedisServer = RedisServer> extends Servers<N> {
  get password(): string {
    return this.node('n1').password;
  }

  metadata() {
    const nodes = this.nodes.map(({ name, kind, address }) => ({ name, kind, address }));
    return { nodes, password: this.password };
  }

  describeRequest(request: NodeRequest): RequestDescription {
    if (request.op !== 'command') return describeGenericRequest(request, []);
    const command = request.args
      .map((arg) => (arg === '' ? '""' : arg))
      .join(' ')
      .replaceAll(this.password, '…')
      .replace(NODE_ID, '$1…');
    return {
      text: `${request.node}: ${command}`,
      isStoryCandidate: !READ_ONLY_COMMAND.test(command),
    };
  }

  async describeCluster(): Promise<ClusterDescription> {
    const nodes = this.nodes.map(
      ({ kind, address }) => `${kind}, known as ${address.host}:${address.port}`,
    );
    return { nodes, hasArchive: false };
  }
}
