/** The rules that the kit checks in a key-value store. A lab lists them among its clauses' `rules`. */
import { defineClauses } from 'faultlab';

/** The rules by name, as in `rules: { oneClient: storeRules.oneClient }`. */
export const storeRules = defineClauses({
  rejected: {
    kind: 'contract',
    text: 'An operation resolves; it never rejects.',
    source: 'contract, Kv',
  },
  unknownResult: {
    kind: 'contract',
    text: 'A get resolves to a string, a cas to a boolean.',
    source: 'contract, Kv',
  },
  oneClient: {
    kind: 'safety',
    text: 'A single client sees the results of its own operations.',
    source: 'contract, Operation',
  },
  noLeader: {
    kind: 'liveness',
    text: 'A connected majority elects a leader.',
    source: 'Raft §5.2, §5.6',
  },
  backwards: {
    kind: 'safety',
    text: 'A state machine goes forwards: each index is applied once in a life.',
    source: 'Raft, Figure 2',
  },
});
