/**
 * Records what each client sends to the server and hears from it, so that an answer can be judged
 * by the messages of its call: did the client ask, and could it have known more?
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { type PutArgs, SERVER } from '../contract.ts';
import type { KvServerContract, KvServerMessage } from './types.ts';

interface ClientLog {
  readonly puts: { readonly atMs: number; readonly args: PutArgs }[];
  lastRequestAtMs?: number;
  lastReply?: { readonly atMs: number; readonly message: KvServerMessage };
}

export function clientLogOf(run: Pick<InvariantContext, 'state'>, client: NodeId): ClientLog {
  return run.state(`messages of ${client}`, () => ({ puts: [] }));
}

/** Fills the logs. It checks nothing. */
export function recordClientLogs(): Invariant<KvServerContract> {
  return {
    name: 'client logs',
    onSend(message, context) {
      if (message.kind !== 'request') return;
      const log = clientLogOf(context, message.from);
      log.lastRequestAtMs = context.nowMs;
      if (message.method === 'put') log.puts.push({ atMs: context.nowMs, args: message.args });
    },
    onDeliver(message, context) {
      if (message.from === SERVER)
        clientLogOf(context, message.to).lastReply = { atMs: context.nowMs, message };
    },
  };
}

export interface PutCall extends PutArgs {
  readonly client: NodeId;
  readonly callAtMs: number;
}

/** Explains why this put must not resolve to `maybe` now. Undefined if `maybe` is allowed. */
export function explainUnjustifiedMaybe(
  run: Pick<InvariantContext, 'state' | 'nowMs'>,
  { client, callAtMs, key, value, version }: PutCall,
): { readonly reason: string; readonly hint: string } | undefined {
  const { puts, lastReply } = clientLogOf(run, client);
  if (lastReply === undefined || lastReply.atMs < callAtMs)
    return {
      reason: 'it gave up before any reply had come',
      hint: 'what could one more attempt have told the client?',
    };
  // A client may add fields, or send anything at all.
  const isThisPut = (args: PutArgs | undefined) =>
    args?.key === key && args.value === value && args.version === version;
  const { atMs, message } = lastReply;
  // An earlier reply may have arrived after its RPC timed out, so the client may not have seen it.
  if (atMs < run.nowMs || message.kind !== 'reply' || message.method !== 'put') return undefined;
  if (!isThisPut(message.args)) return undefined;
  const hint = 'after which replies is there still any doubt?';
  if (message.body?.ok) return { reason: 'the server had just replied ok', hint };
  if (puts.filter((put) => put.atMs >= callAtMs && isThisPut(put.args)).length > 1)
    return undefined;
  return {
    reason: `its only request had just got the reply ${JSON.stringify(message.body)}`,
    hint,
  };
}
