/** The client that writes during a scenario, and the check that it makes progress. */
import type { Workload } from 'faultlab';
import { clauses } from './clauses.ts';
import {
  assume,
  describeMembers,
  type Member,
  type PatroniContext,
  STEP_TIMEOUT,
} from './cluster.ts';

const PAUSE_MS = 100;

/** Starts a client that moves on to the next node whenever a write is refused. */
export async function startClient(ctx: PatroniContext, leader: Member): Promise<Workload> {
  const names = ctx.cluster.members.map(({ name }) => name);
  let workload: Workload | undefined;
  const to = () => {
    const { node = leader.name, outcome } = workload?.writes.at(-1) ?? {};
    return outcome === 'fail' ? (names[(names.indexOf(node) + 1) % names.length] as string) : node;
  };
  workload = await ctx.workload({ to, at: leader.name, clients: 1, pauseMs: PAUSE_MS });
  await assumeWrites(ctx, workload);
  return workload;
}

/** Returns a function that counts the acknowledged writes among those that begin from now on. */
export function countNewWrites({ writes }: Workload): () => number {
  const first = writes.length;
  return () => writes.slice(first).filter(({ outcome }) => outcome === 'ok').length;
}

export function assumeWrites(ctx: PatroniContext, workload: Workload): Promise<void> {
  const acknowledged = countNewWrites(workload);
  return assume(ctx, 'some writes', async () => acknowledged() >= 3);
}

export function expectWrites(
  ctx: PatroniContext,
  workload: Workload,
  { when, hint }: { readonly when: string; readonly hint: string },
): Promise<void> {
  const acknowledged = countNewWrites(workload);
  return ctx.eventually(
    async () => acknowledged() >= 3,
    clauses.writesStop,
    async () => `no write succeeds ${when}: ${await describeMembers(ctx)}`,
    { hint, ...STEP_TIMEOUT },
  );
}

/** Waits until a new commit is acknowledged (true) or a commit blocks on a replica (false). */
export async function acknowledgesCommits(
  ctx: PatroniContext,
  workload: Workload,
  primary: Member,
): Promise<boolean> {
  const acknowledged = countNewWrites(workload);
  const waiting = () => primary.sql("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
  await assume(
    ctx,
    `a commit on ${primary.name}`,
    async () => acknowledged() > 0 || (await waiting()).length > 0,
  );
  return acknowledged() > 0;
}
