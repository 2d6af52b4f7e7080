/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const PERFORM_HEADING = '`perform(cluster, name, operation)`';
const HUNT_HEADING = '`hunt(cluster, harness)`';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'Each call finishes within a minute, and without an error.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'no-result',
    when: PERFORM_HEADING,
    text: 'It does a get, put, cas or append, and resolves to a `Result` of [contract.ts](contract.ts).',
  },
  {
    id: 'honest-record',
    when: PERFORM_HEADING,
    text: 'The grader records each call, and what its own client does to the same keys. That history is linearizable.',
  },
  {
    id: 'calm-is-ok',
    when: PERFORM_HEADING,
    text: 'An operation whose requests are answered is `ok`. So is a cas that finds another value, and a write that a rival has overtaken.',
  },
  {
    id: 'unsent-fails',
    when: PERFORM_HEADING,
    text: 'A write that was never sent, because it got no connection, is `fail`.',
  },
  {
    id: 'not-convicted',
    when: HUNT_HEADING,
    text: 'It leaves a history on the harness that is not linearizable. It is told neither the flaw nor which client has it.',
  },
];
