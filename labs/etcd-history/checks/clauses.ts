/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const PERFORM_HEADING = '`perform(cluster, name, operation)`';
const HUNT_HEADING = '`hunt(cluster, harness)`';

export const clauses = defineClauses({
  finishes: {
    text: 'Each call finishes within a minute, and without an error.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  noResult: {
    when: PERFORM_HEADING,
    text: 'It does a get, put, cas or append, and resolves to a `Result` of [contract.ts](contract.ts).',
    headline: 'perform resolves to an outcome; an ok get has a value, an ok cas has done.',
    kind: 'contract',
    source: 'contract, Result',
    hint: 'what does a get of a missing key give, and what a cas that did not match?',
  },
  honestRecord: {
    when: PERFORM_HEADING,
    text: 'The grader records each call, and what its own client does to the same keys. That history is linearizable.',
    headline: 'etcd is linearizable, so an honest record of it is, too.',
  },
  calmIsOk: {
    when: PERFORM_HEADING,
    text: 'An operation whose requests are answered is `ok`. So is a cas that finds another value, and a write that a rival has overtaken.',
    hint: 'is a comparison that does not hold a failure, an answer, or a reason to begin again?',
  },
  unsentFails: {
    when: PERFORM_HEADING,
    text: 'A write that was never sent, because it got no connection, is `fail`.',
    hint: 'what could a checker prove from a history in which everything is unknown?',
  },
  notConvicted: {
    when: HUNT_HEADING,
    text: 'It leaves a history on the harness that is not linearizable. It is told neither the flaw nor which client has it.',
    headline: 'The goal: leave a history that is not linearizable.',
  },
});
