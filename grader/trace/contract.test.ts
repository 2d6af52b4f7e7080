/** The compiler checks these claims: `npm test` type-checks this file. */
import { expectTypeOf, test } from 'vitest';
import type { Cluster, Invariant } from '../cluster/interface.ts';
import { defineLab } from '../lab/lab.ts';
import { definePlan } from '../lab/plan.ts';
import type { RunRecord } from '../lab/question.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { WireMessage } from '../sim/network.ts';
import type { MessageFormattersOf, OutputFormattersOf } from './contract.ts';
import type { FailedRun } from './failed-run.ts';
import type { TraceRecord } from './trace.ts';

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
    cluster.delay({}, (message) => (message.method === 'push' && message.args.total ? 1 : 2));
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

function diagnose({ trace }: FailedRun<Counter>): undefined {
  for (const { wire, emitted, called, answered } of trace.map(({ details }) => details)) {
    if (wire?.method === 'push') expectTypeOf(wire.args).toEqualTypeOf<{ total: number }>();
    if (emitted?.name === 'reset') expectTypeOf(emitted.value).toBeString();
    if (called?.method === 'add') expectTypeOf(called.args[0]).toBeNumber();
    if (answered?.method === 'read') expectTypeOf(answered.value).toBeUnknown();
    if (answered?.method === 'read' && answered.ok) expectTypeOf(answered.value).toBeString();
    // @ts-expect-error: the contract has no such output
    if (emitted?.name === 'shrank') return;
  }
}

test('a recorded run has the fields of the state', () => {
  const totalOf = (run: RunRecord<Counter>) => run.stateAt('n1', 0)?.total;
  expectTypeOf(totalOf).returns.toEqualTypeOf<number | undefined>();
  expectTypeOf((run: RunRecord) => run.stateAt('n1', 0)?.total).returns.toBeUnknown();
});

test('a typed run fits code that works for every lab', () => {
  expectTypeOf<FailedRun<Counter>>().toExtend<FailedRun>();
  expectTypeOf<RunRecord<Counter>>().toExtend<RunRecord>();
  expectTypeOf((_run: RunRecord<Counter>) => {}).toExtend<(run: RunRecord) => void>();
});

test('a typed cluster fits code that works for every lab', () => {
  expectTypeOf<Cluster<Counter>>().toExtend<Cluster>();
  expectTypeOf<Invariant>().toExtend<Invariant<Counter>>();
  expectTypeOf<Scenario>().toExtend<Scenario<Counter>>();
});

test('a lab takes typed scenarios, invariants, formatters and a diagnosis', () => {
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
    diagnose,
    prepare: (cluster: Cluster<Counter>) => void cluster.inspect('n1')?.total,
    invariants: () => [invariant],
    parts: [{ id: 'A', title: '', scenarios: [scenario] }],
  });
  expectTypeOf(lab.parts[0]?.scenarios[0]).toEqualTypeOf<Scenario<Counter> | undefined>();
});

test('without a contract, values are unknown', () => {
  expectTypeOf(({ details }: TraceRecord) => details.emitted?.value).returns.toBeUnknown();
  expectTypeOf(({ details }: TraceRecord) => details.wire?.body).returns.toBeUnknown();
  expectTypeOf<ReturnType<Cluster['inspect']>>().toBeUnknown();
  expectTypeOf((cluster: Cluster) => cluster.invoke('n1', 'anything', 1)).returns.toBeUnknown();
  expectTypeOf<Parameters<NonNullable<Invariant['onSend']>>[0]>().toEqualTypeOf<WireMessage>();
});
