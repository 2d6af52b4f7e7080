/**
 * Part F: invalid data must not crash a task, and the region must survive a crash of all tasks
 * anyway. The crash is then varied in one dimension at a time.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { BLANK_ROW, DEFAULT_SETTINGS, Region } from '../checks/region.ts';
import type { ServiceControlContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';
import { lastAdmissions, lastCallsOfTask } from '../feedback/evidence.ts';

const WARM_UP_MS = 60_000;
const RECOVERED_SHARE = 0.95;
const CORRECT_SHARE_MIN = 0.94;

interface CrashOptions {
  readonly settings?: Partial<Settings>;
  /** Within this time the region must be back. */
  readonly withinMs?: number;
  /** This long after the crash, the tasks that are starting are lost for good. */
  readonly lostAfterMs?: number;
}

/** All tasks crash at once, and most are back in time. */
export function recoversFromCrash({
  settings = {},
  withinMs = 180_000,
  lostAfterMs,
}: CrashOptions = {}) {
  return (cluster: Cluster<ServiceControlContract>): void => {
    const region = new Region(cluster, { ...DEFAULT_SETTINGS, ...settings });
    cluster.run(WARM_UP_MS);
    region.restart(region.tasks);
    if (lostAfterMs !== undefined) {
      cluster.run(lostAfterMs);
      region.crashTasksThat('start');
    }
    expectRecovery(cluster, region, withinMs);
  };
}

function expectRecovery(
  cluster: Cluster<ServiceControlContract>,
  region: Region,
  withinMs: number,
): void {
  const beganAtMs = cluster.nowMs;
  const { successfulStarts, timedOutStarts, workedMs } = region;
  const hasRecovered = cluster.runUntil(() => region.servingShare >= RECOVERED_SHARE, withinMs);
  cluster.reportMetric(
    `back after ${formatRoundedSeconds(cluster.nowMs - beganAtMs)}, ${region.timedOutStarts} starts in vain`,
  );
  const utilisation = (region.workedMs - workedMs) / (region.cpus * withinMs);
  if (!hasRecovered)
    cluster.fail({
      kind: 'liveness',
      ruleId: 'herd',
      rule: `${percent(RECOVERED_SHARE)} of the tasks serve again within ${formatRoundedSeconds(withinMs)} (handout, The limits)`,
      evidence: `after ${formatRoundedSeconds(withinMs)} ${percent(region.servingShare)} of ${region.tasks.length} tasks serve; ${region.successfulStarts - successfulStarts} starts ended well, ${region.timedOutStarts - timedOutStarts} were killed because they took too long; the datastore was ${percent(utilisation)} busy`,
      lookAt:
        region.timedOutStarts > timedOutStarts
          ? 'how many tasks read at the same time, and how long does a start take then?'
          : 'the datastore has time to spare: do the tasks that wait still ask, and who holds the places?',
      picture: lastAdmissions(cluster, region),
    });
}

/** A policy is blank for a while; then another is changed correctly. */
export function blankPolicy(cluster: Cluster<ServiceControlContract>): void {
  const region = new Region(cluster);
  cluster.run(WARM_UP_MS);
  region.injectFault({ do: 'blank-policy', atMs: cluster.nowMs, forMs: 120_000 });
  for (let second = 0; second < 150; second++) {
    cluster.run(1000);
    // Tasks that restart now have never seen a valid version of the policy.
    if (second === 60) region.restart(region.tasks.slice(0, 10));
    if (second < 60) expectNoCrash(cluster, region);
    expectCorrectDecisions(cluster, region);
    expectNoLockout(cluster, region);
  }
  expectRecovery(cluster, region, 60_000);
  expectQuotaApplied(cluster, region, 3, 5);
  region.restart(region.tasks);
  expectRecovery(cluster, region, 180_000);
}

/**
 * Tasks start while a policy is blank; afterwards that very policy gets quotas at both ends of the
 * range.
 */
export function blankIsCorrected(cluster: Cluster<ServiceControlContract>): void {
  const region = new Region(cluster);
  const restarted = region.tasks.slice(0, 20);
  region.injectFault({ do: 'blank-policy', atMs: 0, forMs: 80_000 });
  cluster.run(15_000);
  expectNoCrash(cluster, region);
  region.restart(restarted);
  cluster.run(60_000);
  expectNoCrash(cluster, region, restarted.length);
  expectCorrectDecisions(cluster, region);
  cluster.run(30_000);
  expectQuotaApplied(cluster, region, BLANK_ROW, 5000);
  expectQuotaApplied(cluster, region, BLANK_ROW, 0);
}

/**
 * Admission requests go unanswered. Then, in a second crash, tasks are lost while they wait for
 * their turn.
 */
export function recoversTwice(cluster: Cluster<ServiceControlContract>): void {
  const region = new Region(cluster);
  region.injectFault({ do: 'stop-datastore', atMs: 0, forMs: 20_000 });
  region.restart(region.tasks);
  cluster.run(20_000);
  expectRecovery(cluster, region, 220_000);
  cluster.run(90_000);
  region.restart(region.tasks);
  cluster.run(10_000);
  region.crashTasksThat('wait');
  expectRecovery(cluster, region, 220_000);
}

function expectQuotaApplied(
  cluster: Cluster<ServiceControlContract>,
  region: Region,
  row: number,
  quota: number,
): void {
  region.setQuota(row, quota);
  cluster.run(30_000);
  cluster.expect(region.correctShare >= 0.99, {
    ruleId: 'old-policy',
    rule: 'A policy that is changed is followed within 30 s (handout, The limits)',
    evidence: `30 s after the quota of policy-${row} was set to ${quota}, ${percent(region.correctShare)} of the judgements follow the policies`,
    lookAt: 'this change makes sense: why does `update` leave it out?',
  });
}

function expectNoCrash(
  cluster: Cluster<ServiceControlContract>,
  region: Region,
  restarted = 0,
): void {
  cluster.expect(region.crashes <= restarted, {
    ruleId: 'crash',
    kind: 'safety',
    rule: 'No policy crashes a task (handout, The limits)',
    evidence: `tasks had crashed ${region.crashes - restarted} × by ${formatRoundedSeconds(cluster.nowMs)}: policy-7 has no quota`,
    lookAt:
      restarted > 0
        ? 'tasks that run survive it: who checks the policies that a task reads when it starts?'
        : 'which field does the code rely on, and who has promised that it is there?',
  });
}

function expectCorrectDecisions(cluster: Cluster<ServiceControlContract>, region: Region): void {
  cluster.expect(region.correctShare >= CORRECT_SHARE_MIN, {
    ruleId: 'wrong-judgements',
    kind: 'safety',
    rule: `While one policy of twenty is blank, ${percent(CORRECT_SHARE_MIN)} of the judgements are right (handout, The limits)`,
    evidence: `at ${formatRoundedSeconds(cluster.nowMs)} ${percent(region.correctShare)} of the judgements of the tasks that serve follow the policies as they were meant`,
    lookAt: 'how many policies does your task give up on because one makes no sense?',
  });
}

function expectNoLockout(cluster: Cluster<ServiceControlContract>, region: Region): void {
  const { lockout } = region;
  cluster.expect(lockout === undefined, {
    ruleId: 'locked-out',
    kind: 'safety',
    rule: 'A request far within its quota passes, on every task that serves (handout, The limits)',
    evidence: `at ${formatRoundedSeconds(cluster.nowMs)} ${lockout?.task} blocks every request under ${lockout?.policy}`,
    lookAt:
      'what does a task that has just started know of a policy that is blank, and whom does that harm?',
  });
}

/** A task that crashes alone is back soon. Then all tasks crash. */
export function singleCrash(cluster: Cluster<ServiceControlContract>): void {
  const region = new Region(cluster);
  const [task = ''] = region.tasks;
  for (let i = 0; i < 3; i++) {
    cluster.run(90_000);
    region.restart([task]);
    cluster.runUntil(() => region.isServing(task), 30_000);
    if (!region.isServing(task))
      cluster.fail({
        kind: 'liveness',
        ruleId: 'slow-start',
        rule: 'A task that crashes alone serves again within 30 s (handout, The limits)',
        evidence: `${task} was killed at ${formatRoundedSeconds(cluster.nowMs - 30_000)}, and does not serve 30 s later`,
        lookAt: 'what does a task that starts alone wait for?',
        picture: lastCallsOfTask(cluster, task),
      });
  }
  region.restart(region.tasks);
  expectRecovery(cluster, region, 180_000);
}
