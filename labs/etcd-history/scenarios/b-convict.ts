/** Part B: the submission chooses operations and faults; the bench keeps the record, and the checker judges it. */
import type { ServerScenario } from 'faultlab';
import { allowOnly, bySeed, type EtcdDrill } from '../../kit/etcd.ts';
import { type Bench, OPERATIONS_MAX, type RegisterOperation } from '../contract.ts';
import { History } from './history.ts';
import { type Flaw, Suspect } from './suspect.ts';

function isOperation(given: RegisterOperation | undefined): boolean {
  if (typeof given?.key !== 'string' || given.key === '') return false;
  if (given.kind === 'cas') return typeof given.from === 'string' && typeof given.to === 'string';
  return given.kind === 'put' ? typeof given.value === 'string' : given.kind === 'get';
}

function benchOf(drill: EtcdDrill, history: History, suspects: readonly Suspect[]): Bench {
  const { cluster } = drill;
  const at = (name: string) => suspects[cluster.nodes.indexOf(drill.node(name))] as Suspect;
  return {
    async ask(node, operation) {
      const suspect = at(node);
      if (!isOperation(operation))
        throw new Error(
          `${JSON.stringify(operation)} is no get, put or cas of texts: see RegisterOperation`,
        );
      if (history.operations.length >= OPERATIONS_MAX)
        throw new Error(`a hunt may ask for ${OPERATIONS_MAX} operations, and this is one more`);
      return history.record(node, operation, () => suspect.perform(operation));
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
      at(node).losesNextReply = true;
      drill.note(`you lose the next reply of ${node}`);
    },
    isConvicted: async () => history.judge().verdict === 'violated',
  };
}

function convicts(
  flaw: Flaw,
  told: { id: string; title: string; lookAt: string },
): ServerScenario<'etcd'> {
  return {
    ...told,
    points: 10,
    nodes: 3,
    async run(drill) {
      const { nodes } = drill.cluster;
      const guilty = bySeed(drill, nodes);
      const history = new History();
      const bench = benchOf(
        drill,
        history,
        nodes.map((node) => new Suspect(node, node === guilty ? flaw : undefined)),
      );
      // A write that goes round the bench would frame an honest client.
      allowOnly(drill, [...Object.keys(bench), 'status']);
      await drill.call('hunt', [drill.lend('bench', { ...bench })]);
      const { verdict, summary, grounds } = history.judge();
      const own = history.operations.filter(({ client }) => client.startsWith(guilty.name));
      drill.expect(verdict === 'violated', {
        ruleId: 'not-convicted',
        rule: 'After a hunt, the history is not linearizable (handout, The contract)',
        evidence: `the checker finds no contradiction in ${history.operations.length} operations; the flawed client, at ${guilty.name}, performed ${own.length} of them`,
        lookAt: told.lookAt,
      });
      drill.reportMetric(grounds.type === 'contradiction' ? grounds.sentence : summary);
    },
  };
}

export default [
  convicts('reads-locally', {
    id: 'B1',
    title: 'a client that falls back on its own member’s copy is convicted',
    lookAt: 'which write must be over, and unknown to that member, when the read begins?',
  }),
  convicts('calls-it-failed', {
    id: 'B2',
    title: 'a client that calls a timeout a failure is convicted',
    lookAt: 'who has seen that the failed write happened?',
  }),
  convicts('sends-it-again', {
    id: 'B3',
    title: 'a client that repeats an operation after a timeout is convicted',
    lookAt: 'which operation answers differently the second time?',
  }),
  convicts('checks-then-writes', {
    id: 'B4',
    title: 'a client whose cas is a read and then a write is convicted',
    lookAt: 'which two operations cannot both succeed, and were they open at the same time?',
  }),
];
