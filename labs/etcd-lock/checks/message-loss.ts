/** Part A: makes a call lose requests and replies, one at a time or several in a row. */
import { pickBySeed } from '../../kit/cases.ts';
import {
  allowOnly,
  atEachStep,
  CLIENT_OPERATIONS,
  type EtcdContext,
  errorOf,
} from '../../kit/etcd.ts';

/** Few enough that a client with long or growing pauses still finishes within its minute. */
const REFUSALS_MIN = 3;
const REFUSALS_MAX = 6;
/** Refusals beyond `REFUSALS_MIN` happen only within this time after the first refusal. */
const EXTRA_REFUSALS_WITHIN_MS = 3000;

/** `beforeError` runs before the call sees the error, or after the call if no message was lost. */
type WithLoss = <T>(call: () => Promise<T>, beforeError?: () => Promise<void>) => Promise<T>;

/** Runs rounds in which a call loses each of its replies in turn, and then each of its requests. */
export async function atEachLoss(
  ctx: EtcdContext,
  round: (withLoss: WithLoss) => Promise<void>,
): Promise<void> {
  for (const isDelivered of [true, false]) {
    const loss = isDelivered ? 'is carried out, and its reply is lost' : 'is lost on its way';
    await atEachStep(ctx, (stop) =>
      round(async (call, beforeError) => {
        const { held, result } = await stop(call);
        if (held) {
          if (isDelivered) await held.deliver();
          ctx.note(`the ${held.op} ${loss}`);
        }
        await beforeError?.();
        held?.lose(pickBySeed(ctx, ['no-answer', 'unavailable'] as const));
        return result;
      }),
    );
  }
}

/**
 * Refuses the next connections, as a member does while it restarts. The outage ends early for a
 * client that backs off, but only once it has tried several times: a sleep does not end it.
 */
export function refuseNextConnections(ctx: EtcdContext): void {
  let startMs: number | undefined;
  let refusals = 0;
  allowOnly(ctx, CLIENT_OPERATIONS, ({ node }, perform) => {
    startMs ??= ctx.nowMs;
    const limit = ctx.nowMs - startMs < EXTRA_REFUSALS_WITHIN_MS ? REFUSALS_MAX : REFUSALS_MIN;
    if (refusals >= limit) return perform();
    refusals++;
    return Promise.reject(errorOf(node, 'unreachable'));
  });
  ctx.note(`${REFUSALS_MIN} to ${REFUSALS_MAX} requests in a row get no connection`);
}

/** From now on, the first `txn` loses its reply, and so does the first `get`, and so on. */
export function dropFirstReplyOfEachKind(ctx: EtcdContext): void {
  const remaining = new Set<string>(CLIENT_OPERATIONS);
  allowOnly(ctx, CLIENT_OPERATIONS, async ({ node, op }, perform) => {
    const reply = await perform();
    if (!remaining.delete(op)) return reply;
    ctx.note(`the ${op} is carried out, and its reply is lost`);
    throw errorOf(node, 'no-answer');
  });
}
