/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

export const clauses: readonly Clause[] = [
  {
    id: 'well-formed',
    text: 'Each function returns within 60 s, and does not throw. Its experiment has at most 12 operations and 3 faults. The only kind of fault is `isolate`. There are no transactions.',
    rules: ['experiment-form', 'runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'suspect-convicted',
    text: 'The history with serializable reads is the suspect. It breaks the guarantee of the scenario.',
    rules: [
      'acquitted',
      'blame-unclear',
      'no-fault-struck',
      'nothing-observed',
      'stale-answer-refused',
    ],
  },
  {
    id: 'empty-control',
    text: 'The history with linearizable reads is the control. In it, at least one write and one read succeed. So one of your reads has to go to a member with a majority.',
  },
];
