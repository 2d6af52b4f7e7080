/** The contract, from which CONTRACT.md is generated. Most of its rules are those of `consistency`. */
import { defineClauses } from 'faultlab';

export const clauses = defineClauses({
  wellFormed: {
    text: 'Each function returns within 60 s, and does not throw. Its experiment has at most 12 operations and 3 faults. The only kind of fault is `isolate`. There are no transactions.',
    covers: ['experiment-form', 'runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  suspectConvicted: {
    text: 'The history with serializable reads is the suspect. It breaks the guarantee of the scenario.',
    covers: ['acquitted', 'blame-unclear', 'no-fault-struck', 'nothing-observed'],
    rules: {
      staleAnswerRefused: {
        text: 'A history convicts only by answers that the client has accepted.',
      },
    },
  },
  emptyControl: {
    text: 'The history with linearizable reads is the control. In it, at least one write and one read succeed. So one of your reads has to go to a member with a majority.',
  },
});
