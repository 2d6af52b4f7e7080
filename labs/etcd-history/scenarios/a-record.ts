/** Part A: the submission's client meets a rival, lost replies, late requests and a partition. */
import type { ServerScenario } from 'faultlab';
import { type EtcdDrill, holdRequest, otherNodes, pickBySeed } from '../../kit/etcd.ts';
import { Recorder } from '../checks/recorder.ts';
import type { Operation } from '../contract.ts';

/** Each write has a key of its own, which holds `a` beforehand. */
const WRITES: readonly Operation[] = [
  { kind: 'put', key: 'x', value: 'b' },
  { kind: 'cas', key: 'y', from: 'a', to: 'b' },
  { kind: 'append', key: 'z', value: 'b' },
];

function setUp(drill: EtcdDrill) {
  const node = pickBySeed(drill, drill.cluster.nodes);
  const recorder = new Recorder(drill, otherNodes(drill, node)[0]);
  /** Begins an operation, and holds back its first request that writes. */
  const holdWrite = async (operation: Operation) => {
    await recorder.expectOk(node, { kind: 'put', key: operation.key, value: 'a' });
    return holdRequest(
      drill,
      (op) => op === 'put' || op === 'txn',
      () => recorder.perform(node, operation),
    );
  };
  return {
    node,
    witness: recorder,
    holdWrite,
    code: pickBySeed(drill, ['no-answer', 'unavailable'] as const),
  };
}

const atomic: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'each operation takes effect in one instant, though a rival writes in between',
  points: 15,
  nodes: 3,
  lookAt: 'what can happen between two of your requests, and what does a missing key compare to?',
  async run(drill) {
    const { node, witness, holdWrite } = setUp(drill);
    const key = 'fresh';
    await witness.expectOk(node, { kind: 'get', key });
    await witness.expectOk(node, { kind: 'cas', key, from: '', to: 'a' });
    await witness.expectOk(node, { kind: 'cas', key, from: '', to: 'b' });
    await witness.expectOk(node, { kind: 'append', key, value: 'c' });
    await witness.rivalReads(key);
    await witness.rivalWrites(key, 'd');
    await witness.expectOk(node, { kind: 'get', key });
    await witness.rivalWrites(key, '');
    await witness.expectOk(node, { kind: 'cas', key, from: '', to: 'e' });
    await witness.expectLinearizable(
      'does a key hold the empty text when it is missing, when that was written, or both?',
    );

    const race = (operation: Operation, value: string, lookAt: string) =>
      witness.expectOk(node, operation, async () => {
        const { held, result } = await holdWrite(operation);
        drill.note(
          `before your ${operation.kind} arrives, a rival writes "${value}" to ${operation.key}`,
        );
        await witness.rivalWrites(operation.key, value);
        held?.pass();
        await result;
        await witness.rivalReads(operation.key);
        await witness.expectLinearizable(lookAt);
        return result;
      });
    for (const operation of WRITES) await race(operation, 'r', atomic.lookAt);
    await race(
      { kind: 'cas', key: 'w', from: 'a', to: 'b' },
      'a',
      'does a new revision mean a new value?',
    );
  },
};

const lostReply: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'a write whose reply is lost is neither called failed nor done twice',
  points: 15,
  nodes: 3,
  lookAt: 'what do you know about a write after each kind of error?',
  async run(drill) {
    const { witness, holdWrite, code } = setUp(drill);
    for (const operation of WRITES) {
      const { held, result } = await holdWrite(operation);
      await held?.deliver();
      await witness.rivalReads(operation.key);
      await witness.rivalWrites(operation.key, 'r');
      drill.note(
        `your ${operation.kind} is carried out, a rival overwrites it, and you get ${code}`,
      );
      held?.lose(code);
      await result;
      await witness.rivalReads(operation.key);
      await witness.expectLinearizable(lostReply.lookAt);
    }
  },
};

const lateRequest: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a write that may still arrive is unknown, and one that was never sent has failed',
  points: 15,
  nodes: 3,
  lookAt: 'where can a request be when you have stopped waiting, and when can it be nowhere?',
  async run(drill) {
    const { node, witness, holdWrite, code } = setUp(drill);
    for (const operation of WRITES) {
      const { held, result } = await holdWrite(operation);
      drill.note(`your ${operation.kind} is held up, and you get ${code}`);
      held?.lose(code);
      await result;
      await witness.rivalReads(operation.key);
      drill.note('now it arrives');
      await held?.deliver();
      await witness.rivalReads(operation.key);
      await witness.expectLinearizable(lateRequest.lookAt);
    }
    await Promise.all(drill.cluster.nodes.map((member) => member.crash()));
    drill.note('all members are down');
    for (const operation of WRITES) {
      const { outcome } = await witness.perform(node, operation);
      drill.expect(outcome === 'fail', {
        ruleId: 'unsent-fails',
        rule: 'A write that was never sent is called failed (handout, The contract)',
        evidence: `${node.name} took no connection, and the ${operation.kind} was called ${outcome}`,
        lookAt: 'what could a checker prove from a history in which everything is unknown?',
      });
    }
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
    const append = (): Operation => ({ kind: 'append', key, value: `${++count},` });
    const work = (members: typeof nodes) =>
      Promise.all(
        members.map(async (node) => {
          for (let round = 0; round < 3; round++) {
            await recorder.expectOk(node, append());
            await recorder.expectOk(node, { kind: 'get', key });
          }
        }),
      );
    await work(nodes);
    links.isolate(alone.name);
    drill.note(`${alone.name} is cut off from the other members`);
    await Promise.all([
      recorder.perform(alone, { kind: 'put', key, value: 'alone,' }),
      work(majority),
    ]);
    await recorder.perform(alone, { kind: 'get', key });
    await recorder.expectLinearizable(partition.lookAt);
    links.heal();
    drill.note('the links are whole again');
    await work(nodes);
    await recorder.rivalReads(key);
    await recorder.expectLinearizable(partition.lookAt);
  },
};

export default [atomic, lostReply, lateRequest, partition];
