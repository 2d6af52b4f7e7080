/** What scenarios ask of acceptors, proposers and replicas, and how long they wait for it. */
import { type Cluster, type NodeId, randomName } from 'faultlab';
import { lastCalls, lastCallsOf } from '../kit/calls.ts';
import { s } from '../kit/words.ts';
import {
  type AcceptorRpcs,
  type Ballot,
  isBelow,
  NO_BALLOT,
  type Proposal,
  type ReplicaState,
  type Slot,
  type Value,
} from './contract.ts';
import { ledgerOf } from './ledger.ts';
import { expectChosen } from './rules/learners.ts';
import { ballotWords, valueWords } from './words.ts';

/** For a decision, a leader, a command or a read, once a majority of the acceptors can be reached. */
export const WITHIN_MS = 5000;
/** A node has read its memory by then. */
export const BOOT_MS = 5;

/** A value that was never used before, and that nobody could know. */
export function newValue(cluster: Cluster, padding = 0): string {
  const { offered } = ledgerOf(cluster);
  const value = `${randomName(cluster, `value${offered.size + 1}`)} ${'x'.repeat(padding)}`.trim();
  offered.add(value);
  return value;
}

/** Calls an async method, which may not reject. */
export function call(
  cluster: Cluster,
  node: NodeId,
  [method, ...args]: [string, ...unknown[]],
  done: (value: unknown) => void,
): void {
  cluster.request(node, method, args, (outcome) => {
    if (outcome.ok) return done(outcome.value);
    cluster.fail({
      kind: 'contract',
      ruleId: 'rejected',
      rule: 'decide and read never reject (handout, The contract)',
      evidence: `${method} of ${node} rejected with ${outcome.error}${outcome.where}`,
      lookAt: 'what throws here, and if it is a timeout, what should catch it?',
    });
  });
}

/** Until the next filter, these requests of `node` are lost. */
export function lose(cluster: Cluster, node: NodeId, lost: keyof AcceptorRpcs): void {
  cluster.filter(({ from, method }) => (from === node && method === lost ? 'drop' : undefined));
  cluster.note(`each ${lost} of ${node} is lost`);
}

export function loseNothing(cluster: Cluster): void {
  cluster.filter(undefined);
  cluster.note('nothing is lost any more');
}

// ── Acceptors ───────────────────────────────────────────────────────────────────────────────────

export type Request = {
  [Method in keyof AcceptorRpcs]: readonly [Method, Parameters<AcceptorRpcs[Method]>[0]];
}[keyof AcceptorRpcs];

export const ballot = (round: number, node = 't1'): Ballot => ({ round, node });
export const prepare = (ballot: Ballot, from: Slot = 0): Request => ['prepare', { ballot, from }];
export const accept = (ballot: Ballot, slot: Slot, value: Value): Request => [
  'accept',
  { ballot, slot, value },
];

/** The tester sends a request, and does not wait. The invariants judge the reply. */
export function send(cluster: Cluster, to: NodeId, request: Request): { isAnswered: boolean } {
  const sent = { isAnswered: false };
  cluster.request(cluster.ids.t1, 'ask', [to, ...request], (outcome) => {
    sent.isAnswered = outcome.ok && (outcome.value !== undefined || request[0] === 'forget');
  });
  return sent;
}

/** The tester sends these requests, each after the reply to the last. */
export function ask(cluster: Cluster, to: NodeId, ...requests: readonly Request[]): void {
  cluster.run(BOOT_MS);
  for (const request of requests) {
    const sent = send(cluster, to, request);
    cluster.expect(
      cluster.runUntil(() => sent.isAnswered, 1000),
      {
        ruleId: 'no-reply',
        rule: 'An acceptor answers each request within 1 s (handout, The contract)',
        evidence: `${to} did not answer ${request[0]} ${JSON.stringify(request[1])}`,
        lookAt: 'is there a handler, and what is it waiting for?',
      },
    );
  }
}

// ── Proposers ───────────────────────────────────────────────────────────────────────────────────

/** Whether each proposer that was asked in its present life has decided. */
function decisionsOf(cluster: Cluster): Map<NodeId, boolean> {
  return cluster.state('decisions', () => {
    const decisions = new Map<NodeId, boolean>();
    cluster.onBoot((node) => decisions.delete(node));
    return decisions;
  });
}

/** Asks a running proposer for a new value, unless it was asked in this life. */
export function decide(cluster: Cluster, node: NodeId): void {
  const decisions = decisionsOf(cluster);
  if (!cluster.isUp(node) || cluster.isPaused(node) || decisions.has(node)) return;
  decisions.set(node, false);
  call(cluster, node, ['decide', newValue(cluster)], (value) => {
    expectChosen(cluster, node, { slot: 0, value: value as Value });
    decisions.set(node, true);
  });
}

export function expectDecided(cluster: Cluster, ...nodes: readonly NodeId[]): void {
  for (const node of nodes) decide(cluster, node);
  const { nowMs } = cluster;
  const open = () => nodes.filter((node) => !decisionsOf(cluster).get(node));
  if (cluster.runUntil(() => open().length === 0, WITHIN_MS)) return;
  cluster.fail({
    kind: 'liveness',
    ruleId: 'no-decision',
    rule: 'With a majority of the acceptors, a proposer decides within 5 s (handout, The contract)',
    evidence: `${open()} did not decide from ${s(nowMs)} to ${s(cluster.nowMs)}; ${traffic(cluster)}${cluster.describeSilence(...open())}`,
    picture: lastCallsOf(cluster, open()[0]),
  });
}

const traffic = (cluster: Cluster) =>
  `sent in all: ${cluster.count('requests', 'prepare')} × prepare, ${cluster.count('requests', 'accept')} × accept`;

// ── Replicas ────────────────────────────────────────────────────────────────────────────────────

const runningReplicas = (cluster: Cluster) =>
  ledgerOf(cluster).replicas.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));

function stateOf(cluster: Cluster, node: NodeId): ReplicaState {
  const { role = 'follower', ballot } = (cluster.inspect(node) ?? {}) as Partial<ReplicaState>;
  return { role, ballot: ballot ?? NO_BALLOT };
}

/** All that say that they lead; the one with the highest ballot first. */
export function leaders(cluster: Cluster, among = runningReplicas(cluster)): NodeId[] {
  return among
    .map((node) => ({ node, ...stateOf(cluster, node) }))
    .filter(({ role }) => role === 'leader')
    .sort((a, b) => (isBelow(a.ballot, b.ballot) ? 1 : -1))
    .map(({ node }) => node);
}

/** `r1 leader 3.r1 applied 7, r2 …` */
export function describe(cluster: Cluster, among = runningReplicas(cluster)): string {
  const states = among.map((node) => {
    const { role, ballot } = stateOf(cluster, node);
    const what = role === 'follower' ? role : `${role} ${ballotWords(ballot)}`;
    return `${node} ${what} applied ${ledgerOf(cluster).logOf(node).length}`;
  });
  return states.join(', ');
}

export function elect(cluster: Cluster, among = runningReplicas(cluster)): NodeId {
  const { nowMs } = cluster;
  cluster.runUntil(() => leaders(cluster, among).length > 0, WITHIN_MS);
  return (
    leaders(cluster, among)[0] ??
    cluster.fail({
      kind: 'liveness',
      ruleId: 'no-leader',
      rule: 'With a majority of the acceptors, some replica leads within 5 s (handout, The contract)',
      evidence: `no leader from ${s(nowMs)} to ${s(cluster.nowMs)}: ${describe(cluster, among)}; ${traffic(cluster)}`,
      lookAt: 'when does a replica begin phase 1, with which round, and what if that fails?',
      picture: lastCallsOf(cluster, among[0]),
    })
  );
}

export function propose(cluster: Cluster, node: NodeId, padding = 0): string {
  const command = newValue(cluster, padding);
  cluster.invoke(node, 'propose', command);
  return command;
}

const lacking = (cluster: Cluster, command: string, among: readonly NodeId[]) =>
  among.filter((node) => !ledgerOf(cluster).logOf(node).includes(command));

export function expectApplied(
  cluster: Cluster,
  command: string,
  { among = runningReplicas(cluster), withinMs = WITHIN_MS } = {},
): void {
  if (cluster.runUntil(() => lacking(cluster, command, among).length === 0, withinMs)) return;
  const [behind] = lacking(cluster, command, among);
  const [stage, lookAt, open] = stageOf(cluster, command);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'not-applied',
    rule: 'A command of a leader is applied by all connected replicas within 5 s (handout, The contract)',
    evidence: `${valueWords(command)} is not applied by ${lacking(cluster, command, among)}; ${stage}; ${describe(cluster, among)}`,
    lookAt,
    picture: lastCalls(cluster, {
      title: open === undefined ? `from and to ${behind}` : 'of replicas for the open slot',
      pick: ({ from, to, method, args }) =>
        open === undefined
          ? from === behind || to === behind
          : method === 'accept' && from.startsWith('r') && open(args as Proposal),
      rowsMax: 3,
    }),
  });
}

/** How far a command has come, the question that fits, and which proposals it waits for. */
function stageOf(
  cluster: Cluster,
  command: string,
): [stage: string, lookAt: string, open?: (proposal: Proposal) => boolean] {
  const { chosen } = ledgerOf(cluster);
  const slot = [...chosen.values()].find(({ value }) => value === command)?.slot;
  if (slot === undefined)
    return [
      'it is not chosen',
      'what does a leader do when its accept is lost, and what when it is refused?',
      ({ value }) => value === command,
    ];
  let hole = 0;
  while (chosen.has(hole)) hole++;
  return hole < slot
    ? [
        `it is chosen for slot ${slot}, but nothing is for slot ${hole}`,
        'who proposes for an open slot: a new leader, or the old one again?',
        (proposal) => proposal.slot === hole,
      ]
    : [`it is chosen for slot ${slot}`, 'how does a replica learn the slots that it lacks?'];
}

/** Gets a command applied by all of `among`. A leader that is deposed may lose one, so the next leader gets another. */
export function commit(cluster: Cluster, among = runningReplicas(cluster)) {
  elect(cluster, among);
  const endMs = cluster.nowMs + 2 * WITHIN_MS;
  for (;;) {
    const leader = elect(cluster, among);
    const command = propose(cluster, leader);
    const isDone = () => lacking(cluster, command, among).length === 0;
    const isOver = cluster.runUntil(
      () => isDone() || leaders(cluster, among)[0] !== leader,
      WITHIN_MS,
    );
    if (isDone()) return { leader, command };
    if (!isOver || cluster.nowMs >= endMs) expectApplied(cluster, command, { among, withinMs: 0 });
    cluster.run(1);
  }
}

/** The leader after all campaigns of the start are over. */
export function settle(cluster: Cluster): NodeId {
  commit(cluster);
  cluster.run(1000);
  return commit(cluster).leader;
}
