/**
 * Part B: the submission chooses operations and faults; the bench records the history, and the
 * checker decides whether it is linearizable.
 */
import type { ServerScenario } from 'faultlab';
import { allowOnly, type EtcdDrill, pickBySeed } from '../../kit/etcd.ts';
import { BenchClient, type Flaw } from '../checks/bench-client.ts';
import { History } from '../checks/history.ts';
import { type Harness, OPERATIONS_MAX, type RegisterOperation } from '../contract.ts';

function isOperation(operation: RegisterOperation | undefined): boolean {
  if (typeof operation?.key !== 'string' || operation.key === '') return false;
  if (operation.kind === 'cas')
    return typeof operation.from === 'string' && typeof operation.to === 'string';
  return operation.kind === 'put' ? typeof operation.value === 'string' : operation.kind === 'get';
}

function createBench(drill: EtcdDrill, history: History, clients: readonly BenchClient[]): Harness {
  const { cluster } = drill;
  const clientAt = (name: string) =>
    clients[cluster.nodes.indexOf(drill.node(name))] as BenchClient;
  return {
    async ask(node, operation) {
      const client = clientAt(node);
      if (!isOperation(operation))
        throw new Error(
          `${JSON.stringify(operation)} is no get, put or cas of texts: see RegisterOperation`,
        );
      if (history.operations.length >= OPERATIONS_MAX)
        throw new Error(`a hunt may ask for ${OPERATIONS_MAX} operations, and this is one more`);
      return history.record(node, operation, () => client.perform(operation));
    },
    async isolate(node) {
      cluster.links.isolate(drill.node(node).name);
      drill.note(`you cut ${node} off`);
    },
    async heal() {
      cluster.links.heal();
      await cluster.leader();
    },
    async loseReply(node) {
      clientAt(node).losesNextReply = true;
      drill.note(`you lose the next reply of ${node}`);
    },
    isConvicted: async () => history.check().verdict === 'violated',
  };
}

function exposes(
  flaw: Flaw,
  description: { id: string; title: string; lookAt: string },
): ServerScenario<'etcd'> {
  return {
    ...description,
    points: 10,
    nodes: 3,
    async run(drill) {
      const { nodes } = drill.cluster;
      // Every second scenario counts from the end, so that two seeds reach all three nodes.
      const isEven = Number(description.id.slice(1)) % 2 === 0;
      const flawedNode = pickBySeed(drill, isEven ? nodes.toReversed() : nodes);
      const history = new History();
      const bench = createBench(
        drill,
        history,
        nodes.map((node) => new BenchClient(node, node === flawedNode ? flaw : undefined)),
      );
      // A write that bypasses the bench would make a correct client look flawed.
      allowOnly(drill, [...Object.keys(bench), 'status']);
      await drill.call('hunt', [drill.createHandle('bench', { ...bench })]);
      const { verdict, summary, grounds } = history.check();
      const flawedOperations = history.operations.filter(({ client }) =>
        client.startsWith(flawedNode.name),
      );
      drill.expect(verdict === 'violated', {
        ruleId: 'not-convicted',
        rule: 'The goal: leave a history that is not linearizable (handout, The contract)',
        evidence: `the checker finds no contradiction in ${history.operations.length} operations; the flawed client, at ${flawedNode.name}, performed ${flawedOperations.length} of them`,
        lookAt: description.lookAt,
      });
      drill.reportMetric(grounds.type === 'contradiction' ? grounds.sentence : summary);
    },
  };
}

export default [
  exposes('reads-locally', {
    id: 'B1',
    title: 'a client that falls back on its own member’s copy is convicted',
    lookAt: 'which write must be over, and unknown to that member, when the read begins?',
  }),
  exposes('calls-it-failed', {
    id: 'B2',
    title: 'a client that calls a timeout a failure is convicted',
    lookAt: 'who has seen that the failed write happened?',
  }),
  exposes('sends-it-again', {
    id: 'B3',
    title: 'a client that repeats an operation after a timeout is convicted',
    lookAt: 'which operation answers differently the second time?',
  }),
  exposes('checks-then-writes', {
    id: 'B4',
    title: 'a client whose cas is a read and then a write is convicted',
    lookAt: 'which two operations cannot both succeed, and were they open at the same time?',
  }),
];
