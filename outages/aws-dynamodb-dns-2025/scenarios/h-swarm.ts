/** The swarm: stalls, crashes, lost and late calls and deleted plans, at any call and together. */
import { type Hunt, type WireMessage, withTriggers } from 'faultlab';
import { episodes } from '../../../labs/kit/episodes.ts';
import { controlPlaneOf, PLANNER } from '../checks/control-plane.ts';
import { ENVELOPE, type Episode } from '../checks/envelope.ts';
import { extendGracePeriod, STALE_MAX_MS, watchRecords } from '../checks/records.ts';
import type { DnsCluster, DnsRaceContract } from '../checks/types.ts';

/** How long to wait for the call that triggers a fault. A submission may never make it. */
const AWAIT_CALL_MS = 8000;
/** Faults are skipped while an endpoint lags by more than this, as a lease handover takes time. */
const LAG_MAX_MS = 12_000;
/** The time after the last episode: long enough for any harmful stall to end. */
const FINAL_SETTLE_MS = 60_000;

const REFUSALS: readonly unknown[] = ['inconsistent', 'changed', 'fenced', 'no-such-plan'];

export const randomFaults = episodes<DnsRaceContract, Episode>({
  envelope: ENVELOPE,
  counts: [6, 12, 24],
  begin(cluster) {
    watchRecords(cluster);
    cluster.run(10_000);
  },
  play(cluster, episode) {
    if (controlPlaneOf(cluster).stalestRecord.staleForMs <= LAG_MAX_MS) inject(cluster, episode);
    cluster.run(1000 * episode.gapS);
  },
  end: (cluster) => cluster.run(FINAL_SETTLE_MS),
});

export const hunts: readonly Hunt<DnsRaceContract>[] = [
  withTriggers({
    id: 'H1',
    title: 'under all faults of the contract, endpoints have addresses and a recent plan',
    needs: ['F'],
    hint: 'which of the faults in the story does your code not expect?',
    ...randomFaults,
  }),
];

function inject(cluster: DnsCluster, episode: Episode): void {
  const controlPlane = controlPlaneOf(cluster);
  const forMs = 1000 * episode.forS;
  // A submission may act only on a new plan, so the planner must be running after a deletion.
  const isJustDeleted = cluster.nowMs - controlPlane.deletedAtMs < STALE_MAX_MS;
  const canInjectPlanFault = !cluster.isPaused(PLANNER) && !isJustDeleted;
  switch (episode.fault) {
    case 'the planner stops':
      if (canInjectPlanFault)
        controlPlane.injectFault({ do: 'stop-planner', atMs: cluster.nowMs, forMs });
      return;
    case 'somebody deletes a plan in use':
      if (!canInjectPlanFault) return;
      controlPlane.deletePlanInUse();
      extendGracePeriod(cluster);
      return;
    case 'a change arrives much later':
      interceptCall(cluster, { ...episode, callKind: 'change' }, 'request', ({ from }) => {
        cluster.markChart(`a change of ${from} will arrive ${episode.forS} s late`);
        return forMs;
      });
      return;
    case 'a call gets no answer':
      interceptCall(
        cluster,
        episode,
        cluster.rng.pick(['request', 'reply'] as const),
        (message) => {
          cluster.markChart(`a ${message.kind} of ${message.method} to ${message.to} is lost`);
          return 'drop';
        },
      );
      return;
    case 'its enactor also stalls':
      interceptCall(cluster, episode, 'request', ({ from, method }) => {
        cluster.markChart(`a request of ${method} from ${from} is lost`);
        cluster.after(0, () => stopEnactor(cluster, from, episode));
        return 'drop';
      });
      return;
    default:
      interceptCall(cluster, episode, 'reply', ({ to }) => {
        cluster.after(0, () => stopEnactor(cluster, to, episode));
        return undefined;
      });
  }
}

/** Runs until the call that the episode names. `onMatch` may drop or delay it. */
function interceptCall(
  cluster: DnsCluster,
  { callKind, nth }: Episode,
  kind: WireMessage['kind'],
  onMatch: (message: WireMessage) => 'drop' | number | undefined,
): void {
  const matches = ({ method, body }: WireMessage) => {
    // A request does not show whether it will be refused, so any change matches.
    if (callKind === 'refusal')
      return kind === 'request' ? method === 'change' : REFUSALS.includes(body);
    return callKind === 'any' ? method !== 'publish' : method === callKind;
  };
  let remaining = nth;
  cluster.filter((message) => {
    if (message.kind !== kind || !matches(message) || --remaining !== 0) return undefined;
    extendGracePeriod(cluster);
    return onMatch(message);
  });
  cluster.runUntil(() => remaining <= 0, AWAIT_CALL_MS);
  cluster.filter(undefined);
  cluster.run(1);
}

/** Stalls or kills an enactor, unless it is the last that runs. */
function stopEnactor(cluster: DnsCluster, enactor: string, { fault, forS }: Episode): void {
  const controlPlane = controlPlaneOf(cluster);
  const runningEnactors = controlPlane.enactors.filter(
    (node) => cluster.isUp(node) && !cluster.isPaused(node),
  );
  if (runningEnactors.length < 2 || !runningEnactors.includes(enactor)) return;
  if (fault !== 'an enactor is killed') {
    controlPlane.stall(enactor, 1000 * forS);
    return;
  }
  cluster.markChart(`${enactor} is killed, and off for ${forS} s`);
  cluster.crash(enactor);
  cluster.after(1000 * forS, () => cluster.restart(enactor));
}
