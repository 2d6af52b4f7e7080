/**
 * The workload of the swarm: series of operations of all parts. Each of the three workloads has
 * keys of its own, in the same shards, because each checks its values against a different model.
 */
import {
  type Client,
  type Cluster,
  driverOf,
  type NodeId,
  type Rng,
  type Sequence,
} from 'faultlab';
import { type Change, MAX_OFFSET_MS, type Step, shardIn } from '../contract.ts';
import type { OperationKind, ShardInput } from './envelope.ts';
import { observedState } from './observed-state.ts';
import { SAFE_OFFSET_RATIO } from './timestamp-steps.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import { transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';
import { groupAnswersTo, WRITE_OUTCOMES, writeWith } from './unanswered-writes.ts';
import { type KeyOperation, keyIn, keyOperation, shardWorkload } from './workload.ts';

/** The shard and suffix of each key. The suffix orders it relative to `SPLIT_POINTS`. */
const KEY_POSITIONS = [
  [0, '2'],
  [8, '2'],
  [0, '6'],
  [8, '6'],
  [1, '4'],
  [9, '4'],
] as const;
const SWARM_SHARDS = [...new Set(KEY_POSITIONS.map(([shard]) => shard))];
const SPLIT_POINTS = ['3', '5', '6'];
/** No change starts while a group lags by this many configurations, so it can catch up in time. */
const CONFIG_LAG_MAX = 4;
/** How long the answers to a write are lost if its shard does not move. */
const UNANSWERED_MS_MAX = 600;

type KeyFamily = 'plain' | 'timed' | 'transacted';

/** The keys of one workload. */
export const swarmKeys = (cluster: Cluster<ShardedKvContract>, family: KeyFamily): string[] =>
  KEY_POSITIONS.map(([shard, suffix]) => keyIn(cluster, shard, `${suffix}${family.slice(0, 2)}`));

interface OperationContext {
  readonly client: Client;
  readonly keyCount: number;
  readonly rng: Rng;
}

class Traffic {
  readonly #cluster: Cluster<ShardedKvContract>;
  readonly #clockOffsetsMs = new Map<NodeId, number>();
  /** What each plain key was last seen to hold, so that a cas often succeeds. */
  readonly #lastSeen = new Map<string, string>();
  /** The keys that only one client writes, so that its transactions meet no conflict. */
  readonly uncontendedKeys = new Set<string>();
  #pendingChanges = 0;
  #isStopped = false;

  constructor(cluster: Cluster<ShardedKvContract>) {
    this.#cluster = cluster;
  }

  /** Lets `p` and `q` join. Faults may make any request so late that it looks like clock skew. */
  start(): void {
    const workload = shardWorkload(this.#cluster);
    this.tolerateRefusals(true);
    workload.invoke(workload.reader, { kind: 'join', groups: workload.groupsOf('p', 'q') });
  }

  tolerateRefusals(mayRefuse: boolean): void {
    timestampWorkload(this.#cluster).mayRefuse = mayRefuse;
    transactionWorkload(this.#cluster).mayRefuse = mayRefuse;
  }

  /** Ends all series after their current operation. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Begins a series on a free client, if there is one. The reader is kept for the checks. */
  beginSeries(input: ShardInput, rng: Rng): NodeId | undefined {
    const driver = driverOf(this.#cluster);
    const { reader } = shardWorkload(this.#cluster);
    const node = driver.idleNodes(rng.shuffle(this.#cluster.clients)).find((id) => id !== reader);
    if (node !== undefined) driver.start(node, (client) => this.#series(client, input, rng));
    return node;
  }

  *#series(client: Client, { kinds, count, keyCount }: ShardInput, rng: Rng): Sequence {
    for (let i = 0; i < count && !this.#isStopped; i++) {
      yield* this.#perform(rng.pick(kinds), { client, keyCount, rng });
      yield* client.sleep(1);
    }
  }

  *#perform(kind: OperationKind, context: OperationContext): Sequence {
    const { client, rng } = context;
    const timestampOps = timestampWorkload(this.#cluster);
    const txns = transactionWorkload(this.#cluster);
    const keysOf = (family: KeyFamily) =>
      rng.shuffle(swarmKeys(this.#cluster, family).slice(0, context.keyCount));
    const keyOf = (family: KeyFamily) => rng.pick(keysOf(family));
    switch (kind) {
      case 'get':
      case 'put':
      case 'append':
      case 'cas':
        return yield* this.#performKeyOperation(kind, keyOf('plain'), client);
      case 'unanswered write':
        return yield* this.#writeUnanswered(keyOf('plain'), context);
      case 'move':
      case 'join or leave':
      case 'split':
        return yield* this.#performChange(this.#drawChange(kind, context), client);
      case 'putAt':
        return yield* timestampOps.performWrite(client, keyOf('timed'));
      case 'snapshot':
        return yield* timestampOps.performSnapshot(client, keysOf('timed'));
      case 'snapshotAt': {
        const at = rng.pick([timestampOps.writes, timestampOps.reads]).at(-rng.int(1, 5))?.at;
        if (at === undefined) return;
        return yield* timestampOps.performSnapshotAt(client, at, keysOf('timed'), {
          mayExpire: true,
        });
      }
      case 'transact': {
        const randomStepFor = (key: string): Step =>
          rng.chance(0.4) ? { kind: 'get', key } : txns.newAppendStep(key);
        const steps = keysOf('transacted').slice(0, rng.int(2, 3)).map(randomStepFor);
        return yield* txns.perform(client, steps);
      }
      case 'transact on own keys': {
        const shards = rng.shuffle(SWARM_SHARDS).slice(0, context.keyCount);
        const keys = shards.map((shard) => keyIn(this.#cluster, shard, `-${client.node}`));
        for (const key of keys) this.uncontendedKeys.add(key);
        const steps = keys.map((key) => txns.newAppendStep(key));
        return yield* txns.perform(client, steps);
      }
      case 'get beside transactions':
        return yield* txns.perform(client, { kind: 'get', key: keyOf('transacted') });
      case 'append beside transactions':
        return yield* txns.perform(client, txns.newAppendStep(keyOf('transacted')));
      case 'snapshot beside transactions':
        return yield* timestampOps.performSnapshot(client, keysOf('transacted'));
      case 'jump':
        return this.#jumpClocks(context);
    }
  }

  *#performKeyOperation(kind: KeyOperation['kind'], key: string, client: Client): Sequence {
    const workload = shardWorkload(this.#cluster);
    const [from, value] = [this.#lastSeen.get(key) ?? '', workload.newValue()];
    const result = yield* workload.perform(client, keyOperation(kind, { key, from, value }));
    if (kind === 'get') this.#lastSeen.set(key, result.value ?? '');
    else if (result.done !== false)
      this.#lastSeen.set(key, kind === 'append' ? from + value : value);
  }

  /** A write of any outcome, whose answers are lost until another group serves its key. */
  *#writeUnanswered(key: string, { client, rng }: OperationContext): Sequence {
    const { observed } = shardWorkload(this.#cluster);
    const ownerOf = () => observed.latestConfig.shards[shardIn(observed.latestConfig, key)];
    const firstOwner = ownerOf();
    const hasMoved = () => ownerOf() !== firstOwner && observed.hasConverged(ownerOf() ?? '');
    this.#cluster.drop(groupAnswersTo(this.#cluster, client.node), {
      forMs: UNANSWERED_MS_MAX,
      until: () => this.#isStopped || hasMoved(),
    });
    const workload = shardWorkload(this.#cluster);
    const write = writeWith(rng.pick(WRITE_OUTCOMES), {
      key,
      current: this.#lastSeen.get(key) ?? '',
      value: workload.newValue(),
    });
    yield* workload.perform(client, write);
  }

  #drawChange(
    kind: 'move' | 'join or leave' | 'split',
    { keyCount, rng }: OperationContext,
  ): Change {
    const { latestConfig, groupIds } = observedState(this.#cluster);
    const [initialShard, suffix] = rng.pick(KEY_POSITIONS.slice(0, keyCount));
    const key = keyIn(
      this.#cluster,
      initialShard,
      kind === 'split' ? rng.pick(SPLIT_POINTS) : `${suffix}z`,
    );
    const shard = shardIn(latestConfig, key);
    if (kind === 'split') return { kind, shard, at: key };
    const group = rng.pick(
      groupIds.filter((id) => kind !== 'move' || id !== latestConfig.shards[shard]),
    );
    if (!Object.hasOwn(latestConfig.groups, group))
      return { kind: 'join', groups: shardWorkload(this.#cluster).groupsOf(group) };
    return kind === 'move' ? { kind, shard, group } : { kind: 'leave', groups: [group] };
  }

  *#performChange(change: Change, client: Client): Sequence {
    const { latestConfig, groupIds, groups } = observedState(this.#cluster);
    const minConfigNum = Math.min(...groupIds.map((id) => groups.get(id)?.num ?? 0));
    if (latestConfig.num + this.#pendingChanges - minConfigNum >= CONFIG_LAG_MAX) return;
    this.#pendingChanges++;
    yield* shardWorkload(this.#cluster).perform(client, change);
    this.#pendingChanges--;
  }

  /** Sets the clock of the client, of a replica or of a group to either end of what is allowed. */
  #jumpClocks({ client, rng }: OperationContext): void {
    const observed = observedState(this.#cluster);
    const replicas = observed.nodesOf(rng.pick(observed.groupIds));
    const offsetMs = (rng.pick([-1, 1]) * SAFE_OFFSET_RATIO * MAX_OFFSET_MS) / 2;
    for (const node of rng.pick([[client.node], [rng.pick(replicas)], replicas, replicas])) {
      const jumpMs = offsetMs - (this.#clockOffsetsMs.get(node) ?? 0);
      if (jumpMs !== 0) this.#cluster.jumpClock(node, jumpMs);
      this.#clockOffsetsMs.set(node, offsetMs);
    }
  }
}

/** The traffic of a run, created on first use. */
export const trafficOf = (cluster: Cluster<ShardedKvContract>): Traffic =>
  cluster.state('traffic', () => new Traffic(cluster));
