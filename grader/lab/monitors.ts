/**
 * Limits on rates, sizes and times, as the `monitor` of a clause. A monitor watches every run in
 * which its clause is due, so no scenario has to stage and measure the limit.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { ViolationDetails } from '../results/failure.ts';
import { seconds } from '../results/text.ts';
import type { AnyContract, Contract, MessageOf } from '../trace/contract.ts';

/** Begins to watch a run, before its nodes boot. `violate` ends the run in the clause's name. */
export type Monitor<C extends Contract = AnyContract> = (
  cluster: Cluster<C>,
  violate: (evidence: string, details?: ViolationDetails) => never,
) => void;

interface Limit {
  /** The limit holds only once no fault has been in effect for this long. @default always */
  readonly afterCalmMs?: number;
}

/** The argument of {@link limitRate}. */
export interface RateLimit<C extends Contract> extends Limit {
  /** What is counted, in the plural: `requests`. */
  readonly what: string;
  /** How much a message counts. 0 and false leave it out. @default 1 */
  readonly count?: (message: MessageOf<C>, cluster: Cluster<C>) => number | boolean;
  /** The most in any window. A function is asked at each message that counts. */
  readonly max: number | ((cluster: Cluster<C>, sender: NodeId) => number);
  readonly perMs: number;
  /** Whether each sender has the limit, or all share it. @default 'node' */
  readonly of?: 'node' | 'cluster';
  /**
   * What a sender's messages belong to, such as its pending call. Counting starts afresh when the
   * value changes, and nothing counts while it is undefined or false.
   */
  readonly during?: (cluster: Cluster<C>, sender: NodeId) => unknown;
}

interface Window {
  readonly subject: unknown;
  readonly entries: { readonly atMs: number; readonly amount: number; readonly type: string }[];
  total: number;
}

/** Limits what is sent in any window of time. Messages that the network loses count, too. */
export function limitRate<C extends Contract = AnyContract>(limit: RateLimit<C>): Monitor<C> {
  const { what, count, max, perMs, during } = limit;
  return (cluster, violate) => {
    const windows = new Map<string, Window>();
    cluster.onSend((message) => {
      const amount = Number(count?.(message, cluster) ?? 1);
      if (amount === 0 || dueSinceMs(cluster, limit) > cluster.nowMs) return;
      const { from, method, kind } = message;
      const subject = during ? during(cluster, from) : true;
      const sender = limit.of === 'cluster' ? 'the nodes' : from;
      if (isNothing(subject)) return void windows.delete(sender);
      let window = windows.get(sender);
      if (window === undefined || window.subject !== subject) {
        window = { subject, entries: [], total: 0 };
        windows.set(sender, window);
      }
      const { entries } = window;
      const { nowMs } = cluster;
      entries.push({ atMs: nowMs, amount, type: kind === 'reply' ? `${method}.reply` : method });
      window.total += amount;
      while (entries[0] !== undefined && entries[0].atMs <= nowMs - perMs)
        window.total -= entries.shift()?.amount ?? 0;
      const allowed = typeof max === 'number' ? max : max(cluster, from);
      if (window.total <= allowed) return;
      const sinceMs = entries[0]?.atMs ?? nowMs;
      violate(
        `${sender} sent ${window.total} ${what} from ${seconds(sinceMs)} to ${seconds(nowMs)} (${describeShares(window)}); the limit is ${allowed} in ${perMs / 1000} s`,
        { about: { sinceMs } },
      );
    });
  };
}

/** `get: 40, put: 11` */
function describeShares({ entries }: Window): string {
  const shares = new Map<string, number>();
  for (const { type, amount } of entries) shares.set(type, (shares.get(type) ?? 0) + amount);
  return [...shares].map(([type, amount]) => `${type}: ${amount}`).join(', ');
}

/** The argument of {@link limitCounters}. */
export interface CounterLimit<C extends Contract, Name extends string> {
  /** Counters that begin at 0 and only grow, such as the requests and the failures so far. */
  readonly countersOf: (cluster: Cluster<C>) => Readonly<Record<Name, number>>;
  readonly perMs: number;
  /** How often a window ends. It must divide `perMs`. @default `perMs` */
  readonly everyMs?: number;
  /** Gets how much each counter has grown in the window that ends now. Returns a violation, if any. */
  readonly judge: (
    cluster: Cluster<C>,
    growth: Readonly<Record<Name, number>>,
  ) => (ViolationDetails & { readonly evidence: string }) | undefined;
}

/** Limits how counters grow in each window of time, such as the share of requests that fail. */
export function limitCounters<C extends Contract, Name extends string>(
  limit: CounterLimit<C, Name>,
): Monitor<C> {
  const { countersOf, perMs, everyMs = perMs, judge } = limit;
  if (!Number.isInteger(perMs / everyMs))
    throw new RangeError(`everyMs (${everyMs}) must divide perMs (${perMs})`);
  return (cluster, violate) => {
    const samples: Partial<Record<Name, number>>[] = [{}];
    // The second timer lets all else of that instant go first, such as the last sample of a chart.
    const scheduleSample = () => cluster.after(everyMs, () => cluster.after(0, sample));
    const sample = (): void => {
      scheduleSample();
      const growth: Record<Name, number> = { ...countersOf(cluster) };
      if (samples.push({ ...growth }) <= perMs / everyMs) return;
      const start = samples.shift();
      for (const name in growth) growth[name] -= start?.[name] ?? 0;
      const violation = judge(cluster, growth);
      if (violation === undefined) return;
      const { evidence, ...details } = violation;
      violate(evidence, details);
    };
    scheduleSample();
  };
}

/** The argument of {@link limitSize}. */
export interface SizeLimit<C extends Contract> extends Limit {
  /** What is measured, in the plural: `bytes on its disk`. */
  readonly what: string;
  /** It is read after each event, so it must be cheap. Undefined exempts the node for now. */
  readonly sizeOf: (cluster: Cluster<C>, node: NodeId) => number | undefined;
  readonly max: number | ((cluster: Cluster<C>, node: NodeId) => number);
}

/** Limits what each node holds at any moment, so that a peak does not pass unseen. */
export function limitSize<C extends Contract = AnyContract>(limit: SizeLimit<C>): Monitor<C> {
  const { what, sizeOf, max } = limit;
  return (cluster, violate) =>
    cluster.afterEachEvent(() => {
      if (dueSinceMs(cluster, limit) > cluster.nowMs) return;
      for (const node of cluster.nodes) {
        const size = sizeOf(cluster, node);
        if (size === undefined) continue;
        const allowed = typeof max === 'number' ? max : max(cluster, node);
        if (size > allowed) violate(`${node} has ${size} ${what}; the limit is ${allowed}`);
      }
    });
}

/** The argument of {@link limitWait}. */
export interface WaitLimit<C extends Contract, Subject> extends Limit {
  /**
   * What is being waited for, or undefined or false. It is read after each event. A value that is
   * not identical to the last one is progress, and starts the time afresh.
   */
  readonly waitingFor: (cluster: Cluster<C>) => Subject | undefined | false;
  readonly withinMs: number | ((cluster: Cluster<C>, subject: Subject) => number);
  /** The state as a clause, to which the times are added: `c2 waited for the free lock`. */
  readonly describe: (cluster: Cluster<C>, subject: Subject) => string;
  readonly details?: (cluster: Cluster<C>, subject: Subject) => ViolationDetails;
}

/** Limits how long a state may last without a break. */
export function limitWait<C extends Contract = AnyContract, Subject = unknown>(
  limit: WaitLimit<C, Subject>,
): Monitor<C> {
  const { waitingFor, withinMs, describe, details } = limit;
  return (cluster, violate) => {
    let lastSubject: Subject | undefined | false;
    let waitsSinceMs = 0;
    let alarmAtMs = 0;
    cluster.afterEachEvent(() => {
      const { nowMs } = cluster;
      const subject = waitingFor(cluster);
      if (subject !== lastSubject) waitsSinceMs = nowMs;
      lastSubject = subject;
      if (isNothing(subject)) return;
      const sinceMs = Math.max(waitsSinceMs, dueSinceMs(cluster, limit));
      if (sinceMs === Number.POSITIVE_INFINITY) return;
      const allowedMs = typeof withinMs === 'number' ? withinMs : withinMs(cluster, subject);
      const deadlineMs = sinceMs + allowedMs;
      if (nowMs > deadlineMs) {
        const calmText = limit.afterCalmMs === undefined ? '' : ', with no fault in effect';
        violate(
          `${describe(cluster, subject)} from ${seconds(sinceMs)} to ${seconds(nowMs)}${calmText}; the limit is ${allowedMs / 1000} s`,
          { about: { sinceMs }, ...details?.(cluster, subject) },
        );
      }
      // A program that has fallen silent causes no event by itself.
      if (alarmAtMs > nowMs + ROUNDING_MS && alarmAtMs <= deadlineMs + 2) return;
      alarmAtMs = deadlineMs + 1;
      cluster.after(alarmAtMs - nowMs, () => {});
    });
  };
}

/** Virtual time is counted in whole microseconds. */
const ROUNDING_MS = 0.001;

const isNothing = (subject: unknown): subject is undefined | false =>
  subject === undefined || subject === false;

const dueSinceMs = (cluster: Cluster, { afterCalmMs }: Limit): number =>
  afterCalmMs === undefined ? 0 : cluster.calmSinceMs + afterCalmMs;
