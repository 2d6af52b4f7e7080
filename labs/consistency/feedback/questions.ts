/**
 * What `lab explain consistency` asks: what the student's experiments prove, and what price the
 * control store pays for its guarantee.
 */
import { callOf, type QuestionSet, question, type RunEvent, type RunRecord } from 'faultlab';
import { type CompletedOperation, formatActions, isOk } from '../checks/history.ts';
import { SESSION_GUARANTEES } from '../checks/stores.ts';
import type { ConsistencyContract } from '../checks/types.ts';
import { type Claim, checkClaim } from '../checks/verdict.ts';
import { type ClientName, GUARANTEES, ISOLATIONS } from '../contract.ts';
import type { Answer } from '../stores/protocol.ts';

type TracedOperation = CompletedOperation & { readonly call: RunEvent; readonly event: RunEvent };

/** A run performs the experiment on the suspect, then on the control, and then repeats it. */
function historiesOf(run: RunRecord<ConsistencyContract>): {
  suspect: TracedOperation[];
  control: TracedOperation[];
} {
  const tracedOperations = run.all('return').flatMap((event): TracedOperation[] => {
    const call = callOf(run, event);
    if (call?.details.called?.method !== 'operation') return [];
    const [id, node, actions] = call.details.called.args;
    const times = { atMs: call.atMs, calledMs: call.atMs, endedMs: event.atMs };
    return [
      {
        id,
        node,
        do: actions,
        client: event.node as ClientName,
        answer: event.details.answered?.value as Answer,
        call,
        event,
        ...times,
      },
    ];
  });
  const sortById = (operations: TracedOperation[]) => operations.sort((a, b) => a.id - b.id);
  const count = new Set(tracedOperations.map(({ id }) => id)).size;
  return {
    suspect: sortById(tracedOperations.slice(0, count)),
    control: sortById(tracedOperations.slice(count, 2 * count)),
  };
}

const describeOperation = (operation: TracedOperation) =>
  `operation ${operation.id} (${operation.client} on ${operation.node}: ${formatActions(operation.do)})`;
const eventsOf = (operations: readonly TracedOperation[]) =>
  operations.flatMap(({ call, event }) => [call, event]);
const latencyMs = ({ calledMs, endedMs }: TracedOperation) => Math.round(endedMs - calledMs);
const claimsViolatedBy = (operations: readonly TracedOperation[], claims: readonly Claim[]) =>
  claims.filter((claim) => checkClaim({ operations, faults: [] }, claim).type === 'broken');

const latencyQuestion = question('price', (run) => {
  const { suspect, control } = historiesOf(run);
  const slowest = control.toSorted((a, b) => latencyMs(b) - latencyMs(a))[0];
  const counterpart = suspect.find(({ id }) => id === slowest?.id);
  if (!slowest || !counterpart || latencyMs(slowest) < latencyMs(counterpart) + 30)
    return undefined;
  return {
    text: `On the suspect, ${describeOperation(counterpart)} took ${latencyMs(counterpart)} ms. How long does it take on the causal store?`,
    fact: `It took ${latencyMs(slowest)} ms: ${slowest.node} waited for a write that the session knew of. The price of the guarantee is the rest of the lag.`,
    about: eventsOf([slowest]),
    answer: { number: latencyMs(slowest), tolerance: 50, unit: 'ms' },
  };
});

const violationCountQuestion = (claims: readonly Claim[]) =>
  question('how-many-broken', (run) => {
    const { suspect } = historiesOf(run);
    const violatedClaims = claimsViolatedBy(suspect, claims);
    return {
      text: `How many of these does the history of the suspect break: ${claims.join(', ')}?`,
      fact: `It breaks ${violatedClaims.join(', ')}. A history that breaks a guarantee also breaks all that include it.`,
      about: eventsOf(suspect),
      answer: { number: violatedClaims.length, tolerance: 0, unit: 'guarantees' },
    };
  });

const weakestViolationQuestion = question('weakest-broken', (run) => {
  const { suspect } = historiesOf(run);
  const [weakest] = claimsViolatedBy(suspect, GUARANTEES);
  if (weakest === undefined) return undefined;
  const options = ['a session guarantee', ...GUARANTEES.slice(SESSION_GUARANTEES.length)];
  return {
    text: 'What is the weakest guarantee that the history of the suspect breaks?',
    fact: `It is "${weakest}". ${weakest === 'linearizable' ? 'If the times are ignored, one order explains every read.' : 'So the clients could prove the flaw without any clock.'}`,
    about: eventsOf(suspect),
    answer: { choice: options.includes(weakest) ? weakest : options[0]!, wrong: options },
  };
});

const controlOutcomeQuestion = question('on-control', (run) => {
  const { suspect, control } = historiesOf(run);
  const formatOutcome = (operation: TracedOperation) =>
    formatActions(operation.do, operation.answer);
  const operation = suspect.find(
    (each, i) => isOk(each) && formatOutcome(each) !== formatOutcome(control[i]!),
  );
  const counterpart = control.find(({ id }) => id === operation?.id);
  if (!operation || !counterpart) return undefined;
  const outcomes = {
    ok: 'it succeeds, with other values',
    fail: 'it is refused, and has no effect',
    unknown: 'its outcome stays unknown',
  };
  return {
    text: `On the suspect, ${describeOperation(operation)} succeeded. What becomes of it on the control?`,
    fact: `The suspect said "${formatOutcome(operation)}". The control said "${formatOutcome(counterpart)}", after ${latencyMs(counterpart)} ms.`,
    about: eventsOf([counterpart]),
    answer: {
      choice: outcomes[counterpart.answer.outcome],
      wrong: ['it succeeds in the same way', ...Object.values(outcomes)],
    },
  };
});

const failoverQuestion = question('takeover', (run) => {
  const { suspect } = historiesOf(run);
  const vote = run
    .all('deliver')
    .find(({ details: { wire } }) => wire?.method === 'vote' && wire.kind === 'reply');
  const cause =
    vote &&
    suspect
      .filter(({ node, endedMs }) => node === vote.node && endedMs > vote.atMs)
      .sort((a, b) => a.calledMs - b.calledMs)[0];
  if (!vote || !cause) return undefined;
  return {
    text: 'Which operation made a node of the suspect take over from the first leader?',
    fact: `It was ${describeOperation(cause)}. ${cause.node} forwarded it in vain, and then got a vote. A fault alone deposes nobody here.`,
    about: [vote],
    answer: {
      choice: describeOperation(cause),
      wrong: ['none: the fault alone did', ...suspect.map(describeOperation)],
    },
  };
});

export const explain: readonly QuestionSet[] = [
  { scenario: 'A2', questions: [latencyQuestion, violationCountQuestion(GUARANTEES)] },
  {
    scenario: 'B4',
    questions: [failoverQuestion, weakestViolationQuestion, controlOutcomeQuestion],
  },
  { scenario: 'B6', questions: [controlOutcomeQuestion] },
  { scenario: 'C3', questions: [controlOutcomeQuestion, violationCountQuestion(ISOLATIONS)] },
];
