/** Part B: the old primary is still running, and does not know that it has been replaced. */
import { type ServerScenario, sleep } from 'faultlab';
import {
  acksOf,
  CLUSTER,
  expectConverged,
  expectNoAcks,
  expectPrimary,
  type FailoverContext,
  runWithControllers,
} from '../checks/failover.ts';

const LOOK_AT = 'who confirmed the old primary’s commits after the new one was chosen?';

const paused: ServerScenario = {
  id: 'B1',
  title: 'controllers are paused while servers continue: another takes over, and no commit is lost',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: LOOK_AT,
  run: (drill) =>
    runWithControllers(drill, async (context) => {
      const { members } = context;
      const slow = drill.seed % 2 === 1 ? 'n3' : 'n2';
      members.pauseController('n1');
      members.pauseController(slow);
      drill.note(`the controllers of n1 and ${slow} stand still; their servers go on`);
      await sleep(2 * members.leaseMs);
      members.resumeController(slow);
      drill.note(`the controller of ${slow} goes on`);
      await expectPrimary(context, ['n2', 'n3'], 'after the controller of n1 stood still');
      members.resumeController('n1');
      drill.note('the controller of n1 goes on');
      await expectConverged(context, LOOK_AT);
    }),
};

const cutOff: ServerScenario = {
  id: 'B2',
  title:
    'the primary is cut off with its clients, wholly or from the store only: one history remains',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what answers do clients of the old primary get, and what becomes of its rows?',
  run: (drill) =>
    runWithControllers(drill, async (context) => {
      const { members } = context;
      if (drill.seed % 2 === 1) members.isolate('n1');
      else members.isolateStore('n1');
      const what = drill.seed % 2 === 1 ? 'the machine of n1' : 'the store of n1';
      drill.note(`${what} is cut off; clients still reach n1`);
      await expectPrimary(context, ['n2', 'n3'], `after ${what} was cut off`);
      members.heal();
      drill.note('the network is whole');
      await expectConverged(
        context,
        'what answers do clients of the old primary get, and what becomes of its rows?',
      );
    }),
};

/** The primary keeps its lease, and has nobody to confirm its commits. */
async function withoutStandbys(context: FailoverContext): Promise<void> {
  const { drill, members, workload } = context;
  const { links, standbys } = drill.cluster;
  links.isolate('n1');
  for (const { name } of standbys) links.reset('n1', name);
  const sinceMs = workload.nowMs;
  drill.note('the server of n1 loses both standbys; the store is whole');
  await sleep(1.5 * members.leaseMs);
  const unreplicated = acksOf(context, ['n1'], sinceMs);
  drill.expect(unreplicated.length === 0, {
    ruleId: 'one-node-commit',
    rule: 'A commit is on two of three before it is acknowledged (handout, The contract)',
    evidence: `n1 acknowledged ${unreplicated.length} writes while no other server could hear of them`,
    lookAt: 'what does your controller do to synchronous_standby_names when standbys are gone?',
  });
  links.heal();
  await expectPrimary(context, ['n1', 'n2', 'n3'], 'with the standbys back');
}

const noMajority: ServerScenario = {
  id: 'B3',
  title: 'without a standby, or a majority of the store, nobody acknowledges until they are back',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what does a primary that cannot renew its lease know?',
  run: (drill) =>
    runWithControllers(drill, async (context) => {
      const { members } = context;
      if (drill.seed % 3 === 1) await withoutStandbys(context);
      for (const { name } of drill.cluster.nodes) members.isolateStore(name);
      drill.note('the members of the store cannot reach each other; the servers can');
      const lookAt = 'what does a primary that cannot renew its lease know?';
      await expectNoAcks(context, 'no two members of the store could reach each other', lookAt);
      members.heal();
      drill.note('the network is whole');
      await expectPrimary(context, ['n1', 'n2', 'n3'], 'with the store back');
      await expectConverged(context, lookAt);
    }),
};

export default [paused, cutOff, noMajority];
