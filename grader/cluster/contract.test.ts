/** The compiler checks these claims: `npm test` type-checks this file. */
import { expectTypeOf, test } from 'vitest';
import { defineLab } from '../lab/lab.ts';
import { definePlan } from '../lab/plan.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { WireMessage } from '../sim/network.ts';
import type { MessageFormattersOf, OutputFormattersOf } from './contract.ts';
import type { Cluster, Invariant } from './interface.ts';

interface Counter {
  methods: { add(by: number): number; read(): Promise<string> };
  rpcs: { push(args: { total: number }): boolean; pull(args: null): Promise<number> };
  outputs: { grew: { by: number }; reset: string };
  state: { total: number };
}

const scenario: Scenario<Counter> = {
  id: 'A1',
  title: '',
  points: 1,
  hint: '',
  nodes: 1,
  ...definePlan(
    {
      add: (cluster: Cluster<Counter>, { by }: { by: number }) =>
        void cluster.invoke('n1', 'add', by),
    },
    () => [{ atMs: 0, do: 'add', by: 1 }],
  ),
  run(cluster) {
    expectTypeOf(cluster.invoke('n1', 'add', 1)).toEqualTypeOf<number | undefined>();
    expectTypeOf(cluster.inspect('n1')).toEqualTypeOf<{ total: number } | undefined>();
    // @ts-expect-error: the contract has no such method
    cluster.invoke('n1', 'subtract', 1);
    cluster.request('n1', 'read', [], (outcome) => {
      if (outcome.ok) expectTypeOf(outcome.value).toBeString();
    });
    cluster.onEmit((_node, name, value) => {
      if (name === 'grew') expectTypeOf(value).toEqualTypeOf<{ by: number }>();
    });
    cluster.filter((message) => (message.method === 'push' && message.args.total ? 1 : 2));
  },
};

const invariant: Invariant<Counter> = {
  name: '',
  onSend(message) {
    expectTypeOf(message).toExtend<WireMessage>();
    if (message.method === 'pull' && message.kind === 'reply')
      expectTypeOf(message.body).toBeNumber();
  },
  onEmit(_node, name, value, _context) {
    if (name === 'reset') expectTypeOf(value).toBeString();
  },
};

const outputFormatters: OutputFormattersOf<Counter> = { grew: ({ by }) => `grew by ${by}` };
const messageFormatters: MessageFormattersOf<Counter> = {
  push: (message) => `total ${message.args.total}`,
};

test('a typed cluster fits code that works for every lab', () => {
  expectTypeOf<Cluster<Counter>>().toExtend<Cluster>();
  expectTypeOf<Invariant>().toExtend<Invariant<Counter>>();
  expectTypeOf<Scenario>().toExtend<Scenario<Counter>>();
});

test('a lab takes typed scenarios, invariants and formatters', () => {
  const lab = defineLab({
    slug: 'counter',
    title: '',
    summary: '',
    hours: '',
    entry: '',
    given: [],
    methods: [],
    outputFormatters,
    messageFormatters,
    prepare: (cluster: Cluster<Counter>) => void cluster.inspect('n1')?.total,
    invariants: () => [invariant],
    parts: [{ id: 'A', title: '', scenarios: [scenario] }],
  });
  expectTypeOf(lab.parts[0]?.scenarios[0]).toEqualTypeOf<Scenario<Counter> | undefined>();
});

test('without a contract, values are unknown', () => {
  expectTypeOf<ReturnType<Cluster['inspect']>>().toBeUnknown();
  expectTypeOf((cluster: Cluster) => cluster.invoke('n1', 'anything', 1)).returns.toBeUnknown();
  expectTypeOf<Parameters<NonNullable<Invariant['onSend']>>[0]>().toEqualTypeOf<WireMessage>();
});
