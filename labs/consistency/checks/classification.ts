/**
 * Part D: a procedure of the submission classifies one unknown store. It learns only verdicts,
 * because it restarts for each store and every experiment takes the same time. A lucky guess earns
 * nothing, as each guarantee that it denies must have been violated by one of its experiments.
 */

import type { Failure, RequestOutcome } from 'faultlab';
import {
  type Experiment,
  GUARANTEES,
  type Guarantee,
  ISOLATIONS,
  type Isolation,
} from '../contract.ts';
import {
  malformedExperiment,
  questionAboutDenial,
  questionAboutGrant,
} from '../feedback/failures.ts';
import { wrapText } from './history.ts';
import {
  type Conditions,
  describeConditions,
  EXPERIMENT_MS_MAX,
  EXPERIMENTER,
  runExperiment,
} from './run-experiment.ts';
import type { ConsistencyCluster } from './types.ts';
import { formatValue, validateExperiment } from './validation.ts';
import { checkClaim } from './verdict.ts';

export const ANSWER_WITHIN_MS = 10_000;

/** What each procedure has to decide, and with how many experiments. */
export const PROCEDURES = {
  classify: { asked: GUARANTEES, experimentsMax: 4 },
  classifyIsolation: { asked: ISOLATIONS, experimentsMax: 3 },
  audit: { asked: ['linearizable'], experimentsMax: 3 },
} as const;

export type Procedure = keyof typeof PROCEDURES;
type Claims = readonly (Guarantee | Isolation)[];

/** The verdicts of one experiment. */
interface Result {
  readonly broken: Claims;
  readonly undecided: Claims;
}

/** Fails the run, with a story that starts when this store's classification began. */
type Fail = (failure: Failure) => never;

interface ClassificationTask {
  readonly procedure: Procedure;
  readonly fail: Fail;
}

/** The guarantees of a store, and what a procedure has found and answered. */
interface Outcome {
  readonly name: string;
  readonly keeps: Claims;
  readonly granted: Claims;
  readonly results: readonly Result[];
}

export function expectClassified(
  cluster: ConsistencyCluster,
  procedure: Procedure,
  conditions: Conditions,
): void {
  const { store } = conditions;
  const hasTransactions = store.design.kind === 'transactions';
  const budget = { operationsMax: 64, faultsMax: hasTransactions ? 0 : 10, hasTransactions };
  const name = describeConditions(conditions);
  const storyFromMs = cluster.nowMs;
  const fail: Fail = (failure) => cluster.fail({ ...failure, about: { storyFromMs } });
  const results: Result[] = [];
  cluster.markChart(`${procedure} examines ${name}`);
  const answer = runProcedure(cluster, { procedure, fail }, (experiment) => {
    const problem = validateExperiment(experiment, 'experiment', budget);
    if (problem !== undefined)
      fail(malformedExperiment(`in call ${results.length + 1} of run, ${problem}`));
    const endMs = cluster.nowMs + EXPERIMENT_MS_MAX;
    const recorded = runExperiment(cluster, experiment as Experiment, conditions);
    cluster.run(endMs - cluster.nowMs);
    const claims: Claims = hasTransactions ? ISOLATIONS : GUARANTEES;
    const verdicts = claims.map((claim) => checkClaim(recorded, claim).type);
    const broken = claims.filter((_, i) => verdicts[i] === 'broken');
    if (broken.some((claim) => store.keeps.includes(claim)))
      throw new Error(`${store.name} broke ${broken.join(', ')}`);
    results.push({ broken, undecided: claims.filter((_, i) => verdicts[i] === 'undecided') });
    return broken;
  });
  const granted = parseAnswer({ procedure, fail }, answer);
  expectProven(cluster, { procedure, fail }, { name, keeps: store.keeps, granted, results });
}

function failProcedure(fail: Fail, evidence: string): never {
  return fail({
    kind: 'contract',
    ruleId: 'procedure-answers',
    rule: 'A procedure resolves to an answer of its type (handout, The contract)',
    evidence,
    lookAt: 'what does it wait for, and what does it return?',
  });
}

/**
 * Restarts the experimenter, calls the procedure, and serves its calls of `run` until it answers.
 */
function runProcedure(
  cluster: ConsistencyCluster,
  { procedure, fail }: ClassificationTask,
  run: (experiment: unknown) => Claims,
): unknown {
  const { experimentsMax } = PROCEDURES[procedure];
  const requested = cluster.state('wanted', () => {
    const experiments: unknown[] = [];
    cluster.onEmit((_node, _name, experiment) => experiments.push(experiment));
    return experiments;
  });
  requested.length = 0;
  cluster.crash(EXPERIMENTER);
  cluster.restart(EXPERIMENTER);
  const outcomes: RequestOutcome[] = [];
  cluster.request(EXPERIMENTER, 'examine', [procedure], (outcome) => outcomes.push(outcome));
  for (let done = 0; ; done++) {
    if (!cluster.runUntil(() => outcomes.length > 0 || requested.length > done, ANSWER_WITHIN_MS))
      failProcedure(
        fail,
        `${procedure} has neither called run nor resolved for ${ANSWER_WITHIN_MS / 1000} s`,
      );
    const [outcome] = outcomes;
    if (outcome !== undefined)
      return outcome.ok
        ? outcome.value
        : failProcedure(fail, `${procedure} rejected: ${outcome.error}${outcome.where}`);
    if (requested.length > experimentsMax)
      fail({
        kind: 'contract',
        ruleId: 'too-many-experiments',
        rule: `${procedure} runs at most ${experimentsMax} experiments on a store (handout, The contract)`,
        evidence: `it has called run ${requested.length} times`,
        lookAt: 'which results follow from others, and which experiments fit into one?',
      });
    cluster.invoke(EXPERIMENTER, 'broken', run(requested[done]));
  }
}

/** Validates an answer, and returns the guarantees that it grants to the store. */
function parseAnswer({ procedure, fail }: ClassificationTask, answer: unknown): Claims {
  const asked: Claims = PROCEDURES[procedure].asked;
  const isYesOrNo = procedure === 'audit';
  if (isYesOrNo && typeof answer === 'boolean') return answer ? asked : [];
  if (!isYesOrNo && Array.isArray(answer) && answer.every((claim) => asked.includes(claim)))
    return answer;
  const allowed = isYesOrNo ? 'true or false' : `a list of some of ${asked.join(', ')}`;
  failProcedure(fail, `${procedure} resolved to ${formatValue(answer)}; allowed: ${allowed}`);
}

function expectProven(
  cluster: ConsistencyCluster,
  { procedure, fail }: ClassificationTask,
  { name, keeps, granted, results }: Outcome,
): void {
  const lines = results.flatMap(({ broken }, i) =>
    wrapText(`experiment ${i + 1} broke ${broken.join(', ') || 'nothing'}`, {
      width: 78,
      indent: 2,
    }),
  );
  const picture = lines.length > 0 ? lines : ['no experiment was run to its end'];
  for (const claim of PROCEDURES[procedure].asked) {
    const isProven = results.some(({ broken }) => broken.includes(claim));
    const isKept = keeps.includes(claim);
    if (!isKept && !isProven && results.some(({ undecided }) => undecided.includes(claim))) {
      cluster.sometimes(
        `a history in which "${claim}" can be decided; let fewer writes overlap`,
        false,
      );
    } else if (granted.includes(claim) && !isKept) {
      fail({
        kind: 'safety',
        ruleId: 'trusted-wrongly',
        rule: 'An answer names only what the store keeps (handout, The contract)',
        evidence: `${procedure} grants "${claim}" to ${name}; ${isProven ? 'its own experiment had broken it' : 'another experiment would have broken it'}`,
        picture,
        lookAt: questionAboutGrant(procedure, claim, isProven),
      });
    } else if (!granted.includes(claim) && !isProven) {
      fail({
        kind: 'safety',
        ruleId: 'denied-without-proof',
        rule: 'What an answer denies, one of its experiments has broken (handout, The contract)',
        evidence: `${procedure} denies "${claim}" to ${name}; ${isKept ? 'the store keeps it' : 'that is true, but it is a guess'}`,
        picture,
        lookAt: questionAboutDenial(claim),
      });
    }
  }
}
