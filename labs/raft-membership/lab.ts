/** Raft that changes its members: the definition of the lab. */
import { defineLab } from 'faultlab';
import { raftProbe } from '../raft/checks/shadow-probe.ts';
import { clauses } from './checks/clauses.ts';
import { envelope } from './checks/envelope.ts';
import { invariants } from './checks/invariants/index.ts';
import { observationsOf } from './checks/observations.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { membershipDiagram } from './feedback/diagram.ts';
import { legend, messageFormatters } from './feedback/format.ts';
import { explain } from './feedback/questions.ts';
import { learners } from './scenarios/a-learners.ts';
import { oneVoter } from './scenarios/b-one-voter.ts';
import { jointConsensus } from './scenarios/c-joint-consensus.ts';
import { snapshots } from './scenarios/d-snapshots.ts';
import { transfer } from './scenarios/e-transfer.ts';
import { hunts } from './scenarios/h-hunts.ts';
import { STEPS } from './steps.ts';

export default defineLab({
  slug: 'raft-membership',
  title: 'Raft with changing members',
  summary: 'Add, replace and remove servers while Raft runs, and hand over its leadership.',
  entry: 'raft.ts',
  given: ['contract.ts'],
  methods: ['start', 'propose', 'inspect', 'snapshot', 'changeMembers', 'transferLeadership'],
  randomize: { names: ['n'], clockSkewMs: 60_000 },
  hours: '10–16',
  supportsLineProtocol: true,
  diagnose,
  legend,
  messageFormatters,
  stateDiagram: membershipDiagram,
  prepare: (cluster) => void observationsOf(cluster, cluster.nodes),
  clauses: Object.values(clauses),
  envelope,
  invariants,
  shadowProbes: [raftProbe],
  hunts,
  explain,
  parts: [
    { id: 'A', title: 'Learners', scenarios: learners, steps: STEPS.A },
    { id: 'B', title: 'One voter at a time', needs: ['A'], scenarios: oneVoter, steps: STEPS.B },
    { id: 'C', title: 'Joint consensus', needs: ['B'], scenarios: jointConsensus, steps: STEPS.C },
    { id: 'D', title: 'Snapshots', needs: ['C'], scenarios: snapshots, steps: STEPS.D },
    { id: 'E', title: 'Transfer of leadership', needs: ['D'], scenarios: transfer, steps: STEPS.E },
  ],
});
