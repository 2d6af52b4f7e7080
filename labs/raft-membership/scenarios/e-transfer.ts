/** Part E: the transfer of leadership (§3.10). */
import type { Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import { isVoter } from '../checks/configurations.ts';
import { MESSAGE_DELAY_MAX_MS } from '../checks/envelope.ts';
import { operatorOf } from '../checks/operator.ts';
import { expectLeaderStays, expectTransfer } from '../checks/stability.ts';
import { anyFollower, SCRIPTED, SWARM, votersOnly } from '../checks/steps.ts';
import { membershipSwarm } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const TARGETS = ['up to date', 'behind', 'under load'] as const;
/** A reply matters after the transfer is given up, and before its call times out. */
const REPLY_DELAYS_MS = [900, 1400];

/** The target has all committed entries, and a timeoutNow would overtake the one that it lacks. */
function transferWithEntryInFlight(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const to = anyFollower(cluster, leader);
  // The leader has to hear first that the target is up to date.
  cluster.run(50);
  cluster.filter((m) => {
    if (m.kind !== 'request') return m.to === leader && m.from !== to ? 40 : undefined;
    const hasEntries = m.method === 'appendEntries' && m.body.entries.length > 0;
    return hasEntries && m.to === to ? 40 : undefined;
  });
  operator.propose(leader);
  cluster.note(`the last entry of ${leader} is still on its way to ${to}`);
  expectTransfer(cluster, leader, to);
  cluster.filter(undefined);
}

/** The target of a transfer begins a term, and is removed before its replies tell the leader of it. */
function removeTarget(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const delayMs = caseOf(cluster, REPLY_DELAYS_MS);
  const target = anyFollower(cluster, leader);
  const term = cluster.inspect(leader)?.term ?? 0;
  cluster.filter((m) => {
    if (m.from !== target) return undefined;
    if (m.kind === 'request') return 'drop';
    return m.body?.term > term ? delayMs : undefined;
  });
  operator.requestTransfer(leader, target);
  cluster.run(delayMs - 200);
  operator.requestChange(leader, votersOnly(without(operator.founders, target)));
  const isRemoved = cluster.runUntil(() => !isVoter(operator.committed, target), 150);
  cluster.filter(undefined);
  const state = cluster.inspect(leader);
  if (isRemoved && state?.role === 'leader' && state.term === term) {
    cluster.note(`${target} is removed, and its last replies are late`);
    expectLeaderStays(cluster, leader, delayMs);
  }
  operator.commit();
}

export const transfer: readonly Scenario<RaftContract>[] = [
  {
    id: 'E1',
    title: 'the chosen voter is the next leader, even if it lags or commands keep coming',
    points: 5,
    nodes: 5,
    seeds: seedsFor(TARGETS, 2),
    lookAt: 'what must be true of the target when it gets timeoutNow, and how does it stay true?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const target = caseOf(cluster, TARGETS);
      operator.change(votersOnly(cluster.nodes));
      for (let round = 0; round < 3; round++) {
        const to = anyFollower(cluster, operator.commit());
        if (target === 'behind') cluster.crash(to);
        const leader = target === 'behind' ? operator.commitMany(40) : operator.awaitLeader();
        cluster.restart(to);
        let isLoaded = target === 'under load';
        const load = () => {
          if (!isLoaded) return;
          operator.propose(leader);
          cluster.after(5, load);
        };
        cluster.filter((m) => (isLoaded && m.to === to ? 20 : undefined));
        load();
        // Each round asks at another point between two heartbeats.
        if (isLoaded) cluster.run(50 + 17 * round);
        expectTransfer(cluster, leader, to);
        isLoaded = false;
      }
      transferWithEntryInFlight(cluster);
      operator.commit();
    },
  },
  {
    id: 'E2',
    title: 'a transfer that cannot end is given up, and commands and changes are taken again',
    points: 3,
    nodes: 4,
    seeds: SCRIPTED,
    lookAt:
      'what ends a transfer whose target is down, and what is left of one that has succeeded?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const leader = operator.commit();
      const to = anyFollower(cluster, leader);
      cluster.crash(to);
      const isBehind = caseOf(cluster, [false, false, true, true]);
      operator.requestTransfer(isBehind ? operator.commit() : leader, to);
      operator.commit();
      cluster.restart(to);
      operator.commit();
      // No command follows this change, so its entry is the last that is committed.
      operator.beginChange(() => ({ voters: operator.founders, learners: operator.spares }));
      operator.awaitStable();
      cluster.run(200);
      const first = operator.awaitStable();
      const second = anyFollower(cluster, first);
      expectTransfer(cluster, first, second);
      expectTransfer(cluster, operator.commit(), first);
      expectLeaderStays(cluster, first);
      removeTarget(cluster);
    },
  },
  {
    id: 'E3',
    title: 'leadership goes only from a leader to a voter, and an old timeoutNow changes nothing',
    points: 3,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'who may be the target, and of which term must a timeoutNow be?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const { founders, spares } = operator;
      const leader = operator.change({ voters: founders, learners: spares.slice(0, 1) });
      const [second = '', third = ''] = without(founders, leader);
      for (const to of [leader, ...spares]) operator.requestTransfer(leader, to);
      operator.requestTransfer(second, third);
      cluster.filter(({ kind, method }) =>
        kind === 'request' && method === 'timeoutNow'
          ? { duplicateAfterMs: MESSAGE_DELAY_MAX_MS }
          : undefined,
      );
      expectTransfer(cluster, leader, second);
      cluster.filter(undefined);
      expectTransfer(cluster, operator.commit(), third);
      expectLeaderStays(cluster, third);
      operator.commit();
    },
  },
  {
    id: 'E4',
    title: 'under any mix of faults, changes, snapshots and transfers, the whole contract holds',
    points: 4,
    seeds: SWARM,
    lookAt: 'what does a transfer meet that it was not written for: a change, or a later term?',
    ...membershipSwarm(),
  },
];
