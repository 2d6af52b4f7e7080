/**
 * Part D: a procedure of the submission classifies one unknown store. It learns only verdicts,
 * because it restarts for each store and every experiment takes the same time. A lucky guess earns
 * nothing, as each guarantee that it denies must have been violated by one of its experiments.
 */

import { type RequestOutcome, type Rule, type ViolationDetails, wrap } from 'faultlab';
import {
  type Experiment,
  GUARANTEES,
  type Guarantee,
  ISOLATIONS,
  type Isolation,
} from '../contract.ts';
import { clauses } from './clauses.ts';
import { ANSWER_WITHIN_MS, PROCEDURES, type Procedure } from './procedures.ts';
import {
  describeConditions,
  EXPERIMENT_MS_MAX,
  runExperiment,
  type StoreConditions,
  SUBMISSION_NODE,
} from './run-experiment.ts';
import type { ConsistencyCluster } from './types.ts';
import { formatValue, validateExperiment } from './validation.ts';
import { checkClaim } from './verdict.ts';

type Claims = readonly (Guarantee | Isolation)[];

/** The verdicts of one experiment. */
interface ExperimentVerdicts {
  readonly violatedClaims: Claims;
  readonly undecidedClaims: Claims;
}

/** Fails the run, with a story that starts when the classification of this store began. */
function violate(
  cluster: ConsistencyCluster,
  rule: Rule,
  evidence: string,
  details?: ViolationDetails,
): never {
  return cluster.violate(rule, evidence, { ...details, about: aboutOf(cluster) });
}

const aboutOf = (cluster: ConsistencyCluster) =>
  cluster.state('classification', () => ({ storyFromMs: 0 }));

/** The guarantees of a store, and what a procedure has found and answered. */
interface Classification {
  readonly name: string;
  readonly guarantees: Claims;
  readonly claimedGuarantees: Claims;
  readonly results: readonly ExperimentVerdicts[];
}

export function expectClassified(
  cluster: ConsistencyCluster,
  procedure: Procedure,
  conditions: StoreConditions,
): void {
  const { store } = conditions;
  const hasTransactions = store.config.kind === 'transactions';
  const budget = { operationsMax: 64, faultsMax: hasTransactions ? 0 : 10, hasTransactions };
  const name = describeConditions(conditions);
  aboutOf(cluster).storyFromMs = cluster.nowMs;
  const results: ExperimentVerdicts[] = [];
  cluster.markChart(`${procedure} examines ${name}`);
  const answer = runProcedure(cluster, procedure, (experiment) => {
    const problem = validateExperiment(experiment, 'experiment', budget);
    if (problem !== undefined)
      violate(cluster, clauses.experimentForm, `in call ${results.length + 1} of run, ${problem}`);
    const endMs = cluster.nowMs + EXPERIMENT_MS_MAX;
    const history = runExperiment(cluster, experiment as Experiment, conditions);
    cluster.run(endMs - cluster.nowMs);
    const claims: Claims = hasTransactions ? ISOLATIONS : GUARANTEES;
    const verdicts = claims.map((claim) => checkClaim(history, claim).type);
    const violatedClaims = claims.filter((_, i) => verdicts[i] === 'broken');
    if (violatedClaims.some((claim) => store.guarantees.includes(claim)))
      throw new Error(`${store.name} broke ${violatedClaims.join(', ')}`);
    results.push({
      violatedClaims,
      undecidedClaims: claims.filter((_, i) => verdicts[i] === 'undecided'),
    });
    return violatedClaims;
  });
  const claimedGuarantees = parseAnswer(cluster, procedure, answer);
  expectAnswerProven(cluster, procedure, {
    name,
    guarantees: store.guarantees,
    claimedGuarantees,
    results,
  });
}

/**
 * Restarts the experimenter, calls the procedure, and serves its calls of `run` until it answers.
 */
function runProcedure(
  cluster: ConsistencyCluster,
  procedure: Procedure,
  run: (experiment: unknown) => Claims,
): unknown {
  const { experimentsMax } = PROCEDURES[procedure];
  const requestedExperiments = cluster.state('wanted', () => {
    const experiments: unknown[] = [];
    cluster.onEmit((_node, _name, experiment) => experiments.push(experiment));
    return experiments;
  });
  requestedExperiments.length = 0;
  cluster.crash(SUBMISSION_NODE);
  cluster.restart(SUBMISSION_NODE);
  const outcomes: RequestOutcome[] = [];
  cluster.request(SUBMISSION_NODE, 'examine', [procedure], (outcome) => outcomes.push(outcome));
  for (let completedCount = 0; ; completedCount++) {
    if (
      !cluster.runUntil(
        () => outcomes.length > 0 || requestedExperiments.length > completedCount,
        ANSWER_WITHIN_MS,
      )
    )
      violate(
        cluster,
        clauses.procedureAnswers,
        `${procedure} has neither called run nor resolved for ${ANSWER_WITHIN_MS / 1000} s`,
      );
    const [outcome] = outcomes;
    if (outcome !== undefined)
      return outcome.ok
        ? outcome.value
        : violate(
            cluster,
            clauses.procedureAnswers,
            `${procedure} rejected: ${outcome.error}${outcome.where}`,
          );
    if (requestedExperiments.length > experimentsMax)
      violate(
        cluster,
        clauses.tooManyExperiments,
        `${procedure} has called run ${requestedExperiments.length} times`,
      );
    cluster.invoke(SUBMISSION_NODE, 'broken', run(requestedExperiments[completedCount]));
  }
}

/** Validates an answer, and returns the guarantees that it grants to the store. */
function parseAnswer(cluster: ConsistencyCluster, procedure: Procedure, answer: unknown): Claims {
  const candidateClaims: Claims = PROCEDURES[procedure].candidateClaims;
  const expectsBoolean = procedure === 'audit';
  if (expectsBoolean && typeof answer === 'boolean') return answer ? candidateClaims : [];
  if (
    !expectsBoolean &&
    Array.isArray(answer) &&
    answer.every((claim) => candidateClaims.includes(claim))
  )
    return answer;
  const allowedAnswers = expectsBoolean
    ? 'true or false'
    : `a list of some of ${candidateClaims.join(', ')}`;
  violate(
    cluster,
    clauses.procedureAnswers,
    `${procedure} resolved to ${formatValue(answer)}; allowed: ${allowedAnswers}`,
  );
}

function expectAnswerProven(
  cluster: ConsistencyCluster,
  procedure: Procedure,
  { name, guarantees, claimedGuarantees, results }: Classification,
): void {
  const lines = results.flatMap(({ violatedClaims }, i) =>
    wrap(`experiment ${i + 1} broke ${violatedClaims.join(', ') || 'nothing'}`, 78, { indent: 2 }),
  );
  const diagram = lines.length > 0 ? lines : ['no experiment was run to its end'];
  for (const claim of PROCEDURES[procedure].candidateClaims) {
    const isRefuted = results.some(({ violatedClaims }) => violatedClaims.includes(claim));
    const isGuaranteed = guarantees.includes(claim);
    if (
      !isGuaranteed &&
      !isRefuted &&
      results.some(({ undecidedClaims }) => undecidedClaims.includes(claim))
    ) {
      cluster.sometimes(
        `a history in which "${claim}" can be decided; let fewer writes overlap`,
        false,
      );
    } else if (claimedGuarantees.includes(claim) && !isGuaranteed) {
      violate(
        cluster,
        clauses.trustedWrongly,
        `${procedure} grants "${claim}" to ${name}; ${isRefuted ? 'its own experiment had broken it' : 'another experiment would have broken it'}`,
        { diagram, hint: isRefuted ? 'what became of the result of that experiment?' : undefined },
      );
    } else if (!claimedGuarantees.includes(claim) && !isRefuted) {
      violate(
        cluster,
        clauses.deniedWithoutProof,
        `${procedure} denies "${claim}" to ${name}; ${isGuaranteed ? 'the store keeps it' : 'that is true, but it is a guess'}`,
        { diagram },
      );
    }
  }
}
