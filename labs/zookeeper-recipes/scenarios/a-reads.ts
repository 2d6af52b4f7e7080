/** Part A: a server that is cut off goes on answering reads. No fault here ends on a timer. */
import { casRegister, type ServerScenario, verifyHistory } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  Client,
  connectionLoss,
  type Fault,
  injectLag,
  isolate,
  LEADER_OPS,
  leaderBySeed,
  restartAndElect,
  type Session,
  setUp,
  sweepFaultPoints,
  WRITE_OPS,
} from '../checks/client.ts';
import { formatHistory, recordHistory } from '../checks/history.ts';
import { REGISTER, SCRATCH } from '../contract.ts';

const CONFLICTS_IN_A_ROW = 12;

/** Fails these requests at once. In a partition they would time out. */
const failRequests =
  (ops: readonly string[]): Fault =>
  (op, perform) =>
    ops.includes(op) ? connectionLoss(op) : perform();

const experiment: ServerScenario<'zookeeper'> = {
  id: 'A1',
  title: 'your experiment records a history that is not linearizable',
  points: 15,
  nodes: 3,
  cluster: leaderBySeed,
  hint: 'which server can miss a write that has succeeded, and what does it answer afterwards?',
  async run(ctx) {
    await setUp(ctx);
    const recorder = recordHistory(ctx);
    const { links } = ctx.cluster;
    const network = ctx.createHandle('network', {
      isolate: (name: string) => links.isolate(ctx.node(name).name),
      heal: () => links.heal(),
    });
    await ctx.call('experiment', [network]);
    const history = recorder.operationsByInvocation;
    // A history without a success is linearizable, though the checker calls it undecided.
    const verdict = history.some(({ outcome }) => outcome === 'ok')
      ? verifyHistory(history, { model: casRegister('0') }).verdict
      : 'ok';
    await ctx.assume('a verdict of the checker', async () => verdict !== 'undecided', {
      withinMs: 0,
    });
    const evidence =
      history.length > 0
        ? `one copy of the register could have answered all this: ${formatHistory(history)}`
        : `experiment has neither got nor set ${REGISTER}`;
    ctx.check(verdict === 'violated', clauses.showsAnomaly, evidence);
    ctx.reportMetric(`not linearizable: ${formatHistory(history)}`);
  },
};

const counter: ServerScenario<'zookeeper'> = {
  id: 'A2',
  title: 'a counter loses no increment, although its reads are stale',
  points: 15,
  nodes: 3,
  cluster: leaderBySeed,
  hint: 'what can happen between your get and your set, and how can the leader notice it?',
  async run(ctx) {
    const { admin, follower } = await setUp(ctx);
    let expected = 100 * ctx.seed;
    const path = await admin.create('/counter', String(expected));
    const alice = await Client.connect(ctx, 'alice', follower);
    const readCounter = async () => {
      await admin.set('/', '');
      return Number((await admin.get(path)).data);
    };
    const concurrentValues: number[] = [];
    const incrementConcurrently = async () => {
      const number = (await readCounter()) + 1;
      await admin.set(path, String(number));
      concurrentValues.push(number);
      expected++;
      ctx.note(`another client increments ${path} to ${number}`);
    };
    let lastResult = expected;
    const increment = async () => {
      const result = (await alice.call<number>('increment', path)) as number;
      expected++;
      do lastResult++;
      while (concurrentValues.includes(lastResult));
      const stored = await readCounter();
      const evidence =
        stored === expected
          ? `increment wrote ${lastResult}, and gave ${JSON.stringify(result)}`
          : `${path} should be ${expected} after all increments, and is ${stored}`;
      ctx.check(stored === expected && result === lastResult, clauses.countsOnce, evidence);
    };
    const incrementWithConflicts = (count: number) => {
      let conflicts = 0;
      alice.fault = async (op, perform) => {
        if (op === 'set' && conflicts++ < count) await incrementConcurrently();
        return perform();
      };
      return increment();
    };
    // This conflict is over version 0, which is falsy.
    await incrementWithConflicts(1);
    injectLag(ctx, follower, alice);
    await incrementConcurrently();
    await increment();
    const injectConflict: Fault = async (_, perform) => {
      await incrementConcurrently();
      // Without this, chance would decide whether the next read sees the rival's write.
      await alice.session.sync(path);
      return perform();
    };
    await sweepFaultPoints((withFault) => withFault(alice, injectConflict, increment));
    await incrementWithConflicts(CONFLICTS_IN_A_ROW);
  },
};

const linearizableRead: ServerScenario<'zookeeper'> = {
  id: 'A3',
  title: 'read is never stale: not on a follower, and not on a deposed leader',
  points: 20,
  nodes: 3,
  cluster: leaderBySeed,
  hint: 'which of your requests could not have succeeded without a majority of the servers?',
  async run(ctx) {
    const { leader, admin, follower, followers } = await setUp(ctx);
    const path = await admin.create('/config');
    const alice = await Client.connect(ctx, 'alice', follower);
    const bob = await Client.connect(ctx, 'bob', leader);
    ctx.note(`alice has a session on ${follower.name}, and bob on ${leader.name}`);
    let updates = 0;
    let latest = '';
    const update = async (writer: Session, data = `v${ctx.seed}.${++updates}`) => {
      await writer.set(path, data);
      latest = data;
      ctx.note(`another client has set ${path} to "${data}"`);
    };
    const expectLatest = async (reader: Client, { where = '', mayFail = false }) => {
      const result = await reader.call('read', path);
      const evidence = `${path} had been set to "${latest}"; then read on ${where} gave ${JSON.stringify(result)}`;
      if (result !== undefined) ctx.check(result === latest, clauses.neverStale, evidence);
      else ctx.check(mayFail, clauses.readAnswers, evidence);
    };
    const updateAndRead = (
      writer: Session,
      reader: Client,
      options: { where: string; mayFail?: boolean; data?: string },
    ) => update(writer, options.data).then(() => expectLatest(reader, options));
    await updateAndRead(admin, bob, { where: 'the leader' });
    await updateAndRead(admin, bob, { where: 'the leader', data: '' });
    const loseRequest: Fault = (op) => {
      ctx.note(`the request of bob's ${op} is lost`);
      return connectionLoss(op);
    };
    await sweepFaultPoints((withFault) =>
      withFault(bob, loseRequest, () =>
        updateAndRead(admin, bob, { where: 'the leader', mayFail: true }),
      ),
    );
    const setScratch: Fault = async (op, perform) => {
      ctx.note(`another client sets ${SCRATCH}, before bob's ${op} arrives`);
      await admin.set(SCRATCH, '');
      return perform();
    };
    await sweepFaultPoints((withFault) =>
      withFault(bob, setScratch, () => updateAndRead(admin, bob, { where: 'the leader' })),
    );
    // A read that writes its data back must not undo a concurrent set.
    await sweepFaultPoints(async (withFault) => {
      await withFault(
        bob,
        (_, perform) => update(admin).then(perform),
        () => bob.call('read', path),
      );
      await expectLatest(bob, { where: 'the leader' });
    });
    // The second round catches a reader that synchronises only on its first call.
    for (let round = 0; round < 2; round++) {
      injectLag(ctx, follower, alice);
      await updateAndRead(admin, alice, { where: 'a follower that lags' });
    }
    isolate(ctx, follower);
    alice.fault = failRequests(LEADER_OPS);
    await updateAndRead(admin, alice, { where: 'a follower that is cut off', mayFail: true });

    ctx.cluster.links.heal();
    // The follower must catch up first. In ZooKeeper 3.8.0, its ACK of a missing write can overtake
    // that of NEWLEADER, and the new leader then never gets its quorum.
    await alice.session.sync(path);
    isolate(ctx, leader);
    const successor = await restartAndElect(ctx, followers);
    await ctx.assume(
      `${leader.name} to go on leading`,
      async () => (await leader.role()) === 'leader',
    );
    ctx.note(`the others restart and elect ${successor.name}; ${leader.name} has not noticed`);
    bob.fault = failRequests(WRITE_OPS);
    await updateAndRead(await successor.connect(), bob, {
      where: 'the deposed leader',
      mayFail: true,
    });
  },
};

export default [experiment, counter, linearizableRead];
