/** Part D: timestamps follow real time, and a snapshot at t holds every commit up to t. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { Version } from '../../contract.ts';
import { clauses } from '../clauses.ts';
import { timeOfDay } from '../format.ts';
import type { ClocksContract } from '../types.ts';

interface Commit {
  readonly node: NodeId;
  readonly key: string;
  readonly value: string;
  readonly startedAtMs: number;
  /** TT.now().latest on its node when it began. */
  readonly latestMs: number;
  /**
   * The version with the highest timestamp that any client had observed before this commit began.
   */
  readonly priorObservation: Observation | undefined;
  at?: number;
}

interface Observation {
  readonly key: string;
  readonly value: string;
  readonly at: number;
  readonly atMs: number;
  readonly description: string;
  /** The method that made the version visible to a client. */
  readonly method: 'commit' | 'read' | 'readAt';
}

interface ReadCall {
  readonly node: NodeId;
  readonly key: string;
  readonly at: number | undefined;
  readonly startedAtMs: number;
  /** The newest version of this key that any client had observed before the read began. */
  readonly priorObservation: Observation | undefined;
}

interface ReadResult {
  readonly read: ReadCall;
  readonly version: Version;
}

/** `00:00:01.204`, or `00:00:01.204375` with a fraction. */
function formatTimestamp(at: number): string {
  const micros = Math.floor((at % 1) * 1000);
  return micros === 0 ? timeOfDay(at) : `${timeOfDay(at)}${String(micros).padStart(3, '0')}`;
}

export function externalConsistency(): Invariant<ClocksContract> {
  const commits = new Map<string, Commit>();
  /** The reads that have returned the value of a commit which has not resolved yet. */
  let unconfirmedReads: readonly ReadResult[] = [];
  const reads = new Map<string, ReadCall>();
  const snapshots: { readonly read: ReadCall; readonly version: Version | null }[] = [];
  const newestByKey = new Map<string, Observation>();
  let highestObserved: Observation | undefined;

  const observe = (observation: Observation) => {
    if (observation.at > (highestObserved?.at ?? Number.NEGATIVE_INFINITY))
      highestObserved = observation;
    const newest = newestByKey.get(observation.key);
    if (observation.at > (newest?.at ?? Number.NEGATIVE_INFINITY))
      newestByKey.set(observation.key, observation);
  };

  const onCommit = (id: string, at: number, context: InvariantContext) => {
    const commit = commits.get(id) as Commit;
    expectTimestamp(commit, at, context);
    expectUniqueTimestamp(commit, at, commits.values(), context);
    expectRealTimeOrder(commit, at, context);
    commit.at = at;
    unconfirmedReads = unconfirmedReads.filter(
      (result) => !isConfirmed(result, commits.values(), context),
    );
    for (const { read, version } of snapshots)
      expectSnapshotIncludes(commit, read, version, context);
    const { key, value, node } = commit;
    observe({
      key,
      value,
      at,
      atMs: context.nowMs,
      description: `was answered by ${node}`,
      method: 'commit',
    });
  };

  const onReadResult = (id: string, version: Version | null, context: InvariantContext) => {
    const read = reads.get(id) as ReadCall;
    if (version !== null && !isConfirmed({ read, version }, commits.values(), context))
      unconfirmedReads = [...unconfirmedReads, { read, version }];
    if (read.at === undefined) expectNoStaleRead(read, version, context);
    else {
      expectNotAfterSnapshot(read, version, context);
      for (const commit of commits.values()) expectSnapshotIncludes(commit, read, version, context);
      snapshots.push({ read, version });
    }
    if (version === null) return;
    const description = `was read on ${read.node}`;
    observe({
      key: read.key,
      ...version,
      atMs: context.nowMs,
      description,
      method: read.at === undefined ? 'read' : 'readAt',
    });
  };

  return {
    name: 'external consistency',
    onEmit(node, name, value, context) {
      const startedAtMs = context.nowMs;
      if (name === 'begins') {
        const commit = {
          node,
          key: value.key,
          value: value.value,
          startedAtMs,
          latestMs: value.latestMs,
          priorObservation: highestObserved,
        };
        commits.set(value.id, commit);
      }
      if (name === 'reads') {
        const priorObservation = newestByKey.get(value.key);
        reads.set(value.id, { node, key: value.key, at: value.at, startedAtMs, priorObservation });
      }
      if (name === 'commits') onCommit(value.id, value.at, context);
      if (name === 'sees') {
        const { id, version } = value;
        onReadResult(id, version, context);
      }
    },
  };
}

const formatWrite = ({ key, value }: { readonly key: string; readonly value: string }) =>
  `${key}=${value}`;

function expectTimestamp(commit: Commit, at: unknown, context: InvariantContext): void {
  if (Number.isFinite(at)) return;
  context.violate(
    clauses.noTimestamp,
    `the commit of ${formatWrite(commit)} on ${commit.node} resolved to ${JSON.stringify(at) ?? at}`,
  );
}

function expectUniqueTimestamp(
  commit: Commit,
  at: number,
  commits: Iterable<Commit>,
  context: InvariantContext,
): void {
  for (const other of commits) {
    if (other === commit || other.node !== commit.node || other.at !== at) continue;
    context.violate(
      clauses.timestampTwice,
      `${formatWrite(other)} and ${formatWrite(commit)}, both on ${commit.node}, have ${formatTimestamp(at)}`,
    );
  }
}

function expectRealTimeOrder(commit: Commit, at: number, context: InvariantContext): void {
  const { priorObservation } = commit;
  if (priorObservation === undefined || at > priorObservation.at) return;
  const difference =
    at === priorObservation.at
      ? 'which is the same'
      : `${(priorObservation.at - at).toFixed(1)} ms less`;
  context.violate(
    clauses.externalConsistency,
    `${formatWrite(priorObservation)} has ${formatTimestamp(priorObservation.at)}, and ${priorObservation.description} at ${formatSeconds(priorObservation.atMs)};  then ${formatWrite(commit)} began on ${commit.node}, at ${formatSeconds(commit.startedAtMs)}, and has ${formatTimestamp(at)}: ${difference}; by its clock it could have been ${formatTimestamp(commit.latestMs)} when it began`,
    {
      hint:
        commit.latestMs > priorObservation.at
          ? 'the second timestamp may be before the time at which its commit began: how is it chosen?'
          : `the first timestamp was not past yet when ${priorObservation.method} showed it: how does ${priorObservation.method} know that it is?`,
    },
  );
}

function expectSnapshotIncludes(
  commit: Commit,
  read: ReadCall,
  version: Version | null,
  context: InvariantContext,
): void {
  if (commit.at === undefined || commit.key !== read.key || read.at === undefined) return;
  if (commit.at > read.at || (version !== null && version.at >= commit.at)) return;
  context.violate(
    clauses.snapshotIncomplete,
    `the read of ${read.key} at ${formatTimestamp(read.at)} on ${read.node}, asked at ${formatSeconds(read.startedAtMs)}, returned ${version === null ? 'nothing' : `${formatWrite({ key: read.key, value: version.value })} of ${formatTimestamp(version.at)}`};  ${formatWrite(commit)} began at ${formatSeconds(commit.startedAtMs)} and has ${formatTimestamp(commit.at)}`,
    {
      hint:
        commit.startedAtMs > read.startedAtMs
          ? 'which commits may still get a timestamp up to the one that is asked for?'
          : 'this commit had begun when the read came: where is its version while it waits, and which versions does readAt take?',
    },
  );
}

/**
 * Returns true if a completed commit wrote the version that was read, and false if a pending commit
 * may have. Otherwise fails the run. Several commits may write the same value.
 */
function isConfirmed(
  { read, version }: ReadResult,
  commits: Iterable<Commit>,
  context: InvariantContext,
): boolean {
  const writers = [...commits].filter(
    ({ key, value }) => key === read.key && value === version?.value,
  );
  if (writers.some(({ at }) => at !== undefined && at === version.at)) return true;
  if (writers.some(({ at }) => at === undefined) && Number.isFinite(version.at)) return false;
  const explanation =
    writers.length === 0
      ? `nobody wrote that to ${read.key}`
      : 'no commit of that value has this timestamp';
  return context.violate(
    clauses.readUnwritten,
    `a read of ${read.key} on ${read.node} returned ${JSON.stringify(version)}; ${explanation}`,
  );
}

function expectNoStaleRead(
  read: ReadCall,
  version: Version | null,
  context: InvariantContext,
): void {
  const { priorObservation } = read;
  if (priorObservation === undefined || (version !== null && version.at >= priorObservation.at))
    return;
  context.violate(
    clauses.staleRead,
    `${formatWrite(priorObservation)} ${priorObservation.description} at ${formatSeconds(priorObservation.atMs)};  a read of ${read.key} that began at ${formatSeconds(read.startedAtMs)} returned ${version === null ? 'nothing' : version.value}`,
  );
}

function expectNotAfterSnapshot(
  read: ReadCall,
  version: Version | null,
  context: InvariantContext,
): void {
  if (version === null || version.at <= (read.at as number)) return;
  context.violate(
    clauses.snapshotFromTheFuture,
    `the read of ${read.key} at ${formatTimestamp(read.at as number)} on ${read.node} returned ${version.value} of ${formatTimestamp(version.at)}`,
  );
}
