/**
 * Part F: data that makes no sense must not crash anybody, and a crash of everybody must be survived
 * all the same. Then one dimension at a time.
 */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import { at, percent } from '../../../labs/kit/words.ts';
import type { Settings } from '../contract.ts';
import { BLANK_ROW, Region, SHIPPED } from '../region.ts';

const WARM_UP_MS = 60_000;
const BACK = 0.95;
const RIGHT_MIN = 0.94;

interface Herd {
  readonly settings?: Partial<Settings>;
  /** Within this time the region must be back. */
  readonly withinMs?: number;
  /** This long after, the tasks that are starting are lost for good. */
  readonly lostAfterMs?: number;
}

/** All tasks crash at once, and most are back in time. */
export function comesBack({ settings = {}, withinMs = 180_000, lostAfterMs }: Herd = {}) {
  return (cluster: Cluster): void => {
    const region = new Region(cluster, { ...SHIPPED, ...settings });
    cluster.run(WARM_UP_MS);
    region.restart(region.tasks);
    if (lostAfterMs !== undefined) {
      cluster.run(lostAfterMs);
      region.loseThoseThat('start');
    }
    expectBack(cluster, region, withinMs);
  };
}

function expectBack(cluster: Cluster, region: Region, withinMs: number): void {
  const beganAtMs = cluster.nowMs;
  const { starts, tooSlow, workedMs } = region;
  const isBack = cluster.runUntil(() => region.up >= BACK, withinMs);
  cluster.reportMetric(
    `back after ${at(cluster.nowMs - beganAtMs)}, ${region.tooSlow} starts in vain`,
  );
  const busy = (region.workedMs - workedMs) / (region.cpus * withinMs);
  if (!isBack)
    cluster.fail({
      kind: 'liveness',
      ruleId: 'herd',
      rule: `${percent(BACK)} of the tasks serve again within ${at(withinMs)} (handout, The limits)`,
      evidence: `after ${at(withinMs)} ${percent(region.up)} of ${region.tasks.length} tasks serve; ${region.starts - starts} starts ended well, ${region.tooSlow - tooSlow} were killed because they took too long; the datastore was ${percent(busy)} busy`,
      lookAt:
        region.tooSlow > tooSlow
          ? 'how many tasks read at the same time, and how long does a start take then?'
          : 'the datastore has time to spare: do the tasks that wait still ask, and who holds the places?',
      picture: admissions(cluster, region),
    });
}

/** A policy is blank for a while; then another is changed correctly. */
export function blankPolicy(cluster: Cluster): void {
  const region = new Region(cluster);
  cluster.run(WARM_UP_MS);
  region.disturb({ do: 'blank-policy', atMs: cluster.nowMs, forMs: 120_000 });
  for (let second = 0; second < 150; second++) {
    cluster.run(1000);
    // Some tasks start just now, and have never seen the policy as it was.
    if (second === 60) region.restart(region.tasks.slice(0, 10));
    if (second < 60) expectNoCrash(cluster, region);
    expectRight(cluster, region);
    expectNoLockout(cluster, region);
  }
  expectBack(cluster, region, 60_000);
  expectFollowed(cluster, region, 3, 5);
  region.restart(region.tasks);
  expectBack(cluster, region, 180_000);
}

/** Tasks start while a policy is blank; afterwards that very policy gets quotas at both ends of the range. */
export function blankIsCorrected(cluster: Cluster): void {
  const region = new Region(cluster);
  const restarted = region.tasks.slice(0, 20);
  region.disturb({ do: 'blank-policy', atMs: 0, forMs: 80_000 });
  cluster.run(15_000);
  expectNoCrash(cluster, region);
  region.restart(restarted);
  cluster.run(60_000);
  expectNoCrash(cluster, region, restarted.length);
  expectRight(cluster, region);
  cluster.run(30_000);
  expectFollowed(cluster, region, BLANK_ROW, 5000);
  expectFollowed(cluster, region, BLANK_ROW, 0);
}

/** Questions go unanswered; then, in a second crash, tasks are lost before their turn has come. */
export function comesBackTwice(cluster: Cluster): void {
  const region = new Region(cluster);
  region.disturb({ do: 'stop-datastore', atMs: 0, forMs: 20_000 });
  region.restart(region.tasks);
  cluster.run(20_000);
  expectBack(cluster, region, 220_000);
  cluster.run(90_000);
  region.restart(region.tasks);
  cluster.run(10_000);
  region.loseThoseThat('wait');
  expectBack(cluster, region, 220_000);
}

function expectFollowed(cluster: Cluster, region: Region, row: number, quota: number): void {
  region.setQuota(row, quota);
  cluster.run(30_000);
  cluster.expect(region.rightly >= 0.99, {
    ruleId: 'old-policy',
    rule: 'A policy that is changed is followed within 30 s (handout, The limits)',
    evidence: `30 s after the quota of policy-${row} was set to ${quota}, ${percent(region.rightly)} of the judgements follow the policies`,
    lookAt: 'this change makes sense: why does `update` leave it out?',
  });
}

function expectNoCrash(cluster: Cluster, region: Region, restarted = 0): void {
  cluster.expect(region.crashes <= restarted, {
    ruleId: 'crash',
    kind: 'safety',
    rule: 'No policy crashes a task (handout, The limits)',
    evidence: `tasks had crashed ${region.crashes - restarted} × by ${at(cluster.nowMs)}: policy-7 has no quota`,
    lookAt:
      restarted > 0
        ? 'tasks that run survive it: who checks the policies that a task reads when it starts?'
        : 'which field does the code rely on, and who has promised that it is there?',
  });
}

function expectRight(cluster: Cluster, region: Region): void {
  cluster.expect(region.rightly >= RIGHT_MIN, {
    ruleId: 'wrong-judgements',
    kind: 'safety',
    rule: `While one policy of twenty is blank, ${percent(RIGHT_MIN)} of the judgements are right (handout, The limits)`,
    evidence: `at ${at(cluster.nowMs)} ${percent(region.rightly)} of the judgements of the tasks that serve follow the policies as they were meant`,
    lookAt: 'how many policies does your task give up on because one makes no sense?',
  });
}

function expectNoLockout(cluster: Cluster, region: Region): void {
  const { lockout } = region;
  cluster.expect(lockout === undefined, {
    ruleId: 'locked-out',
    kind: 'safety',
    rule: 'A request far within its quota passes, on every task that serves (handout, The limits)',
    evidence: `at ${at(cluster.nowMs)} ${lockout?.task} blocks every request under ${lockout?.policy}`,
    lookAt:
      'what does a task that has just started know of a policy that is blank, and whom does that harm?',
  });
}

/** Calm: one task that crashes is back soon. Then all of them. */
export function oneIsBackSoon(cluster: Cluster): void {
  const region = new Region(cluster);
  const [one = ''] = region.tasks;
  for (let i = 0; i < 3; i++) {
    cluster.run(90_000);
    region.restart([one]);
    cluster.runUntil(() => region.isUp(one), 30_000);
    if (!region.isUp(one))
      cluster.fail({
        kind: 'liveness',
        ruleId: 'slow-start',
        rule: 'A task that crashes alone serves again within 30 s (handout, The limits)',
        evidence: `${one} was killed at ${at(cluster.nowMs - 30_000)}, and does not serve 30 s later`,
        lookAt: 'what does a task that starts alone wait for?',
        picture: questionsOf(cluster, one),
      });
  }
  region.restart(region.tasks);
  expectBack(cluster, region, 180_000);
}

/** Both sides: whom the datastore has let in, and how one task that does not serve has asked. */
function admissions(cluster: Cluster, region: Region): string[] {
  const waiting = region.tasks.find((task) => cluster.isUp(task) && !region.isUp(task));
  const granted = lastCalls(cluster, {
    title: 'that took a place or gave it back',
    pick: ({ method, reply }) => method === 'started' || reply?.body === true,
    rowsMax: 4,
  });
  return [...granted, ...questionsOf(cluster, waiting)];
}

const questionsOf = (cluster: Cluster, node: string | undefined) =>
  lastCalls(cluster, {
    title: `of ${node ?? 'a waiting task'} about its place`,
    pick: ({ from }) => from === node,
  });
