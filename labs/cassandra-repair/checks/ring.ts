/**
 * Steps that all parts share: detecting a partition, writing the ticket, and checking the
 * membership of the ring.
 */
import { CassandraError, type Drill, type ServerOf, sleep } from 'faultlab';
import { TICKET_FILE, type Ticket } from '../contract.ts';

export type CassandraDrill = Drill<'cassandra'>;
export type CassandraServer = ServerOf<'cassandra'>;

const STEP_WITHIN_MS = 90_000;
const REPAIR_WITHIN_MS = 300_000;
const AGREE_WITHIN_MS = 30_000;
/** The pause between polls, which keeps the load on the JVMs low. */
const PAUSE_MS = 200;

export const nameBySeed = (seed: number) => `n${((seed + 1) % 3) + 1}`;

/** The three nodes, rotated by the seed. The fault hits the first one: n3 with seed 1. */
export function rolesOf(
  drill: CassandraDrill,
): [CassandraServer, CassandraServer, CassandraServer] {
  const at = (offset: number) => drill.node(nameBySeed(drill.seed + offset));
  return [at(0), at(1), at(2)];
}

/** Retries a step of the scenario while it returns false or throws a `CassandraError`. */
export function retryStep(
  drill: CassandraDrill,
  what: string,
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
    await sleep(PAUSE_MS);
    return false;
  };
  return drill.assume(what, attempt, { withinMs: STEP_WITHIN_MS, seen: () => lastError });
}

/**
 * Waits until both sides of the partition around a node have marked each other down for `forMs`.
 */
export async function waitForFailureDetection(
  drill: CassandraDrill,
  isolated: CassandraServer,
  { forMs = 0 } = {},
): Promise<void> {
  const others = drill.cluster.nodes.filter((node) => node !== isolated);
  const pairs = others.map((other): [CassandraServer, CassandraServer] => [other, isolated]);
  if (await isolated.isRunning())
    pairs.push(...others.map((other): [CassandraServer, CassandraServer] => [isolated, other]));
  await retryStep(drill, `${isolated.name} to be taken for down`, async () => {
    await Promise.all(pairs.map(([observer, peer]) => observer.convict(peer)));
    await sleep(forMs);
    for (const [observer, peer] of pairs)
      if ((await observer.ring()).some(({ name, isUp }) => name === peer.name && isUp))
        return false;
    return true;
  });
}

export async function repairWithTicket(drill: CassandraDrill, ticket: Ticket): Promise<void> {
  await drill
    .node(ticket.node)
    .writeFile(`${drill.cluster.archiveDir}/${TICKET_FILE}`, `${JSON.stringify(ticket)}\n`);
  await drill.repair({ withinMs: REPAIR_WITHIN_MS });
}

export async function expectMembers(
  drill: CassandraDrill,
  members: readonly CassandraServer[],
): Promise<void> {
  const violation = {
    ruleId: 'ring-whole',
    rule: 'The wanted members run, and see each other as up and normal, and nobody else (handout, The contract)',
    lookAt: 'what does the ticket ask for, and what does nodetool status say on each node?',
  };
  for (const node of drill.cluster.nodes) {
    const isWanted = members.includes(node);
    drill.expect((await node.isRunning()) === isWanted, {
      ...violation,
      evidence: `${node.name} ${isWanted ? 'is down' : 'was to leave, and still runs'}`,
    });
  }
  const wanted = members
    .map(({ name }) => `${name} up and normal`)
    .sort()
    .join(', ');
  for (const node of members) {
    let view = '';
    const agrees = async () => {
      if (view !== '') await sleep(PAUSE_MS);
      view = (await node.ring())
        .map(({ name, isUp, state }) => `${name} ${isUp ? 'up' : 'down'} and ${state}`)
        .join(', ');
      return view === wanted;
    };
    await drill.eventually(
      agrees,
      { ...violation, evidence: () => `${node.name} sees ${view}` },
      { withinMs: AGREE_WITHIN_MS },
    );
  }
}
