/**
 * The lab's one kind of scenario: an experiment must show a violation with serializable reads, and
 * none with linearizable reads.
 */

import { type Failure, failureOf, type ScenarioContext, type ServerScenario, wrap } from 'faultlab';
import { clauses } from '../../consistency/checks/clauses.ts';
import { vacuousControlFailure } from '../../consistency/checks/control.ts';
import { noViolationFailure } from '../../consistency/checks/failures.ts';
import {
  type ExperimentHistory,
  formatHistory,
  hasRead,
  isOk,
} from '../../consistency/checks/history.ts';
import { NODES, validateExperiment } from '../../consistency/checks/validation.ts';
import { checkClaim } from '../../consistency/checks/verdict.ts';
import type { Experiment, Guarantee } from '../../consistency/contract.ts';
import { clauses as etcdClauses } from './clauses.ts';
import { SESSION_POLICIES } from './clients.ts';
import { runExperiment } from './run-experiment.ts';
import { EXPERIMENT_SEEDS } from './seeds.ts';

const BUDGET = { operationsMax: 12, faultsMax: 3, hasTransactions: false };

interface ExperimentDefinition extends Pick<ServerScenario, 'id' | 'title' | 'points' | 'hint'> {
  /** The name of the submission's function that returns the experiment. */
  readonly experiment: string;
  readonly sessionPolicy: keyof typeof SESSION_POLICIES;
  readonly claim: Guarantee;
}

export function experimentScenario(definition: ExperimentDefinition): ServerScenario<'etcd'> {
  const { id, title, points, hint } = definition;
  return {
    id,
    title,
    points,
    hint,
    nodes: NODES.length,
    seeds: EXPERIMENT_SEEDS,
    run: (ctx) => checkExperiment(ctx, definition),
  };
}

async function checkExperiment(
  ctx: ScenarioContext<'etcd'>,
  definition: ExperimentDefinition,
): Promise<void> {
  const experiment = await ctx.call<Experiment>(definition.experiment);
  const problem =
    validateExperiment(experiment, definition.experiment, BUDGET) ??
    validateFaultKinds(experiment, definition.experiment);
  if (problem !== undefined) ctx.violate(clauses.experimentForm, problem);
  const { serializable, linearizable } = await runExperiment(
    ctx,
    experiment,
    SESSION_POLICIES[definition.sessionPolicy],
  );

  const control = checkClaim(linearizable, 'linearizable');
  if (control.type === 'broken')
    throw new Error(`linearizable reads were convicted: ${control.proof.join(' ')}`);
  const verdict = checkClaim(serializable, definition.claim);
  await ctx.assume('a verdict of the checker', async () => verdict.type !== 'undecided', {
    withinMs: 0,
  });
  // The kind is not `liveness`, because a busy machine explains none of these failures.
  if (verdict.type !== 'broken')
    ctx.fail({ ...noViolationOnEtcd(serializable, definition), kind: 'contract' });
  const controlFailure = vacuousControlFailure(linearizable, 'etcd with linearizable reads');
  if (controlFailure !== undefined)
    ctx.fail({
      ...controlFailure,
      kind: 'contract',
      hint: 'do a write and a read go to a member that has a majority?',
    });

  const linearizableReads = linearizable.operations.filter(hasRead);
  const availability = `Linearizable reads held; ${linearizableReads.filter(isOk).length} of ${linearizableReads.length} got an answer.`;
  for (const text of [...verdict.proof, availability])
    for (const line of wrap(text, 74, { indent: 2 })) ctx.reportMetric(line);
}

function validateFaultKinds({ faults = [] }: Experiment, name: string): string | undefined {
  const invalidIndex = faults.findIndex((fault) => fault.do !== 'isolate');
  return invalidIndex < 0
    ? undefined
    : `${name}.faults[${invalidIndex}].do is "${faults[invalidIndex]!.do}"; allowed on etcd: isolate`;
}

function noViolationOnEtcd(
  history: ExperimentHistory,
  { experiment, sessionPolicy, claim, hint }: ExperimentDefinition,
): Failure {
  const store = `etcd with clients that remember ${sessionPolicy}`;
  const failure = noViolationFailure(history, { experiment, store, claim, needsFault: true });
  const refused = history.operations.find(({ answer }) => answer.outcome === 'fail');
  if (refused !== undefined)
    return failureOf(
      etcdClauses.staleAnswerRefused,
      `${experiment} does not break "${claim}" on ${store}: in operation ${refused.id}, ${refused.client} noticed that ${refused.node} was behind`,
      { diagram: formatHistory(history), hint },
    );
  if (failure.ruleId !== clauses.blameUnclear.id) return { ...failure, hint: failure.hint ?? hint };
  return {
    ...failure,
    hint: `${failure.hint} An old value may be a write that was applied late; a read that returns nothing leaves no such doubt.`,
  };
}
