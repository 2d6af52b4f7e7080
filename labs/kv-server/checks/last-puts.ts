/** What the server has stored last under each key, as its replies say. Evidence rests on it. */

import { type Cluster, type Invariant, type NodeId, seconds } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import type { KvServerContract } from './types.ts';

interface LastPut {
  readonly client: NodeId;
  readonly value: unknown;
  readonly version: number;
  readonly atMs: number;
}

export const lastPutsOf = (run: Pick<Cluster, 'state'>) =>
  run.state('last puts', () => new Map<string, LastPut>());

/** Records the last successful put to each key. It checks nothing. */
export function recordLastPuts(): Invariant<KvServerContract> {
  return {
    name: 'last puts',
    onSend(message, context) {
      if (message.kind !== 'reply' || message.method !== 'put' || !message.body?.ok) return;
      const [{ key, value } = { key: '', value: '' }, { version }] = [message.args, message.body];
      const puts = lastPutsOf(context);
      // A server may repeat its reply to a put that happened long ago.
      if (version > (puts.get(key)?.version ?? 0))
        puts.set(key, { client: message.to, value, version, atMs: context.nowMs });
    },
  };
}

/** `its key has held "c1" at version 3 since a put of c1 at 0.204 s` */
export function describeKey(cluster: Cluster, key: string): string {
  const put = lastPutsOf(cluster).get(key);
  if (put === undefined) return 'no put to its key has succeeded';
  const value = JSON.stringify(put.value)?.replaceAll('\\"', "'").slice(0, 60) ?? 'no value';
  return `its key has held ${value} at version ${put.version} since a put of ${put.client} at ${seconds(put.atMs)}`;
}

/** A diagram of a client's last calls, with the puts of other clients that may have succeeded. */
export const formatLastWrites = (cluster: Cluster, client: NodeId | undefined): string[] =>
  lastCalls(cluster, {
    title: client === undefined ? 'that may have written' : `of ${client}, and puts of others`,
    pick: ({ from, method, received }) =>
      (from === client && (method === 'get' || method === 'put')) ||
      (method === 'put' && (received?.body as { ok?: unknown } | undefined)?.ok !== false),
    rowsMax: 5,
  });
