/**
 * One transaction between `p` and `q` is interrupted at a step of its commit, or overtaken by its
 * own old messages. Other clients then try each kind of operation on its keys.
 */
import type { Cluster, WireMessage } from 'faultlab';
import { cutBetween, restartAll } from '../../kit/faults.ts';
import { awaitMessage } from '../../kit/watch.ts';
import { type GroupId, MAX_OFFSET_MS, shardIn } from '../contract.ts';
import { clauses } from './clauses.ts';
import { expectUnaffected } from './fault-isolation.ts';
import {
  awaitLateDuplicates,
  deposeAt,
  OUTAGE_MS,
  partitionAt,
  restartFromSnapshots,
  withLateDuplicates,
} from './interruptions.ts';
import { SAFE_DELAY_MS } from './late-requests.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { stallCommits } from './messages.ts';
import { nodesOf, observedState, shardsOwnedBy } from './observed-state.ts';
import { expectRetries } from './retries.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import { get } from './transaction-steps.ts';
import { transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';
import { keyIn, shardWorkload } from './workload.ts';

/** One client for the transaction, an operator, five contending clients, and two that fill logs. */
export const CLIENT_COUNT = 9;
/** With the usual protocol, both shards have prepared and `q` has not heard the decision. */
export const DECIDED_STEP = 3;

/** How long contenders have to get past a lock. A client may first have to find a new leader. */
const CONTENTION_MS = 500;
/** Enough for a coordinator to try each replica of a group again. */
const RESEND_MS = 1500;
/** Longer than a coordinator is likely to wait for a vote. */
export const SHORT_OUTAGE_MS = 4000;
/** Enough for a leader to hear of a configuration, and too little for it to step down. */
const STALL_MS = 200;
/**
 * A client that retries quickly is cut off after this many messages, to stay within the event
 * limit.
 */
const CONTENDER_MESSAGES_MAX = 100;
const SHARD_BY_PARTICIPANT = { p: 0, q: 8 };

export type Participant = keyof typeof SHARD_BY_PARTICIPANT;
export type Interruption =
  | { readonly kind: 'deposed leader' | 'power failure' | 'outage' }
  /** The shard of this group moves to `r`. After a split, only its upper half does. */
  | { readonly kind: 'move' | 'split'; readonly group: Participant };

/** New keys for a round, in `p` and `q`. Each group's keys sort between its `start` and `end`. */
export function keysOfRound(cluster: Cluster<ShardedKvContract>, round: number) {
  const workload = shardWorkload(cluster);
  const keysOf = (participant: Participant) => {
    const key = (suffix: string) =>
      keyIn(cluster, SHARD_BY_PARTICIPANT[participant], `${round}${suffix}`);
    workload.ensureOwner(key('1'), participant);
    const [start, lower, upper, end] = [key('0'), key('1'), key('6'), key('z')];
    return { start, end, lower, upper, read: key('7'), put: key('8'), cas: key('9') };
  };
  const keys = { p: keysOf('p'), q: keysOf('q') };
  workload.expectConverged();
  cluster.run(500); // lets the messages of these moves end
  return keys;
}

type RoundKeys = ReturnType<typeof keysOfRound>;

/** Runs one interrupted transaction. Returns the keys that only got appends. */
export function interruptTransaction(
  cluster: Cluster<ShardedKvContract>,
  interruption: Interruption,
  step: number,
): string[] {
  const { c1 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const keys = keysOfRound(cluster, step);
  const { p, q } = keys;
  const appendedKeys = [p.lower, p.upper, q.lower, q.upper];
  const steps = [
    ...[...appendedKeys, q.put, q.cas].map((key) => txns.newAppendStep(key)),
    get(q.read),
  ];
  const begin = () => txns.transact(c1, steps);
  if (interruption.kind === 'deposed leader') deposeAt(cluster, step, begin);
  else {
    // The group whose shard moves still reaches `r`.
    const group = 'group' in interruption && interruption.group === 'p' ? 'q' : 'p';
    partitionAt(cluster, { step, group }, begin);
    if (interruption.kind === 'power failure') restartFromSnapshots(cluster);
    if (interruption.kind === 'outage') beginOutage(cluster, step, q.read);
    if (interruption.kind === 'split' && step === DECIDED_STEP) {
      // Each of these splits leaves one half without a key of the transaction.
      const { start, end } = keys[interruption.group];
      for (const splitKey of [start, end]) splitAt(cluster, splitKey);
    }
    if ('group' in interruption) moveToGroupR(cluster, interruption.kind, keys[interruption.group]);
  }
  startReaders(cluster, keys);
  // Before the first prepare, a write would only make the transaction retry.
  const expectOverwritten = step > 1 ? startWriters(cluster, keys) : undefined;
  cluster.run(CONTENTION_MS);
  if (interruption.kind === 'outage') cluster.heal();
  cluster.endMessageFaults();
  txns.settle();
  timestampWorkload(cluster).settle();
  shardWorkload(cluster).settle();
  expectOverwritten?.();
  restartAll(cluster);
  return [...appendedKeys, q.read];
}

function beginOutage(cluster: Cluster<ShardedKvContract>, step: number, readKey: string): void {
  const txns = transactionWorkload(cluster);
  cutBetween(cluster, nodesOf(cluster, 'p'), nodesOf(cluster, 'q'));
  cluster.isolate(cluster.ids.c1);
  cluster.endMessageFaults();
  cluster.note('p and q still cannot reach each other, but both reach r');
  for (const participant of ['p', 'q'] as const) transactWithGroupR(cluster, participant);
  if (step === DECIDED_STEP) {
    contendDuringOutage(cluster, readKey);
    // The read lock may abort this transaction dozens of times, and it must not be rejected.
    txns.transact(cluster.ids.c8, [txns.newAppendStep(readKey)]);
  }
  cluster.run(SHORT_OUTAGE_MS);
}

/** Lets a lock abort a transaction again and again, so that its client's backoff grows. */
function contendDuringOutage(cluster: Cluster<ShardedKvContract>, lockedKey: string): void {
  const { c9 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  // The transaction's read timestamp may be too old by the time the outage ends.
  txns.tolerateRejection(c9);
  txns.transact(c9, [txns.newAppendStep(lockedKey)]);
  expectRetries(
    cluster,
    {
      durationMs: OUTAGE_MS - SHORT_OUTAGE_MS,
      isAttempt: ({ from }) => from === c9,
      deliveredMax: CONTENDER_MESSAGES_MAX,
    },
    {
      rule: clauses.transactionHangs,
      name: `the transaction of ${c9} that a lock holds up`,
      withinMs: ANSWER_WITHIN_MS,
      isPending: () => txns.isBusy(c9),
    },
  );
}

/** Runs two transactions on unlocked shards. The second needs the first to release its locks. */
function transactWithGroupR(cluster: Cluster<ShardedKvContract>, participant: Participant): void {
  const { c9 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const keys = [participant, 'r'].map((group) => {
    const shard = shardsOwnedBy(cluster, group).find(
      (id) => id !== SHARD_BY_PARTICIPANT[participant],
    );
    return keyIn(cluster, shard ?? 0);
  });
  for (let round = 0; round < 2; round++) {
    const steps = keys.map((key) => txns.newAppendStep(key));
    const name = `a transaction of ${c9} on other shards of ${participant} and r`;
    const start = () => txns.transact(c9, steps);
    expectUnaffected(cluster, { name, start }, 'a transaction between p and q is held up');
  }
}

function moveToGroupR(
  cluster: Cluster<ShardedKvContract>,
  kind: 'move' | 'split',
  { upper }: RoundKeys[Participant],
): void {
  if (kind === 'split') splitAt(cluster, upper);
  const shard = moveKey(cluster, upper, 'r');
  const hasArrived = () => observedState(cluster).isServing('r', shard);
  cluster.runUntil(hasArrived, 1500);
}

function splitAt(cluster: Cluster<ShardedKvContract>, splitKey: string): void {
  const shard = shardIn(observedState(cluster).latestConfig, splitKey);
  shardWorkload(cluster).changeAndWait(cluster.ids.c2, { kind: 'split', shard, at: splitKey });
}

function moveKey(cluster: Cluster<ShardedKvContract>, key: string, group: GroupId) {
  const shard = shardIn(observedState(cluster).latestConfig, key);
  shardWorkload(cluster).changeAndWait(cluster.ids.c2, { kind: 'move', shard, group });
  return shard;
}

function startReaders(cluster: Cluster<ShardedKvContract>, { p, q }: RoundKeys): void {
  const { c3, c7 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  txns.invokeNonTransactional(c3, get(p.upper), get(q.upper));
  timestampWorkload(cluster).snapshot(c7, [p.lower, q.lower, p.upper, q.upper]);
}

/** Returns a separate check for the put and the cas, which a list-append history cannot express. */
function startWriters(cluster: Cluster<ShardedKvContract>, { p, q }: RoundKeys): () => void {
  const { c2, c4, c5, c6 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const txns = transactionWorkload(cluster);
  txns.invokeNonTransactional(c4, txns.newAppendStep(q.read), get(p.lower));
  const value = workload.newValue();
  const writes = (
    [
      [c5, { kind: 'put', key: q.put, value }],
      [c6, { kind: 'cas', key: q.cas, from: '', to: value }],
    ] as const
  ).map(([client, operation]) => ({ ...operation, task: workload.invoke(client, operation) }));
  return () => {
    for (const { kind, key, task } of writes) {
      if (task.result === undefined || task.result.done === false) continue;
      const finalValue = workload.callAndWait(c2, { kind: 'get', key }).value ?? '';
      cluster.check(
        finalValue.startsWith(value),
        clauses.notSerializable,
        `a ${kind} wrote "${value}" to ${key}, and a transaction appended to that key; in either order it would begin with "${value}", but it holds "${finalValue}"`,
        {
          about: { keys: [key] },
          hint: `a ${kind} meets the lock of a transaction: what is it told, and is the lock still there?`,
        },
      );
    }
  };
}

/**
 * A transaction has read a key of `participant`, and its first message between the groups is lost.
 * That shard moves, or half of it does. A rival then overwrites the key and reads the one that the
 * transaction writes, which is write skew unless the read lock has moved with the shard.
 */
export function overwriteMovedRead(
  cluster: Cluster<ShardedKvContract>,
  {
    kind,
    participant,
    round,
  }: { readonly kind: 'move' | 'split'; readonly participant: Participant; readonly round: number },
): string[] {
  const { c1, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const other = participant === 'p' ? 'q' : 'p';
  const keys = keysOfRound(cluster, round);
  const [{ read, lower }, { lower: writtenKey }] = [keys[participant], keys[other]];
  const steps = [get(read), txns.newAppendStep(lower), txns.newAppendStep(writtenKey)];
  partitionAt(cluster, { step: 1, group: other }, () => txns.transact(c1, steps));
  cluster.run(30); // lets the first shard log its prepare
  moveToGroupR(cluster, kind, keys[participant]);
  txns.invokeNonTransactional(c3, txns.newAppendStep(read), get(writtenKey));
  cluster.run(CONTENTION_MS);
  cluster.endMessageFaults();
  txns.settle();
  return [read, lower, writtenKey];
}

/**
 * A shard of `participant` is split between its vote and the decision. The other group has not
 * heard of the split, so its decision names keys of both halves.
 */
export function decideByStaleConfig(
  cluster: Cluster<ShardedKvContract>,
  { participant, round }: { readonly participant: Participant; readonly round: number },
): string[] {
  const txns = transactionWorkload(cluster);
  const other = participant === 'p' ? 'q' : 'p';
  const keys = keysOfRound(cluster, round);
  const appendedKeys = [keys[other].lower, keys[participant].lower, keys[participant].upper];
  const appendToAll = () => appendedKeys.map((key) => txns.newAppendStep(key));
  // An undisturbed transaction first, after which everybody knows the leaders.
  txns.transactAndWait(cluster.ids.c1, appendToAll());
  cluster.run(60); // the client may be answered before the participants hear the decision
  cutBetween(cluster, nodesOf(cluster, 'k'), nodesOf(cluster, other));
  cluster.note(`${other} cannot hear the controllers`);
  partitionAt(cluster, { step: DECIDED_STEP, group: other }, () =>
    txns.transact(cluster.ids.c1, appendToAll()),
  );
  splitAt(cluster, keys[participant].upper);
  cluster.run(STALL_MS);
  cluster.endMessageFaults();
  cluster.run(RESEND_MS);
  cluster.heal();
  txns.settle();
  return appendedKeys;
}

export type ConcurrentChange = 'nothing' | 'moves' | 'split';

/**
 * Redelivers the messages of two transactions while the same client's third transaction has one of
 * their keys locked. Another key was only read, so a late request to lock it finds it unchanged.
 */
export function redeliverOldMessages(
  cluster: Cluster<ShardedKvContract>,
  concurrentChange: ConcurrentChange,
  round: number,
): string[] {
  const { c1, c3 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const txns = transactionWorkload(cluster);
  const timestampOps = timestampWorkload(cluster);
  const { p, q } = keysOfRound(cluster, round);
  const appendToBoth = () => [txns.newAppendStep(p.lower), txns.newAppendStep(q.upper)];
  // Undisturbed transactions first, after which everybody knows the leaders.
  txns.transactAndWait(c1, appendToBoth());
  txns.transactAndWait(c3, [get(p.lower), get(q.upper)]);
  // A longer delay risks a clock-skew refusal, but moves and splits need the extra time.
  const arrivalMs = cluster.nowMs + (concurrentChange === 'nothing' ? 480 : 2000);
  // A duplicate decision would mask transaction state that a shard lost in a move or a split.
  const duplicatesMax = concurrentChange === 'nothing' ? undefined : 1;
  withLateDuplicates(cluster, { arrivalMs, duplicatesMax }, () => {
    txns.transactAndWait(c1, [txns.newAppendStep(p.lower), get(q.read)]);
    txns.transactAndWait(c1, appendToBoth());
    cluster.run(60); // the client may be answered before the participants hear the decision
  });
  if (concurrentChange === 'split') splitAt(cluster, q.upper);
  if (concurrentChange === 'moves')
    for (const group of ['p', 'q']) moveKey(cluster, q.upper, group);
  workload.expectConverged();
  timestampOps.snapshot(c3, [p.lower, q.upper]);
  timestampOps.wait(c3);
  partitionAt(cluster, { step: DECIDED_STEP, group: 'p' }, () => txns.transact(c1, appendToBoth()));
  awaitLateDuplicates(cluster, arrivalMs);
  cluster.endMessageFaults();
  txns.settle();
  timestampOps.repeatReads(c3, 1);
  txns.transactAndWait(c3, [txns.newAppendStep(q.read)]);
  return [p.lower, q.upper, q.read];
}

/**
 * Redelivers all cross-group requests of a transaction, then the first request of the client's next
 * transaction. With the usual protocol, an old decision precedes the prepare of a newer, already
 * decided transaction.
 */
export function prepareAfterOlderDecision(
  cluster: Cluster<ShardedKvContract>,
  round: number,
): string[] {
  const { c1, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const { p, q } = keysOfRound(cluster, round);
  const transact = () => {
    txns.transactAndWait(c1, [txns.newAppendStep(p.lower), get(q.read)]);
    cluster.run(60); // the client may be answered before the participants hear the decision
  };
  const arrivalMs = cluster.nowMs + SAFE_DELAY_MS;
  withLateDuplicates(cluster, { arrivalMs: arrivalMs - 50 }, transact);
  withLateDuplicates(cluster, { arrivalMs, duplicatesMax: 1 }, transact);
  awaitLateDuplicates(cluster, arrivalMs);
  txns.transactAndWait(c3, [txns.newAppendStep(q.read)]);
  return [p.lower, q.read];
}

/**
 * A shard of `p` moves just as a client submits the writes of a transaction. `p` commits nothing
 * meanwhile, so it may apply that request and the configuration in one batch.
 */
export function moveAtBegin(cluster: Cluster<ShardedKvContract>, round: number): string[] {
  const { c1, c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const txns = transactionWorkload(cluster);
  const { p, q } = keysOfRound(cluster, round);
  const append = txns.newAppendStep(p.lower);
  const hasWrites = ({ from, args }: WireMessage) =>
    from === c1 && JSON.stringify([args]).includes(append.value);
  txns.transact(c1, [append, txns.newAppendStep(q.lower)]);
  awaitMessage(cluster, hasWrites, ANSWER_WITHIN_MS);
  stallCommits(cluster, 'p', { forMs: STALL_MS });
  workload.invoke(c2, { kind: 'move', shard: SHARD_BY_PARTICIPANT.p, group: 'q' });
  cluster.run(STALL_MS);

  workload.settle();
  txns.settle();
  return [p.lower, q.lower];
}

/**
 * A shard of `p`, whose clocks are ahead, prepares at a timestamp in the reader's future and does
 * not receive the decision. Its write must still be visible to a snapshot that begins after the
 * commit is acknowledged, and to a read at any timestamp at which the other shard shows the commit.
 * `earlierKey`, in the same shard, is written just before. No lock may hide that write.
 */
export function snapshotAfterCommit(
  cluster: Cluster<ShardedKvContract>,
  {
    fastClockKey,
    slowClockKey,
    earlierKey,
  }: Record<'fastClockKey' | 'slowClockKey' | 'earlierKey', string>,
): void {
  const { c1, c2, c3, c4 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const txns = transactionWorkload(cluster);
  const appendToBoth = () => [txns.newAppendStep(slowClockKey), txns.newAppendStep(fastClockKey)];
  // An undisturbed transaction first, after which everybody knows the leaders.
  txns.transactAndWait(c1, appendToBoth());
  cluster.run(MAX_OFFSET_MS);
  txns.invokeNonTransactionalAndWait(c2, txns.newAppendStep(earlierKey));
  partitionAt(cluster, { step: DECIDED_STEP, group: 'q' }, () => txns.transact(c1, appendToBoth()));
  cluster.run(30);
  timestampOps.snapshot(c3, [fastClockKey]);
  timestampOps.snapshot(c4, [slowClockKey]);
  cluster.run(150);
  const read = timestampOps.reads.findLast(({ client }) => client === c4);
  if (read !== undefined && !timestampOps.isBusy(c4))
    timestampOps.snapshotAt(c4, read.at, [fastClockKey]);
  cluster.run(100);
  cluster.endMessageFaults();
  txns.settle();
  timestampOps.settle();
}
