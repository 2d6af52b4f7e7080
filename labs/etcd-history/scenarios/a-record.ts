/** Part A: the submission's client meets a rival, lost replies, late requests and a partition. */
import { type ServerScenario, sleep } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  allowOnly,
  CLIENT_OPERATIONS,
  type EtcdContext,
  errorOf,
  otherNodes,
} from '../../kit/etcd.ts';
import { clauses } from '../checks/clauses.ts';
import {
  type InterceptedOperation,
  isWrite,
  OperationDriver,
  type TestCase,
} from '../checks/operation-driver.ts';
import { Recorder } from '../checks/recorder.ts';
import type { Operation } from '../contract.ts';

const put = (key: string): Operation => ({ kind: 'put', key, value: 'b' });
const append = (key: string): Operation => ({ kind: 'append', key, value: 'b' });
const casFrom =
  (from: string) =>
  (key: string): Operation => ({ kind: 'cas', key, from, to: 'b' });

const GET: TestCase = { initialValue: 'a', operationFor: (key) => ({ kind: 'get', key }) };
const APPEND: TestCase = { initialValue: 'a', operationFor: append };
const CAS: TestCase = { initialValue: 'a', operationFor: casFrom('a') };
const WRITES: readonly TestCase[] = [{ initialValue: 'a', operationFor: put }, CAS, APPEND];
/** etcd compares a missing key and an empty one differently. */
const EMPTY_VALUE_CASES: readonly TestCase[] = [
  { operationFor: casFrom('') },
  { operationFor: append },
  { initialValue: '', operationFor: casFrom('') },
];

/** Consecutive write conflicts for one operation, unless the client backs off for too long. */
const CONFLICTS_MAX = 12;
const CONFLICT_WINDOW_MS = 5000;
/** How many connections are refused after a lost reply. */
const REFUSED_CONNECTIONS = 6;
/** The wait for a second call is limited, because a client may queue it behind the first. */
const OVERLAP_MAX_MS = 2000;

const timeoutCodeOf = (ctx: EtcdContext) => pickBySeed(ctx, ['no-answer', 'unavailable'] as const);

async function expectFaultFreeOperations({ node, recorder }: OperationDriver): Promise<void> {
  const key = 'fresh';
  await recorder.rivalWrites(`${key}er`, 'another key');
  await recorder.expectOk(node, { kind: 'get', key });
  await recorder.expectOk(node, { kind: 'cas', key, from: 'a', to: 'b' });
  await recorder.expectOk(node, { kind: 'cas', key, from: '', to: 'a' });
  await recorder.expectOk(node, { kind: 'cas', key, from: '', to: 'b' });
  await recorder.expectOk(node, { kind: 'append', key, value: 'c' });
  await recorder.rivalReads(key);
  await recorder.rivalWrites(key, 'd');
  await recorder.expectOk(node, { kind: 'get', key });
  await recorder.rivalWrites(key, '');
  await recorder.expectOk(node, { kind: 'cas', key, from: '', to: 'e' });
  await recorder.expectOk(node, { kind: 'cas', key, from: 'e', to: 'e' });
  await recorder.expectOk(node, { kind: 'cas', key, from: 'f', to: 'f' });
  await recorder.expectOk(node, { kind: 'cas', key, from: 'e', to: '' });
  await recorder.rivalReads(key);
  await recorder.expectLinearizable(
    'does a key hold the empty text when it is missing, when that was written, or both?',
  );
}

/** Lets a rival write before each request: another value, or the one that the key holds. */
function expectAtomic(
  ctx: EtcdContext,
  driver: OperationDriver,
  rivalWrites: 'another' | 'the same',
) {
  const { node, recorder } = driver;
  const hint = rivalWrites === 'another' ? atomic.hint : 'does a new revision mean a new value?';
  return driver.atEachRequest([...WRITES, ...EMPTY_VALUE_CASES], (begin, testCase) =>
    recorder.expectOkAttempt(
      node,
      `a ${testCase.operationFor('').kind} that a rival overtakes`,
      async () => {
        const round = await begin();
        const { held, operation } = round;
        if (held) {
          const value = rivalWrites === 'another' ? 'r' : (testCase.initialValue ?? '');
          ctx.note(
            `before the ${held.op} of your ${operation.kind} arrives, a rival writes "${value}" to ${operation.key}`,
          );
          await recorder.rivalWrites(operation.key, value);
          held.pass();
        }
        return driver.checkResult(round, hint);
      },
    ),
  );
}

async function injectIdenticalWrite(
  ctx: EtcdContext,
  { recorder }: OperationDriver,
  { held, operation }: InterceptedOperation,
): Promise<void> {
  if (!held) return;
  ctx.note(`a rival does the same ${operation.kind} as you, and is first`);
  await recorder.rivalPerforms(operation, 'a');
}

/** Checks that a client does not take an identical write of a rival for its own. */
async function expectOwnEffect(ctx: EtcdContext, driver: OperationDriver): Promise<void> {
  for (const testCase of [CAS, APPEND]) {
    const round = await driver.begin(testCase);
    await injectIdenticalWrite(ctx, driver, round);
    round.held?.pass();
    await driver.checkResult(round, 'the key holds your new value: who has written it?');
  }
}

async function expectRetriesOnConflict(ctx: EtcdContext, driver: OperationDriver): Promise<void> {
  for (const testCase of [APPEND, CAS]) {
    const description = `a ${testCase.operationFor('').kind} that a rival overtakes up to ${CONFLICTS_MAX} times`;
    await driver.recorder.expectOkAttempt(driver.node, description, async () => {
      let round = await driver.begin(testCase);
      ctx.note(`a rival writes to ${round.operation.key} before each of your writes`);
      const endMs = ctx.nowMs + CONFLICT_WINDOW_MS;
      for (let i = 0; round.held && i < CONFLICTS_MAX && ctx.nowMs < endMs; i++)
        round = await driver.injectConflict(round, testCase === CAS ? 'a' : `r${i}`);
      round.held?.pass();
      return driver.checkResult(round, 'what does your client say when it has lost many races?');
    });
  }
}

/** The ABA problem: the value changes before a write arrives, and changes back before the reply. */
async function expectRetryAfterAba(ctx: EtcdContext, driver: OperationDriver): Promise<void> {
  const { node, recorder } = driver;
  await recorder.expectOkAttempt(node, 'an append that a rival overtakes', async () => {
    // A client may send its first write without a read. Its second is based on the key's value.
    const round = await driver.injectConflict(await driver.begin(APPEND), 'c');
    ctx.note('a rival writes "r" before your write arrives, and "c" again after it');
    await recorder.rivalWrites(round.operation.key, 'r');
    await round.held?.deliver();
    await recorder.rivalWrites(round.operation.key, 'c');
    round.held?.pass();
    return driver.checkResult(round, 'does the same value mean that nobody has written?');
  });
}

const atomic: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'each operation takes effect in one instant, though a rival writes in between',
  points: 15,
  nodes: 3,
  hint: 'what can happen between two of your requests, and what does a missing key compare to?',
  async run(ctx) {
    const driver = new OperationDriver(ctx);
    await expectFaultFreeOperations(driver);
    await expectAtomic(ctx, driver, 'another');
    await expectAtomic(ctx, driver, 'the same');
    await expectOwnEffect(ctx, driver);
    await expectRetriesOnConflict(ctx, driver);
    await expectRetryAfterAba(ctx, driver);
  },
};

function refuseNextConnections(ctx: EtcdContext): void {
  let remaining = REFUSED_CONNECTIONS;
  allowOnly(ctx, CLIENT_OPERATIONS, ({ node }, perform) =>
    remaining-- > 0 ? Promise.reject(errorOf(node, 'unreachable')) : perform(),
  );
  ctx.note(`your next ${REFUSED_CONNECTIONS} requests get no connection`);
}

/** A second call begins and ends while the first waits for a reply that is lost. */
async function expectIndependentCalls(ctx: EtcdContext, driver: OperationDriver): Promise<void> {
  const round = await driver.begin(CAS);
  await round.held?.deliver();
  ctx.note('your cas is carried out, perform is called for another key, and the cas times out');
  const second = driver.recorder.perform(driver.node, append('other'));
  await Promise.race([second, sleep(OVERLAP_MAX_MS)]);
  round.held?.lose(timeoutCodeOf(ctx));
  await Promise.all([round.result, second]);
  await driver.checkResult(round, 'which variables do two open calls of perform share?');
}

const lostReply: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'a write whose reply is lost is neither called failed nor done twice',
  points: 15,
  nodes: 3,
  hint: 'what do you know about a write after each kind of error?',
  async run(ctx) {
    const driver = new OperationDriver(ctx);
    const { recorder } = driver;
    const timeoutCode = timeoutCodeOf(ctx);
    const loseReply = async (
      { operation, held }: InterceptedOperation,
      code: typeof timeoutCode | 'no-space',
      rivalValue = 'r',
    ) => {
      if (!held) return;
      await held.deliver();
      await recorder.rivalReads(operation.key);
      await recorder.rivalWrites(operation.key, rivalValue);
      ctx.note(`your ${operation.kind} is carried out, a rival overwrites it, and you get ${code}`);
      held.lose(code);
    };
    for (const code of [timeoutCode, 'no-space'] as const) {
      for (const testCase of [...WRITES, ...EMPTY_VALUE_CASES]) {
        const round = await driver.begin(testCase);
        await loseReply(round, code);
        await driver.checkResult(round, lostReply.hint);
      }
    }
    for (const testCase of WRITES) {
      const round = await driver.begin(testCase);
      await loseReply(round, timeoutCode, testCase.initialValue);
      await driver.checkResult(round, 'does the old value show that your write has not happened?');
    }
    await expectIndependentCalls(ctx, driver);
    for (const testCase of WRITES) {
      const secondTry = await driver.injectConflict(
        await driver.begin(testCase),
        testCase === CAS ? 'a' : 'c',
      );
      await loseReply(secondTry, timeoutCode);
      await driver.checkResult(secondTry, lostReply.hint);
    }
    for (const testCase of WRITES) {
      const round = await driver.begin(testCase);
      await loseReply(round, timeoutCode);
      refuseNextConnections(ctx);
      await driver.checkResult(
        round,
        'what does the error of a later request say about an earlier one?',
      );
    }
    allowOnly(ctx, CLIENT_OPERATIONS);
    await driver.expectOk(WRITES);
  },
};

/** The held request times out, and arrives when the operation has ended. */
async function deliverAfterTimeout(
  ctx: EtcdContext,
  driver: OperationDriver,
  round: InterceptedOperation,
): Promise<void> {
  const { held, operation } = round;
  const code = timeoutCodeOf(ctx);
  if (held) ctx.note(`the ${held.op} of your ${operation.kind} is held up, and you get ${code}`);
  held?.lose(code);
  await driver.checkResult(round, lateRequest.hint);
  if (!held || !isWrite(held.op)) return;
  if (operation.kind === 'put') await driver.recorder.rivalWrites(operation.key, 'r');
  ctx.note('now it arrives');
  await held.deliver();
  await driver.checkResult(round, lateRequest.hint);
}

/** The first write times out, and arrives just before the client's next write, if there is one. */
async function deliverBeforeRetry(
  ctx: EtcdContext,
  driver: OperationDriver,
  round: InterceptedOperation,
): Promise<void> {
  const code = timeoutCodeOf(ctx);
  ctx.note(`the write of your ${round.operation.kind} is held up, and you get ${code}`);
  const retry = await driver.holdRetry(round, code);
  ctx.note(`now it arrives${retry.held ? `, just before your next ${retry.held.op}` : ''}`);
  await round.held?.deliver();
  retry.held?.pass();
  await driver.checkResult(retry, 'when your second try loses a race, who may have won it?');
}

async function expectUnsentFails(ctx: EtcdContext, driver: OperationDriver): Promise<void> {
  const { node, recorder } = driver;
  const afterConflict = async () => {
    ctx.note('a rival overtakes the first write of your append');
    return driver.injectConflict(await driver.begin(APPEND), 'r');
  };
  for (const begin of [...WRITES.map((testCase) => () => driver.begin(testCase)), afterConflict]) {
    const round = await begin();
    round.held?.lose('unreachable');
    // A retry may succeed, or be indeterminate if it coincides with an election.
    let writes = 0;
    allowOnly(ctx, CLIENT_OPERATIONS, ({ op }, perform) => {
      if (isWrite(op)) writes++;
      return perform();
    });
    const { outcome } = await driver.checkResult(round, lateRequest.hint);
    const evidence = `your ${round.operation.kind} got no connection for a write, with no other in doubt, and was called ${outcome}`;
    ctx.check(!round.held || writes > 0 || outcome === 'fail', clauses.unsentFails, evidence);
  }
  await Promise.all(ctx.cluster.nodes.map((member) => member.crash()));
  ctx.note('all members are down');
  for (const testCase of WRITES) {
    const operation = testCase.operationFor('x');
    const { outcome } = await recorder.perform(node, operation);
    const evidence = `${node.name} took no connection, and the ${operation.kind} was called ${outcome}`;
    ctx.check(outcome === 'fail', clauses.unsentFails, evidence);
  }
}

const lateRequest: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a write that may still arrive is unknown, and one that was never sent has failed',
  points: 15,
  nodes: 3,
  hint: 'where can a request be when you have stopped waiting, and when can it be nowhere?',
  async run(ctx) {
    const driver = new OperationDriver(ctx);
    await driver.atEachRequest([...WRITES, GET], async (begin) =>
      deliverAfterTimeout(ctx, driver, await begin()),
    );
    for (const testCase of WRITES) {
      const round = await driver.begin(testCase);
      await injectIdenticalWrite(ctx, driver, round);
      await deliverAfterTimeout(ctx, driver, round);
    }
    for (const testCase of [CAS, APPEND])
      await deliverBeforeRetry(ctx, driver, await driver.begin(testCase));
    await driver.expectOk(WRITES);
    await expectUnsentFails(ctx, driver);
  },
};

/**
 * Reads at a deposed leader. It would step down about when its successor is elected, so it is
 * paused until the successor has committed a write.
 */
async function readAtDeposedLeader(ctx: EtcdContext): Promise<void> {
  const leader = await ctx.cluster.leader();
  const recorder = new Recorder(ctx, otherNodes(ctx, leader)[0]);
  const key = 'z';
  await recorder.expectOk(leader, { kind: 'put', key, value: 'old' });
  await leader.pause();
  ctx.cluster.links.isolate(leader.name);
  ctx.note(`the leader ${leader.name} is paused and cut off`);
  await recorder.rivalWrites(key, 'new');
  await leader.resume();
  ctx.note(`${leader.name} resumes, and has not heard of its successor`);
  await Promise.all([
    recorder.perform(leader, { kind: 'get', key }),
    recorder.perform(leader, { kind: 'cas', key, from: 'new', to: 'newer' }),
  ]);
  await recorder.expectLinearizable('how does a member find out that it is no longer the leader?');
}

const partition: ServerScenario<'etcd'> = {
  id: 'A4',
  title: 'the history of three clients is linearizable while a member is cut off',
  points: 15,
  nodes: 3,
  hint: 'what does a member that is cut off know about the newest write?',
  async run(ctx) {
    const { nodes, links } = ctx.cluster;
    const leader = await ctx.cluster.leader();
    const isolated = pickBySeed(ctx, [leader, otherNodes(ctx, leader)[0]]);
    const majority = otherNodes(ctx, isolated);
    const recorder = new Recorder(ctx, majority[0]);
    const key = 'x';
    let count = 0;
    const nextAppend = (): Operation => ({ kind: 'append', key, value: `${++count},` });
    const runWorkload = (members: typeof nodes) =>
      Promise.all(
        members.map(async (node) => {
          for (let round = 0; round < 3; round++) {
            await recorder.expectOk(node, nextAppend());
            await recorder.expectOk(node, { kind: 'get', key });
          }
        }),
      );
    await runWorkload(nodes);
    await recorder.expectOk(isolated, { kind: 'put', key: 'y', value: 'old' });
    links.isolate(isolated.name);
    ctx.note(`${isolated.name} is cut off from the other members`);
    await Promise.all([
      recorder.perform(isolated, { kind: 'put', key, value: 'alone,' }),
      runWorkload(majority),
    ]);
    await recorder.rivalWrites('y', 'new');
    await Promise.all([
      recorder.perform(isolated, { kind: 'get', key }),
      recorder.perform(isolated, { kind: 'cas', key: 'y', from: 'new', to: 'newer' }),
    ]);
    await recorder.expectLinearizable(partition.hint);
    links.heal();
    ctx.note('the links are whole again');
    await runWorkload(nodes);
    await recorder.rivalReads(key);
    await recorder.expectLinearizable(partition.hint);
    await readAtDeposedLeader(ctx);
  },
};

export default [atomic, lostReply, lateRequest, partition];
