/**
 * Two-phase commit in TLA+: students specify it and its properties, let the coordinator crash, and
 * find out how little a backup may decide.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { phases } from './scenarios/a-phases.ts';
import { properties } from './scenarios/b-claims.ts';
import { coordinatorCrash } from './scenarios/c-coordinator-crash.ts';
import { backup } from './scenarios/d-backup.ts';

export default defineLab({
  on: 'specification',
  slug: 'tla-commit',
  title: 'TLA+: two-phase commit',
  summary:
    'All commit or none, until the coordinator dies: what blocks, and what a backup may decide.',
  entry: 'Commit.tla',
  given: [],
  hours: '2–4',
  variables: ['state', 'decision', 'alive', 'verdict', 'said', 'told'],
  constants: { Participant: '{"a", "b"}', Impatient: 'TRUE', Mortal: 'FALSE', Backup: 'FALSE' },
  claims: 'LabClaims',
  constraint: 'StateConstraint',
  clauses: Object.values(clauses),
  parts: [phases, properties, coordinatorCrash, backup],
});
