/** What all clusters of Redis servers share, with Sentinels or with slots. */
import { type Request, type ToldRequest, tellPlainly } from '../../harness/cluster/operations.ts';
import { type Introduction, Servers } from '../../harness/cluster/servers.ts';
import type { RedisServer } from './server.ts';

const NODE_ID = /\b([\da-f]{6})[\da-f]{34}\b/g;
const ONLY_LOOKS =
  /^(ping|info|role|keys|scan|config get|sentinel (get-|master|replicas)|cluster (nodes|slots|shards|info|myid|keyslot|\w+inslot))/i;

/** In labs the script decides when a node counts as dead, so that a slow machine causes no failover. */
export const NEVER_MS = 86_400_000;
export const BOOT = { withinMs: 30_000, everyMs: 50 };

export abstract class RedisServers<N extends RedisServer = RedisServer> extends Servers<N> {
  get password(): string {
    return this.node('n1').password;
  }

  facts() {
    const nodes = this.nodes.map(({ name, kind, address }) => ({ name, kind, address }));
    return { nodes, password: this.password };
  }

  tell(request: Request): ToldRequest {
    if (request.op !== 'command') return tellPlainly(request, []);
    const words = request.args
      .map((word) => (word === '' ? '""' : word))
      .join(' ')
      .replaceAll(this.password, '…')
      .replace(NODE_ID, '$1…');
    return { text: `${request.node}: ${words}`, isDeed: !ONLY_LOOKS.test(words) };
  }

  async introduce(): Promise<Introduction> {
    const nodes = this.nodes.map(
      ({ kind, address }) => `${kind}, known as ${address.host}:${address.port}`,
    );
    return { nodes, hasArchive: false };
  }
}
