/**
 * Part B: the submission chooses operations and faults; the harness records the history, and the
 * checker decides whether it is linearizable.
 */
import type { ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { allowOnly, type EtcdContext } from '../../kit/etcd.ts';
import { clauses } from '../checks/clauses.ts';
import { type Flaw, HarnessClient } from '../checks/harness-client.ts';
import { History } from '../checks/history.ts';
import { type Harness, OPERATIONS_MAX, type RegisterOperation } from '../contract.ts';

/**
 * UTF-8 cannot encode a lone surrogate, so etcd would store a string that differs from the one in
 * the history.
 */
const isWellFormedString = (value: unknown) =>
  typeof value === 'string' && !/\p{Surrogate}/u.test(value);

function isOperation(operation: RegisterOperation | undefined): boolean {
  if (!operation?.key || !isWellFormedString(operation.key)) return false;
  if (operation.kind === 'cas')
    return isWellFormedString(operation.from) && isWellFormedString(operation.to);
  return operation.kind === 'put' ? isWellFormedString(operation.value) : operation.kind === 'get';
}

function createHarness(
  ctx: EtcdContext,
  history: History,
  clients: readonly HarnessClient[],
): Harness {
  const { cluster } = ctx;
  const clientAt = (name: string) =>
    clients[cluster.nodes.indexOf(ctx.node(name))] as HarnessClient;
  return {
    async invoke(node, operation) {
      const client = clientAt(node);
      if (!isOperation(operation))
        throw new Error(
          `${JSON.stringify(operation)} is no get, put or cas of well-formed texts: see RegisterOperation`,
        );
      if (history.operations.length >= OPERATIONS_MAX)
        throw new Error(`a hunt may ask for ${OPERATIONS_MAX} operations, and this is one more`);
      return history.record(node, operation, () => client.perform(operation));
    },
    async isolate(node) {
      cluster.links.isolate(ctx.node(node).name);
      ctx.note(`you cut ${node} off`);
    },
    async heal() {
      cluster.links.heal();
      await cluster.leader();
    },
    async loseReply(node) {
      clientAt(node).losesNextReply = true;
      ctx.note(`you lose the next reply of ${node}`);
    },
    hasViolation: async () => history.check().verdict === 'violated',
  };
}

function flawScenario(
  flaw: Flaw,
  description: { id: string; title: string; hint: string },
): ServerScenario<'etcd'> {
  return {
    ...description,
    points: 10,
    nodes: 3,
    async run(ctx) {
      const { nodes } = ctx.cluster;
      // Even-numbered scenarios reverse the node list, so that two seeds cover all three nodes.
      const isEven = Number(description.id.slice(1)) % 2 === 0;
      const flawedNode = pickBySeed(ctx, isEven ? nodes.toReversed() : nodes);
      const history = new History();
      const harness = createHarness(
        ctx,
        history,
        nodes.map((node) => new HarnessClient(node, node === flawedNode ? flaw : undefined)),
      );
      // A write that bypasses the harness would make a correct client look flawed.
      allowOnly(ctx, [...Object.keys(harness), 'status']);
      await ctx.call('hunt', [ctx.createHandle('bench', { ...harness })]);
      const { verdict, summary, evidence } = history.check();
      // A history without a success is linearizable, though the checker calls it undecided.
      if (history.operations.some(({ outcome }) => outcome === 'ok')) {
        await ctx.assume('a verdict of the checker', async () => verdict !== 'undecided', {
          withinMs: 0,
          seen: () => summary,
        });
      }
      const flawedOperations = history.operations.filter(({ client }) =>
        client.startsWith(flawedNode.name),
      );
      ctx.check(
        verdict === 'violated',
        clauses.notConvicted,
        `the checker finds no contradiction in ${history.operations.length} operations; the flawed client, at ${flawedNode.name}, performed ${flawedOperations.length} of them`,
        { hint: description.hint },
      );
      ctx.reportMetric(evidence.type === 'contradiction' ? evidence.sentence : summary);
    },
  };
}

export default [
  flawScenario('reads-locally', {
    id: 'B1',
    title: 'a client that falls back on its own member’s copy is convicted',
    hint: 'which write must be over, and unknown to that member, when the read begins?',
  }),
  flawScenario('calls-it-failed', {
    id: 'B2',
    title: 'a client that calls a timeout a failure is convicted',
    hint: 'who has seen that the failed write happened?',
  }),
  flawScenario('sends-it-again', {
    id: 'B3',
    title: 'a client that repeats an operation after a timeout is convicted',
    hint: 'which operation answers differently the second time?',
  }),
  flawScenario('checks-then-writes', {
    id: 'B4',
    title: 'a client whose cas is a read and then a write is convicted',
    hint: 'which two operations cannot both succeed, and were they open at the same time?',
  }),
];
