/** A replicated store: the definition of the lab. */

import { defineLab, type Scenario, withChecks } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { chatterMonitor, lagMonitor } from './checks/costs.ts';
import { configureByDefault } from './checks/default-mode.ts';
import { envelope } from './checks/envelope.ts';
import { invariants } from './checks/invariants.ts';
import { replicaProbe, storeProbe } from './checks/shadow-probes.ts';
import { steering } from './checks/steering.ts';
import type { ReplicatedKvContract } from './checks/types.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { messageFormatters } from './feedback/format.ts';
import { legend } from './feedback/legend.ts';
import { explain } from './feedback/questions.ts';
import { live } from './live.ts';
import { renamedSteps } from './renamed-steps.ts';
import { compactionFaultScenario } from './scenarios/a-compaction.ts';
import { corruptionScenarios } from './scenarios/a-corruption.ts';
import { diskFaultScenarios } from './scenarios/a-disk-faults.ts';
import { durabilityScenarios } from './scenarios/a-durability.ts';
import { replicationLimitScenarios } from './scenarios/b-limits.ts';
import { replicationScenarios } from './scenarios/b-replication.ts';
import { deposedPrimaryScenarios } from './scenarios/c-deposed-primary.ts';
import { failedFsyncScenario, failoverScenarios } from './scenarios/c-failover.ts';
import { stalePrimaryScenarios } from './scenarios/c-stale-primary.ts';
import { failingRollbackScenario, takeoverScenarios } from './scenarios/c-takeover.ts';
import { sessionScenarios } from './scenarios/d-sessions.ts';
import { huntsFor } from './scenarios/h-hunts.ts';
import { steps } from './steps.ts';

const sortById = (scenarios: Scenario<ReplicatedKvContract>[]) =>
  scenarios.sort((a, b) => Number(a.id.slice(1)) - Number(b.id.slice(1)));

const parts = [
  {
    id: 'A',
    title: 'One disk',
    steps: steps.A,
    scenarios: sortById([
      ...durabilityScenarios,
      ...corruptionScenarios,
      ...diskFaultScenarios,
      compactionFaultScenario,
    ]),
  },
  {
    id: 'B',
    title: 'Copies',
    steps: steps.B,
    needs: ['A'],
    scenarios: [...replicationScenarios, ...replicationLimitScenarios],
  },
  {
    id: 'C',
    title: 'Failover',
    steps: steps.C,
    needs: ['B'],
    scenarios: [
      ...failoverScenarios,
      ...deposedPrimaryScenarios,
      ...stalePrimaryScenarios,
      ...takeoverScenarios,
      failedFsyncScenario,
      failingRollbackScenario,
    ],
  },
  { id: 'D', title: 'Sessions', steps: steps.D, needs: ['C'], scenarios: sessionScenarios },
];

export default defineLab({
  slug: 'replicated-kv',
  title: 'A replicated store',
  summary: 'What durable means: a log that survives crashes, copies of it, failover with epochs.',
  entry: 'store.ts',
  program: 'main.ts',
  given: ['contract.ts', 'crc32.ts', 'main.ts', 'view.ts'],
  sealed: ['view.ts'],
  methods: {
    s: ['start', 'put', 'get'],
    n: ['start', 'contents', 'inspect'],
    v: ['configure'],
    c: ['put', 'get', 'read'],
  },
  diagnose,
  hours: '20–30',
  legend,
  benchmark,
  live,
  stateDiagram,
  randomize: { names: ['s', 'n', 'c'], clockSkewMs: 60_000 },
  messageFormatters,
  clauses: Object.values(
    withChecks(clauses, {
      chatter: { monitor: chatterMonitor },
      lags: { since: 'B5', monitor: lagMonitor },
    }),
  ),
  envelope,
  steering,
  prepare(cluster, scenario) {
    if (scenario?.bypassesWorkload) configureByDefault(cluster);
  },
  invariants,
  shadowProbes: [storeProbe, replicaProbe],
  renamedSteps,
  hunts: huntsFor(parts.flatMap(({ scenarios }) => scenarios)),
  explain,
  parts,
});
