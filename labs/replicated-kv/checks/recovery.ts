/** Liveness checks while faults persist, and the final checks after they have healed. */
import { type Cluster, type Connectivity, type NodeId, sortNodes } from 'faultlab';
import { VIEW_SERVICE } from '../contract.ts';
import { keyOf } from './keys.ts';
import { describeDifference, logHistory } from './log-history.ts';
import { type Put, RECOVERY_WITHIN_MS, replicaWorkload } from './replica-workload.ts';
import { copiesNeeded, powerCycle, rebootAllIsolated } from './steps.ts';
import type { ReplicatedKvContract } from './types.ts';

/** A follower that is connected to its primary writes and applies an entry within this time. */
export const REPLICATION_LAG_MS = 300;

const WRONG_CONTENTS = {
  kind: 'safety',
  ruleId: 'wrong-contents',
  rule: 'A replica holds the values that its log leads to (contract, ReplicaLike.contents)',
  hint: 'what became of this key when the log was cut, replaced by a snapshot or read again?',
} as const;
/** A change of view that began before the faults ended is over within this time. */
const VIEW_CHANGE_MS = 500;

/**
 * The view service keeps a primary that still polls it, even one that reaches no follower. So
 * progress is required only if enough replicas reach the view service, and all those are connected.
 */
export function expectProgress(
  cluster: Cluster<ReplicatedKvContract>,
  { running, reaches, areConnected }: Connectivity,
): void {
  const workload = replicaWorkload(cluster);
  const { replicas, view } = workload;
  const liveReplicas = replicas.filter(
    (node) => running.includes(node) && reaches(node, VIEW_SERVICE),
  );
  const quorumSize = Math.max(
    copiesNeeded('quorum', replicas.length),
    copiesNeeded(view?.mode ?? 'sync', replicas.length),
  );
  const group = [...liveReplicas, VIEW_SERVICE];
  const reachesAll = (a: NodeId) => group.every((b) => a === b || areConnected(a, b));
  const client = cluster.clients.find(reachesAll);
  if (liveReplicas.length < quorumSize || !group.every(reachesAll) || client === undefined) return;
  const situation = `${sortNodes([...group, client]).join(', ')} are connected`;
  workload.expectPut(client, 'k1', situation, RECOVERY_WITHIN_MS);
  workload.expectGet(client, 'k1', situation);
  // In mode async that put may have gone to a primary that is cut off.
  if (view?.mode !== 'async') workload.expectConverged(liveReplicas);
}

/**
 * Checks that puts and gets are answered again, that the history is linearizable where the mode
 * promises that, and that all replicas hold the values of the log. Returns the last put.
 */
export function expectRecovered(cluster: Cluster<ReplicatedKvContract>): Put {
  const workload = replicaWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  const situation = 'all faults are over';
  workload.expectPut(c1, 'first', situation, RECOVERY_WITHIN_MS);
  workload.awaitPendingCalls();
  cluster.run(VIEW_CHANGE_MS);
  const lastPut = workload.expectPut(c2, 'last', situation, RECOVERY_WITHIN_MS);
  workload.expectConverged();
  for (const key of workload.firstKeys) workload.get(c2, key);
  workload.awaitPendingCalls();
  if (!workload.mayHaveLostPuts) workload.expectLinearizable();
  expectContentsMatchLog(cluster, lastPut, situation);
  return lastPut;
}

/** Checks that each replica recovers the whole log up to `lastPut` from its own disk. */
export function expectDurableOnAllReplicas(
  cluster: Cluster<ReplicatedKvContract>,
  lastPut: Put,
): void {
  cluster.run(REPLICATION_LAG_MS);
  rebootAllIsolated(cluster);
  expectContentsMatchLog(cluster, lastPut, 'all replicas held the same, and have lost power since');
}

/** Replicas that agree may all be wrong, so each is compared with the log up to this put. */
function expectContentsMatchLog(
  cluster: Cluster<ReplicatedKvContract>,
  { key, value, result }: Put,
  situation: string,
): void {
  const workload = replicaWorkload(cluster);
  const history = logHistory(cluster);
  const entry = result?.ok ? history.entryOf({ key, value }, result.version) : undefined;
  const expected = entry && history.valuesAt(entry);
  if (expected === undefined) return;
  for (const node of workload.replicas) {
    // An earlier try of the last put may have taken effect after it.
    const actual = { ...workload.contents(node), [key]: value };
    const difference = describeDifference(actual, expected);
    cluster.expect(difference === undefined, {
      ...WRONG_CONTENTS,
      evidence: `${situation}: ${node} has ${difference}`,
    });
  }
}

/** Checks that a replica drops its conflicting entries before it acknowledges a snapshot. */
export function expectRollbackBeforeOk(
  cluster: Cluster<ReplicatedKvContract>,
  node: NodeId,
  placeholder: string,
): void {
  const lostKey = keyOf(cluster, placeholder);
  let hasConfirmed = false;
  cluster.filter(({ kind, method, from, to, body }) => {
    hasConfirmed ||= kind === 'reply' && method === 'install' && from === node && body.ok;
    return hasConfirmed && to === node ? 'drop' : undefined;
  });
  if (cluster.runUntil(() => hasConfirmed, VIEW_CHANGE_MS))
    cluster.expect(!(lostKey in replicaWorkload(cluster).contents(node)), {
      ...WRONG_CONTENTS,
      evidence: `${node} has said ok to a snapshot without the key "${lostKey}", and still has that key`,
      hint: 'the log reaches the index of a snapshot: is it the same entry there?',
    });
  cluster.filter(undefined);
}

/**
 * A diverged replica loses power after it has confirmed a snapshot, and before it gets an entry
 * that would overwrite the rest of its log. What the snapshot has removed must not come back.
 */
export function expectRollbackOnDisk(
  cluster: Cluster<ReplicatedKvContract>,
  node: NodeId,
  placeholder: string,
): void {
  const lostKey = keyOf(cluster, placeholder);
  const hasLostKey = () => lostKey in replicaWorkload(cluster).contents(node);
  let hasAnswered = false;
  cluster.filter(({ kind, method, from, to }) => {
    hasAnswered ||= kind === 'reply' && method === 'install' && from === node;
    return hasAnswered && to === node ? 'drop' : undefined;
  });
  cluster.runUntil(() => hasAnswered, VIEW_CHANGE_MS);
  if (hasAnswered && !hasLostKey()) {
    cluster.run(REPLICATION_LAG_MS);
    powerCycle(cluster, node);
    cluster.expect(!hasLostKey(), {
      ...WRONG_CONTENTS,
      evidence: `a snapshot had removed the key "${lostKey}" from ${node}, and it is back after a reboot`,
    });
  }
  cluster.filter(undefined);
}
