/** Part A: the submission's client meets a rival, lost replies, late requests and a partition. */
import type { ServerScenario } from 'faultlab';
import {
  allowOnly,
  CLIENT_OPERATIONS,
  type EtcdDrill,
  errorOf,
  otherNodes,
  pickBySeed,
} from '../../kit/etcd.ts';
import { Recorder } from '../checks/recorder.ts';
import { type Case, isWrite, type Round, Rounds } from '../checks/rounds.ts';
import type { Operation } from '../contract.ts';

const put = (key: string): Operation => ({ kind: 'put', key, value: 'b' });
const append = (key: string): Operation => ({ kind: 'append', key, value: 'b' });
const casFrom =
  (from: string) =>
  (key: string): Operation => ({ kind: 'cas', key, from, to: 'b' });

const GET: Case = { before: 'a', on: (key) => ({ kind: 'get', key }) };
const APPEND: Case = { before: 'a', on: append };
const CAS: Case = { before: 'a', on: casFrom('a') };
const WRITES: readonly Case[] = [{ before: 'a', on: put }, CAS, APPEND];
/** etcd compares a missing key and an empty one differently. */
const ON_EMPTY_TEXT: readonly Case[] = [
  { on: casFrom('') },
  { on: append },
  { before: '', on: casFrom('') },
];

/** A rival overtakes one operation this often in a row, unless the client pauses for too long. */
const OVERTAKES_MAX = 12;
const OVERTAKES_WITHIN_MS = 5000;
/** How many requests find no member after a reply was lost. */
const UNREACHABLE_REQUESTS = 6;

const timeoutCodeOf = (drill: EtcdDrill) =>
  pickBySeed(drill, ['no-answer', 'unavailable'] as const);

async function expectFaultFreeOperations({ node, recorder }: Rounds): Promise<void> {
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
function expectAtomic(drill: EtcdDrill, rounds: Rounds, rivalWrites: 'another' | 'the same') {
  const { node, recorder } = rounds;
  const lookAt =
    rivalWrites === 'another' ? atomic.lookAt : 'does a new revision mean a new value?';
  return rounds.atEachRequest([...WRITES, ...ON_EMPTY_TEXT], (begin, { before = '', on }) =>
    recorder.expectOkAttempt(node, `a ${on('').kind} that a rival overtakes`, async () => {
      const round = await begin();
      const { held, operation } = round;
      if (held) {
        const value = rivalWrites === 'another' ? 'r' : before;
        drill.note(
          `before the ${held.op} of your ${operation.kind} arrives, a rival writes "${value}" to ${operation.key}`,
        );
        await recorder.rivalWrites(operation.key, value);
        held.pass();
      }
      return rounds.checkResult(round, lookAt);
    }),
  );
}

async function expectRetriesOnConflict(drill: EtcdDrill, rounds: Rounds): Promise<void> {
  for (const each of [APPEND, CAS]) {
    const what = `a ${each.on('').kind} that a rival overtakes up to ${OVERTAKES_MAX} times`;
    await rounds.recorder.expectOkAttempt(rounds.node, what, async () => {
      let round = await rounds.begin(each);
      drill.note(`a rival writes to ${round.operation.key} before each of your writes`);
      const endMs = drill.nowMs + OVERTAKES_WITHIN_MS;
      for (let i = 0; round.held && i < OVERTAKES_MAX && drill.nowMs < endMs; i++)
        round = await rounds.overtake(round, each === CAS ? 'a' : `r${i}`);
      round.held?.pass();
      return rounds.checkResult(round, 'what does your client say when it has lost many races?');
    });
  }
}

const atomic: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'each operation takes effect in one instant, though a rival writes in between',
  points: 15,
  nodes: 3,
  lookAt: 'what can happen between two of your requests, and what does a missing key compare to?',
  async run(drill) {
    const rounds = new Rounds(drill);
    await expectFaultFreeOperations(rounds);
    await expectAtomic(drill, rounds, 'another');
    await expectAtomic(drill, rounds, 'the same');
    await expectRetriesOnConflict(drill, rounds);
  },
};

function refuseNextConnections(drill: EtcdDrill): void {
  let left = UNREACHABLE_REQUESTS;
  allowOnly(drill, CLIENT_OPERATIONS, ({ node }, perform) =>
    left-- > 0 ? Promise.reject(errorOf(node, 'unreachable')) : perform(),
  );
  drill.note(`your next ${UNREACHABLE_REQUESTS} requests get no connection`);
}

const lostReply: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'a write whose reply is lost is neither called failed nor done twice',
  points: 15,
  nodes: 3,
  lookAt: 'what do you know about a write after each kind of error?',
  async run(drill) {
    const rounds = new Rounds(drill);
    const { recorder } = rounds;
    const timeoutCode = timeoutCodeOf(drill);
    const loseReply = async ({ operation, held }: Round, code: typeof timeoutCode | 'no-space') => {
      if (!held) return;
      await held.deliver();
      await recorder.rivalReads(operation.key);
      await recorder.rivalWrites(operation.key, 'r');
      drill.note(
        `your ${operation.kind} is carried out, a rival overwrites it, and you get ${code}`,
      );
      held.lose(code);
    };
    for (const code of [timeoutCode, 'no-space'] as const) {
      for (const each of [...WRITES, ...ON_EMPTY_TEXT]) {
        const round = await rounds.begin(each);
        await loseReply(round, code);
        await rounds.checkResult(round, lostReply.lookAt);
      }
    }
    for (const each of WRITES) {
      const secondTry = await rounds.overtake(await rounds.begin(each), each === CAS ? 'a' : 'c');
      await loseReply(secondTry, timeoutCode);
      await rounds.checkResult(secondTry, lostReply.lookAt);
    }
    for (const each of WRITES) {
      const round = await rounds.begin(each);
      await loseReply(round, timeoutCode);
      refuseNextConnections(drill);
      await rounds.checkResult(
        round,
        'what does the error of a later request say about an earlier one?',
      );
    }
    allowOnly(drill, CLIENT_OPERATIONS);
    await rounds.expectOk(WRITES);
  },
};

const UNSENT_FAILS = {
  ruleId: 'unsent-fails',
  rule: 'A write that was never sent is called failed (handout, The contract)',
  lookAt: 'what could a checker prove from a history in which everything is unknown?',
};

/** The held request times out, and arrives when the operation has ended. */
async function arriveLate(drill: EtcdDrill, rounds: Rounds, round: Round): Promise<void> {
  const { held, operation } = round;
  const code = timeoutCodeOf(drill);
  if (held) drill.note(`the ${held.op} of your ${operation.kind} is held up, and you get ${code}`);
  held?.lose(code);
  await rounds.checkResult(round, lateRequest.lookAt);
  if (!held || !isWrite(held.op)) return;
  if (operation.kind === 'put') await rounds.recorder.rivalWrites(operation.key, 'r');
  drill.note('now it arrives');
  await held.deliver();
  await rounds.checkResult(round, lateRequest.lookAt);
}

async function expectUnsentFails(drill: EtcdDrill, rounds: Rounds): Promise<void> {
  const { node, recorder } = rounds;
  for (const each of WRITES) {
    const round = await rounds.begin(each);
    round.held?.lose('unreachable');
    // A second try may succeed, but is unknown if it falls into an election.
    let writes = 0;
    allowOnly(drill, CLIENT_OPERATIONS, ({ op }, perform) => {
      if (isWrite(op)) writes++;
      return perform();
    });
    const { outcome } = await rounds.checkResult(round, lateRequest.lookAt);
    drill.expect(!round.held || writes > 0 || outcome === 'fail', {
      ...UNSENT_FAILS,
      evidence: `the only write of your ${round.operation.kind} got no connection, and was called ${outcome}`,
    });
  }
  await Promise.all(drill.cluster.nodes.map((member) => member.crash()));
  drill.note('all members are down');
  for (const { on } of WRITES) {
    const operation = on('x');
    const { outcome } = await recorder.perform(node, operation);
    drill.expect(outcome === 'fail', {
      ...UNSENT_FAILS,
      evidence: `${node.name} took no connection, and the ${operation.kind} was called ${outcome}`,
    });
  }
}

const lateRequest: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a write that may still arrive is unknown, and one that was never sent has failed',
  points: 15,
  nodes: 3,
  lookAt: 'where can a request be when you have stopped waiting, and when can it be nowhere?',
  async run(drill) {
    const rounds = new Rounds(drill);
    await rounds.atEachRequest([...WRITES, GET], async (begin) =>
      arriveLate(drill, rounds, await begin()),
    );
    for (const each of WRITES) {
      const round = await rounds.begin(each);
      if (round.held) {
        drill.note(`a rival does the same ${round.operation.kind} as you, and is first`);
        await rounds.recorder.rivalPerforms(round.operation, 'a');
      }
      await arriveLate(drill, rounds, round);
    }
    await rounds.expectOk(WRITES);
    await expectUnsentFails(drill, rounds);
  },
};

const partition: ServerScenario<'etcd'> = {
  id: 'A4',
  title: 'the history of three clients is linearizable while a member is cut off',
  points: 15,
  nodes: 3,
  lookAt: 'what does a member that is cut off know about the newest write?',
  async run(drill) {
    const { nodes, links } = drill.cluster;
    const leader = await drill.cluster.leader();
    const alone = pickBySeed(drill, [leader, otherNodes(drill, leader)[0]]);
    const majority = otherNodes(drill, alone);
    const recorder = new Recorder(drill, majority[0]);
    const key = 'x';
    let count = 0;
    const nextAppend = (): Operation => ({ kind: 'append', key, value: `${++count},` });
    const work = (members: typeof nodes) =>
      Promise.all(
        members.map(async (node) => {
          for (let round = 0; round < 3; round++) {
            await recorder.expectOk(node, nextAppend());
            await recorder.expectOk(node, { kind: 'get', key });
          }
        }),
      );
    await work(nodes);
    await recorder.expectOk(alone, { kind: 'put', key: 'y', value: 'old' });
    links.isolate(alone.name);
    drill.note(`${alone.name} is cut off from the other members`);
    await Promise.all([
      recorder.perform(alone, { kind: 'put', key, value: 'alone,' }),
      work(majority),
    ]);
    await recorder.rivalWrites('y', 'new');
    await Promise.all([
      recorder.perform(alone, { kind: 'get', key }),
      recorder.perform(alone, { kind: 'cas', key: 'y', from: 'new', to: 'newer' }),
    ]);
    await recorder.expectLinearizable(partition.lookAt);
    links.heal();
    drill.note('the links are whole again');
    await work(nodes);
    await recorder.rivalReads(key);
    await recorder.expectLinearizable(partition.lookAt);
  },
};

export default [atomic, lostReply, lateRequest, partition];
