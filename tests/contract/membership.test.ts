import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replay } from '../../grader/grading/replay.ts';
import { asSimulated } from '../../grader/lab/lab.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { cutBetween } from '../../labs/kit/faults.ts';
import { groupOf } from '../../labs/membership/checks/group.ts';
import type { MembershipCluster } from '../../labs/membership/checks/types.ts';
import membership from '../../labs/membership/lab.ts';
import { contract } from './contract.ts';

await contract('membership', { isSampled: true });

const lab = asSimulated(membership);

/**
 * `n1` is cut off while `n3` restarts and crashes again. `n2` is paused during that crash, and then
 * gossips the stale incarnation to `n1`.
 */
function gossipStaleIncarnation(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  const { n1, n2, n3, n4, n5 } = cluster.ids;
  cluster.run(2000);
  group.crashAndExpectDetected(n3);
  group.partition([n1], [n2, n3, n4, n5]);
  cluster.restart(n3);
  cluster.runUntil(() => group.views.stateOf(n2, n3) === 'alive', 12_000);
  group.pause(n2);
  cluster.cut([n1, n3, n4, n5], n2);
  cluster.run(15_000);
  group.expectAgreement();
  cluster.crash(n3);
  group.expectAgreement();
  cluster.run(15_000);
  group.heal();
  cluster.cut([n1, n3, n4, n5], n2);
  group.expectStableAgreement();
  cluster.run(25_000);
  cluster.heal();
  cutBetween(cluster, [n4, n5], [n2]);
  cluster.after(2000, () => cluster.heal());
  group.resume(n2);
  group.expectStableAgreement();
}

test('the reference takes no old news of an incarnation that it has missed', {
  tags: ['long'],
}, async () => {
  const session = await openSession(lab, solutionFolder('membership'));
  const scenario = {
    id: 'X1',
    title: '',
    points: 0,
    hint: '',
    nodes: 5,
    run: gossipStaleIncarnation,
  };
  const verdicts = [];
  for (let seed = 1; seed <= 10; seed++)
    verdicts.push((await session.run(scenario, seed)).result.verdict);
  session.close();
  expect(verdicts).toEqual(Array(10).fill('passed'));
});

test('a newcomer that joins through a restarting member learns of the whole group', {
  tags: ['long'],
}, async () => {
  const submission = solutionFolder('membership');
  const { result } = await replay({ lab: 'membership', submission, scenario: 'H3', seed: 98 });
  expect(result.verdict).toBe('passed');
});

test.each([
  { scenario: 'B13', seed: 2, ruleId: 'cut-unnoticed' },
  { scenario: 'C2', seed: 4, ruleId: 'leave-lost' },
  { scenario: 'C5', seed: 2, ruleId: 'cut-unnoticed' },
])('$scenario fails a member that does not notice that its only peer is gone', async (run) => {
  const { scenario, seed, ruleId } = run;
  const submission = join(labFolder('membership'), 'skeleton');
  const { result } = await replay({ lab: 'membership', submission, scenario, seed });
  expect(result.finding?.ruleId).toBe(ruleId);
});
