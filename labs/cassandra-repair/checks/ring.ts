/**
 * Steps that all parts share: detecting a partition, writing the ticket, and checking the
 * membership of the ring.
 */
import { CassandraError, type ScenarioContext, type ServerOf, sleep } from 'faultlab';
import { TICKET_FILE, type Ticket } from '../contract.ts';
import { clauses } from './clauses.ts';

export type CassandraContext = ScenarioContext<'cassandra'>;
export type CassandraServer = ServerOf<'cassandra'>;

const STEP_TIMEOUT_MS = 90_000;
const REPAIR_TIMEOUT_MS = 300_000;
const GOSSIP_TIMEOUT_MS = 30_000;
/** The pause between polls, which keeps the load on the JVMs low. */
const POLL_INTERVAL_MS = 200;

export const nodeNameForSeed = (seed: number) => `n${((seed + 1) % 3) + 1}`;

/** The three nodes, rotated by the seed. The fault hits the first one: n3 with seed 1. */
export function nodesRotatedBySeed(
  ctx: CassandraContext,
): [CassandraServer, CassandraServer, CassandraServer] {
  const at = (offset: number) => ctx.node(nodeNameForSeed(ctx.seed + offset));
  return [at(0), at(1), at(2)];
}

/** Retries a step of the scenario while it returns false or throws a `CassandraError`. */
export function retryStep(
  ctx: CassandraContext,
  description: string,
  step: () => Promise<unknown>,
): Promise<void> {
  let lastError = 'no error';
  const attempt = async () => {
    try {
      if ((await step()) !== false) return true;
    } catch (error) {
      if (!(error instanceof CassandraError)) throw error;
      lastError = error.message;
    }
    await sleep(POLL_INTERVAL_MS);
    return false;
  };
  return ctx.assume(description, attempt, { withinMs: STEP_TIMEOUT_MS, seen: () => lastError });
}

/**
 * Waits until both sides of the partition around a node have marked each other down for `forMs`.
 */
export async function waitForFailureDetection(
  ctx: CassandraContext,
  isolated: CassandraServer,
  { forMs = 0 } = {},
): Promise<void> {
  const others = ctx.cluster.nodes.filter((node) => node !== isolated);
  const pairs = others.map((other): [CassandraServer, CassandraServer] => [other, isolated]);
  if (await isolated.isRunning())
    pairs.push(...others.map((other): [CassandraServer, CassandraServer] => [isolated, other]));
  await retryStep(ctx, `${isolated.name} to be taken for down`, async () => {
    await Promise.all(pairs.map(([observer, peer]) => observer.convict(peer)));
    await sleep(forMs);
    for (const [observer, peer] of pairs)
      if ((await observer.ring()).some(({ name, isUp }) => name === peer.name && isUp))
        return false;
    return true;
  });
}

export async function repairWithTicket(ctx: CassandraContext, ticket: Ticket): Promise<void> {
  await ctx
    .node(ticket.node)
    .writeFile(`${ctx.cluster.archiveDir}/${TICKET_FILE}`, `${JSON.stringify(ticket)}\n`);
  await ctx.repair({ withinMs: REPAIR_TIMEOUT_MS });
}

export async function expectMembers(
  ctx: CassandraContext,
  members: readonly CassandraServer[],
): Promise<void> {
  for (const node of ctx.cluster.nodes) {
    const isMember = members.includes(node);
    ctx.check(
      (await node.isRunning()) === isMember,
      clauses.ringWhole,
      `${node.name} ${isMember ? 'is down' : 'was to leave, and still runs'}`,
    );
  }
  const expectedView = members
    .map(({ name }) => `${name} up and normal`)
    .sort()
    .join(', ');
  for (const node of members) {
    let view = '';
    const hasConverged = async () => {
      if (view !== '') await sleep(POLL_INTERVAL_MS);
      view = (await node.ring())
        .map(({ name, isUp, state }) => `${name} ${isUp ? 'up' : 'down'} and ${state}`)
        .join(', ');
      return view === expectedView;
    };
    await ctx.eventually(hasConverged, clauses.ringWhole, () => `${node.name} sees ${view}`, {
      withinMs: GOSSIP_TIMEOUT_MS,
    });
  }
}
