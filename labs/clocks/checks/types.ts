/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, NodeId } from 'faultlab';
import type {
  CausalRelation,
  HlcTimestamp,
  Interval,
  MutexLike,
  StampedEvent,
  StoreLike,
  Version,
} from '../contract.ts';

/** The methods of the programs in skeleton/main.ts. */
interface ClockMethods {
  local(): void;
  send(to: NodeId): void;
  remember(): void;
  sort(events: readonly StampedEvent<unknown>[]): void;
  compare(events: readonly StampedEvent<unknown>[]): void;
  skip(count: number): void;
  burst(count: number): void;
}

interface BroadcastMethods {
  broadcast(text: string): void;
  answerAtOnce(text: string, answer: string): void;
}

interface StoreMethods extends StoreLike {
  synchronised(uncertaintyMs: number): void;
  now(): Interval;
}

/** What those programs emit. `id` names an event or a call. */
export interface Outputs {
  happened: StampedEvent<unknown>;
  remembered: Pick<StampedEvent<unknown>, 'id' | 'stamp'>;
  sorted: readonly string[];
  compared: { ids: string[]; relations: CausalRelation[][] };
  /** The sign of the comparison for every pair of events. */
  ordered: { ids: string[]; signs: number[][] };
  burst: { count: number; stamp: HlcTimestamp; wallMs: number };
  notAscending: { first: HlcTimestamp; second: HlcTimestamp };
  wants: null;
  enters: null;
  leaves: null;
  broadcasts: string;
  notDelivered: string;
  delivers: { text: string; from: NodeId };
  begins: Interval & { id: string; key: string; value: string };
  commits: { id: string; at: number };
  /** Only a snapshot read has `at`. */
  reads: Interval & { id: string; key: string; at?: number };
  sees: { id: string; version: Version | null };
}

export interface ClocksContract {
  methods: ClockMethods & MutexLike & BroadcastMethods & StoreMethods;
  outputs: Outputs;
}

export type ClocksCluster = Cluster<ClocksContract>;
