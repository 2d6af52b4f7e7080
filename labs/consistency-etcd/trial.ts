/** The one kind of scenario: an experiment must convict serializable reads, and acquit linearizable ones. */
import type { Drill, Failure, ServerScenario } from 'faultlab';
import type { Experiment, Guarantee } from '../consistency/contract.ts';
import { acquitted, emptyControl, malformed } from '../consistency/findings.ts';
import { NODES, whyMalformed } from '../consistency/form.ts';
import { folded, isOk, type Recorded, reads } from '../consistency/record.ts';
import { judge } from '../consistency/verdict.ts';
import { REMEMBERS } from './clients.ts';
import { perform } from './perform.ts';

const BUDGET = { operationsMax: 12, faultsMax: 3, hasTransactions: false };

interface Trial extends Pick<ServerScenario, 'id' | 'title' | 'points' | 'lookAt'> {
  /** The function of the submission that returns it. */
  readonly experiment: string;
  readonly remember: keyof typeof REMEMBERS;
  readonly claim: Guarantee;
}

export function trial(given: Trial): ServerScenario<'etcd'> {
  const { id, title, points, lookAt } = given;
  // Nothing is drawn, so a second seed would show the same.
  return {
    id,
    title,
    points,
    lookAt,
    nodes: NODES.length,
    seeds: { test: 1, grade: 1 },
    run: (drill) => hold(drill, given),
  };
}

async function hold(drill: Drill<'etcd'>, given: Trial): Promise<void> {
  const experiment = await drill.call<Experiment>(given.experiment);
  const problem =
    whyMalformed(experiment, given.experiment, BUDGET) ??
    whyNotOnEtcd(experiment, given.experiment);
  if (problem !== undefined) drill.fail(malformed(problem));
  const { serializable, linearizable } = await perform(
    drill,
    experiment,
    REMEMBERS[given.remember],
  );

  const control = judge(linearizable, 'linearizable');
  if (control.type === 'broken')
    throw new Error(`linearizable reads were convicted: ${control.proof.join(' ')}`);
  const verdict = judge(serializable, given.claim);
  // Not of the kind `liveness`: a busy machine explains none of these.
  if (verdict.type !== 'broken')
    drill.fail({ ...whyAcquitted(serializable, given), kind: 'contract' });
  const empty = emptyControl(linearizable, 'etcd with linearizable reads');
  if (empty !== undefined)
    drill.fail({
      ...empty,
      kind: 'contract',
      lookAt: 'do a write and a read go to a member that has a majority?',
    });

  const asked = linearizable.operations.filter(reads);
  const price = `Linearizable reads held; ${asked.filter(isOk).length} of ${asked.length} got an answer.`;
  for (const text of [...verdict.proof, price])
    for (const line of folded(text, { width: 74, indent: 2 })) drill.reportMetric(line);
}

function whyNotOnEtcd({ faults = [] }: Experiment, name: string): string | undefined {
  const other = faults.findIndex((fault) => fault.do !== 'isolate');
  return other < 0
    ? undefined
    : `${name}.faults[${other}].do is "${faults[other]!.do}"; allowed on etcd: isolate`;
}

function whyAcquitted(recorded: Recorded, { experiment, remember, claim, lookAt }: Trial): Failure {
  const store = `etcd with clients that remember ${remember}`;
  const failure = {
    lookAt,
    ...acquitted(recorded, { experiment, store, claim, needsFault: true }),
  };
  const refused = recorded.operations.find(({ answer }) => answer.outcome === 'fail');
  if (refused === undefined) {
    if (failure.ruleId !== 'blame-unclear') return failure;
    return {
      ...failure,
      lookAt: `${failure.lookAt} An old value may be a write that was applied late; a read that returns nothing leaves no such doubt.`,
    };
  }
  return {
    ...failure,
    ruleId: 'stale-answer-refused',
    evidence: `${experiment} does not convict ${store}: in operation ${refused.id}, ${refused.client} noticed that ${refused.node} was behind`,
    lookAt,
  };
}
