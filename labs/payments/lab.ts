/** The first lab: exactly-once payments in four steps. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { envelope } from './checks/envelope.ts';
import { bankProbe } from './checks/shadow-probe.ts';
import { steering } from './checks/steering.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { messageFormatters, outputFormatters } from './feedback/format.ts';
import { paymentSwarm, stepScenarios } from './scenarios/a-steps.ts';

export default defineLab({
  slug: 'payments',
  title: 'A payment that happens once',
  summary: 'A reply is lost, and the retry charges twice: idempotency keys, in fifteen minutes.',
  entry: 'payments.ts',
  program: 'main.ts',
  given: ['contract.ts', 'ledger.ts', 'main.ts'],
  sealed: ['main.ts'],
  methods: { s: ['pay'], b: [] },
  hours: '0.25',
  clauses: Object.values(clauses),
  envelope,
  shadowProbes: [bankProbe],
  steering,
  benchmark,
  stateDiagram,
  diagnose,
  messageFormatters,
  outputFormatters,
  parts: [
    {
      id: 'A',
      title: 'Exactly once',
      scenarios: stepScenarios,
      steps: [
        { title: 'Call the bank', scenarios: ['A1'] },
        { title: 'Retry', scenarios: ['A2'] },
        { title: 'Send an idempotency key', scenarios: ['A3'] },
        { title: 'Survive a crash', scenarios: ['A4', 'A5'] },
      ],
    },
  ],
  hunts: [
    {
      id: 'H1',
      title: 'each payment is charged once under all faults',
      hint: 'which step of the handout is about the faults of this run?',
      needs: ['A'],
      ...paymentSwarm,
    },
  ],
});
