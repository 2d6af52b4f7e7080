/** Part D: timestamps are in the order of real time, and a snapshot holds all that it should. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { Version } from '../../contract.ts';
import { timeOfDay } from '../../feedback/format.ts';
import type { ClocksContract } from '../types.ts';

interface Commit {
  readonly node: NodeId;
  readonly key: string;
  readonly value: string;
  readonly beganMs: number;
  /** TT.now().latest on its node when it began. */
  readonly latestMs: number;
  /**
   * The version with the highest timestamp that any client had observed before this commit began.
   */
  readonly after: Observation | undefined;
  at?: number;
}

interface Observation {
  readonly key: string;
  readonly value: string;
  readonly at: number;
  readonly atMs: number;
  readonly how: string;
  /** The method that showed it. */
  readonly by: 'commit' | 'read' | 'readAt';
}

interface ReadCall {
  readonly node: NodeId;
  readonly key: string;
  readonly at: number | undefined;
  readonly beganMs: number;
  /** The newest version of this key that had been seen before. */
  readonly after: Observation | undefined;
}

/** `00:00:01.204`, or `00:00:01.204375` with a fraction. */
function formatTimestamp(at: number): string {
  const micros = Math.floor((at % 1) * 1000);
  return micros === 0 ? timeOfDay(at) : `${timeOfDay(at)}${String(micros).padStart(3, '0')}`;
}

export function externalConsistency(): Invariant<ClocksContract> {
  const commits = new Map<string, Commit>();
  const byValue = new Map<string, Commit>();
  const reads = new Map<string, ReadCall>();
  const snapshots: { readonly read: ReadCall; readonly version: Version | null }[] = [];
  const newest = new Map<string, Observation>();
  let highest: Observation | undefined;

  const observe = (observation: Observation) => {
    if (observation.at > (highest?.at ?? Number.NEGATIVE_INFINITY)) highest = observation;
    const known = newest.get(observation.key);
    if (observation.at > (known?.at ?? Number.NEGATIVE_INFINITY))
      newest.set(observation.key, observation);
  };

  const onCommit = (id: string, at: number, context: InvariantContext) => {
    const commit = commits.get(id) as Commit;
    expectTimestamp(commit, at, context);
    expectUnique(commit, at, commits.values(), context);
    expectLater(commit, at, context);
    commit.at = at;
    for (const { read, version } of snapshots) expectNotMissed(commit, read, version, context);
    const { key, value, node } = commit;
    observe({ key, value, at, atMs: context.nowMs, how: `was answered by ${node}`, by: 'commit' });
  };

  const onReadResult = (id: string, version: Version | null, context: InvariantContext) => {
    const read = reads.get(id) as ReadCall;
    if (version !== null) expectWritten(read, version, byValue.get(version?.value), context);
    if (read.at === undefined) expectFresh(read, version, context);
    else {
      expectUpTo(read, version, context);
      for (const commit of commits.values()) expectNotMissed(commit, read, version, context);
      snapshots.push({ read, version });
    }
    if (version === null) return;
    const how = `was read on ${read.node}`;
    observe({
      key: read.key,
      ...version,
      atMs: context.nowMs,
      how,
      by: read.at === undefined ? 'read' : 'readAt',
    });
  };

  return {
    name: 'external consistency',
    onEmit(node, name, value, context) {
      const beganMs = context.nowMs;
      if (name === 'begins') {
        const commit = {
          node,
          key: value.key,
          value: value.value,
          beganMs,
          latestMs: value.latestMs,
          after: highest,
        };
        commits.set(value.id, commit);
        byValue.set(value.value, commit);
      }
      if (name === 'reads') {
        const after = newest.get(value.key);
        reads.set(value.id, { node, key: value.key, at: value.at, beganMs, after });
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
  context.fail({
    kind: 'contract',
    ruleId: 'no-timestamp',
    rule: 'commit resolves to a timestamp, a number of milliseconds (contract, StoreLike)',
    evidence: `the commit of ${formatWrite(commit)} on ${commit.node} resolved to ${JSON.stringify(at) ?? at}`,
  });
}

function expectUnique(
  commit: Commit,
  at: number,
  all: Iterable<Commit>,
  context: InvariantContext,
): void {
  for (const other of all) {
    if (other === commit || other.node !== commit.node || other.at !== at) continue;
    context.fail({
      kind: 'safety',
      ruleId: 'timestamp-twice',
      rule: 'No two commits of one node have the same timestamp (contract, StoreLike.commit)',
      evidence: `${formatWrite(other)} and ${formatWrite(commit)}, both on ${commit.node}, have ${formatTimestamp(at)}`,
      lookAt: 'what if two commits begin in the same millisecond?',
    });
  }
}

function expectLater(commit: Commit, at: number, context: InvariantContext): void {
  const { after } = commit;
  if (after === undefined || at > after.at) return;
  const difference =
    at === after.at ? 'which is the same' : `${(after.at - at).toFixed(1)} ms less`;
  context.fail({
    kind: 'safety',
    ruleId: 'external-consistency',
    rule: 'External consistency (Spanner §4.1.2): what begins after a commit was seen gets a later timestamp',
    evidence: `${formatWrite(after)} has ${formatTimestamp(after.at)}, and ${after.how} at ${formatSeconds(after.atMs)};  then ${formatWrite(commit)} began on ${commit.node}, at ${formatSeconds(commit.beganMs)}, and has ${formatTimestamp(at)}: ${difference}; by its clock it could have been ${formatTimestamp(commit.latestMs)} when it began`,
    lookAt:
      commit.latestMs > after.at
        ? 'the second timestamp may be before the time at which its commit began: how is it chosen?'
        : `the first timestamp was not past yet when ${after.by} showed it: how does ${after.by} know that it is?`,
  });
}

function expectNotMissed(
  commit: Commit,
  read: ReadCall,
  version: Version | null,
  context: InvariantContext,
): void {
  if (commit.at === undefined || commit.key !== read.key || read.at === undefined) return;
  if (commit.at > read.at || (version !== null && version.at >= commit.at)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'snapshot-incomplete',
    rule: 'A snapshot at t holds every commit up to t, for good (Spanner §4.1.3)',
    evidence: `the read of ${read.key} at ${formatTimestamp(read.at)} on ${read.node}, asked at ${formatSeconds(read.beganMs)}, returned ${version === null ? 'nothing' : `${formatWrite({ key: read.key, value: version.value })} of ${formatTimestamp(version.at)}`};  ${formatWrite(commit)} began at ${formatSeconds(commit.beganMs)} and has ${formatTimestamp(commit.at)}`,
    lookAt:
      commit.beganMs > read.beganMs
        ? 'which commits may still get a timestamp up to the one that is asked for?'
        : 'this commit had begun when the read came: where is its version while it waits, and which versions does readAt take?',
  });
}

function expectWritten(
  read: ReadCall,
  version: Version,
  commit: Commit | undefined,
  context: InvariantContext,
): void {
  if (commit?.key === read.key && (commit.at === undefined || commit.at === version.at)) return;
  const truth =
    commit?.key === read.key
      ? `its commit has ${formatTimestamp(commit.at ?? 0)}`
      : `nobody wrote that to ${read.key}`;
  context.fail({
    kind: 'safety',
    ruleId: 'read-unwritten',
    rule: 'A read returns a version that was written, with its timestamp (contract, Version)',
    evidence: `a read of ${read.key} on ${read.node} returned ${JSON.stringify(version)}; ${truth}`,
  });
}

function expectFresh(read: ReadCall, version: Version | null, context: InvariantContext): void {
  const { after } = read;
  if (after === undefined || (version !== null && version.at >= after.at)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'stale-read',
    rule: 'A read returns the newest version that may be seen (contract, StoreLike.read)',
    evidence: `${formatWrite(after)} ${after.how} at ${formatSeconds(after.atMs)};  a read of ${read.key} that began at ${formatSeconds(read.beganMs)} returned ${version === null ? 'nothing' : version.value}`,
    lookAt: 'when may a version first be seen, and when must it be?',
  });
}

function expectUpTo(read: ReadCall, version: Version | null, context: InvariantContext): void {
  if (version === null || version.at <= (read.at as number)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'snapshot-from-the-future',
    rule: 'A snapshot at t holds no commit after t (contract, StoreLike.readAt)',
    evidence: `the read of ${read.key} at ${formatTimestamp(read.at as number)} on ${read.node} returned ${version.value} of ${formatTimestamp(version.at)}`,
    lookAt: 'which of the versions of this key is asked for?',
  });
}
