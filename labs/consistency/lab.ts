/** Consistency: the definition of the lab. The stores are given, and the submission is what convicts them. */
import { defineLab } from 'faultlab';
import { prepare } from './perform.ts';
import { explain } from './questions.ts';
import { classifying } from './scenarios/classifying.ts';
import { faults } from './scenarios/faults.ts';
import { guarantees } from './scenarios/guarantees.ts';
import { isolation } from './scenarios/isolation.ts';
import { messageFormatters } from './words.ts';

const STORES = [
  'background',
  'leader',
  'programs',
  'protocol',
  'quorum',
  'seal',
  'sessions',
  'site',
  'transactions',
  'versions',
];

export default defineLab({
  slug: 'consistency',
  title: 'Which guarantee does it keep?',
  summary:
    'Experiments that convict a store: session guarantees, faults, isolation levels, and a store that you do not know.',
  entry: 'guarantees.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts', ...STORES.map((name) => `stores/${name}.ts`)],
  methods: {
    n: ['open', 'close'],
    c: ['operation', 'close'],
    o: ['experiment', 'examine', 'broken'],
  },
  peers: { n: ['n'], c: ['n'], o: [] },
  // Sixteen stores, each with four experiments that use their whole budget.
  eventsMax: 1_000_000,
  hours: '8–12',
  messageFormatters,
  outputFormatters: { run: () => 'asks for an experiment' },
  explain,
  prepare,
  invariants: () => [],
  parts: [
    { id: 'A', title: 'Without faults', scenarios: guarantees },
    { id: 'B', title: 'With faults', scenarios: faults },
    { id: 'C', title: 'Transactions', scenarios: isolation },
    { id: 'D', title: 'An unknown store', needs: ['A'], scenarios: classifying },
  ],
});
