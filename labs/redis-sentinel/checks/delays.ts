/**
 * Delays a runbook where it races with a client or a replica. The handout allows each command to
 * take several seconds.
 */
import { sleep, type Workload } from 'faultlab';
import type { InterceptedRequest } from '../../kit/redis.ts';
import { waitForClientWrites } from './lag.ts';
import { type RedisContext, type RedisServer, rolesOf, withRetries } from './steps.ts';

type Hook = (request: InterceptedRequest) => Promise<void>;

const DELAY_MAX_MS = 5000;
/** A replica tries to reach its master once a second. */
const RESYNC_MS = 3000;

/**
 * A `before` hook: a short `CLIENT PAUSE` ends, and the client writes, before a demotion arrives.
 */
export function delayDemotion(ctx: RedisContext, master: RedisServer, workload: Workload): Hook {
  let pausedUntilMs = 0;
  return async ({ node, text }) => {
    if (node !== master.name) return;
    const pauseMs = /client pause (\d+)/i.exec(text)?.[1];
    if (pauseMs) pausedUntilMs = Math.max(pausedUntilMs, ctx.nowMs + Number(pauseMs));
    if (!/^(run \S+ )?(replica|slave)of/i.test(text)) return;
    const remainingMs = pausedUntilMs - ctx.nowMs;
    if (remainingMs > 0 && remainingMs <= DELAY_MAX_MS) {
      await sleep(remainingMs);
      ctx.note(`the CLIENT PAUSE of ${node} ends before that command arrives`);
    }
    await waitForClientWrites(ctx, workload);
  };
}

/** An `after` hook: if the empty master starts before a promotion, its replicas can copy it. */
export function delayAfterEarlyStart(ctx: RedisContext): Hook {
  const { master, successor } = rolesOf(ctx);
  return async ({ node, text }) => {
    if (node !== master.name || !/^(re)?start\b/.test(text)) return;
    const info = await withRetries(() => successor.info()).catch(() => undefined);
    if (Number(info?.master_port) !== master.address.port) return;
    ctx.note(`${node} runs without data, and ${successor.name} still follows it`);
    await sleep(RESYNC_MS);
  };
}
