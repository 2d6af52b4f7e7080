/**
 * A lock with a lease in TLA+: students find the interleaving in which a paused holder overwrites
 * the next holder's work, state the invariant that it breaks, and specify fencing.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { interleaving } from './scenarios/a-interleaving.ts';
import { invariants } from './scenarios/b-claims.ts';
import { fence } from './scenarios/c-fence.ts';

export default defineLab({
  on: 'specification',
  slug: 'tla-lock',
  title: 'TLA+: a lock and a sleeping holder',
  summary:
    'A first specification: a checker finds the interleaving that breaks a lock, and you fence it.',
  entry: 'Lock.tla',
  given: [],
  hours: '1–3',
  variables: ['holder', 'granted', 'lease', 'writes'],
  constants: { Client: '{"a", "b"}', Fenced: 'FALSE' },
  claims: 'LabClaims',
  constraint: 'StateConstraint',
  clauses: Object.values(clauses),
  parts: [interleaving, invariants, fence],
});
