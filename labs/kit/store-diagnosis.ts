/**
 * Diagnoses for stores on Raft: the path of a lost or duplicated write, and the step at which two
 * replicas diverge.
 */
import type { Diagnosis, FailedRun, NodeId, TimelineEntry } from 'faultlab';

import { between, type Exchange, mentions, mergeRepeats } from './exchanges.ts';
import { firstWrongStep } from './store-causes.ts';
import { isAccepted, requestIn } from './store-requests.ts';
import type { AppliedStep, ClientCall, StoreTrace } from './store-trace.ts';

/** Splits `301.305.` into the tokens `301.` and `305.`. Each token is written once in a run. */
const tokensOf = (value: unknown): string[] => JSON.stringify(value)?.match(/\d+\./g) ?? [];

/**
 * A timeline of these operations' requests and of `entries`. It also shows operations that the
 * client resolved without a successful reply.
 */
export function timelineOf(
  store: StoreTrace,
  calls: readonly ClientCall[],
  entries: readonly AppliedStep[] = [],
): TimelineEntry[] {
  const requests = calls.flatMap((call) => store.requestsOf(call).filter(isAccepted));
  const unacknowledgedRows = calls.flatMap((call) => {
    const callRequests = store.requestsOf(call);
    if (store.hasReceivedOk(call) || !Number.isFinite(call.returnAtMs)) return [];
    const reason =
      callRequests.length === 0
        ? 'without a request'
        : `though none of ${callRequests.length} requests got ok`;
    const text = `${call.method} of ${call.client} resolves ${reason}`;
    return { atMs: call.returnAtMs, event: call.returnEvent, text };
  });
  return mergeRepeats([...store.timeline(requests, entries), ...unacknowledgedRows]);
}

/** The operations of the counterexample, plus the write of a duplicated or unexplained token. */
export function suspectCallsOf(
  { finding: { core = [] } }: FailedRun,
  store: StoreTrace,
): ClientCall[] {
  const calls = core.slice(-3).flatMap((operation) => store.callOf(operation));
  const [firstTokens = [], secondTokens] = calls
    .filter(({ method }) => method === 'get')
    .map(({ value }) => tokensOf(value));
  if (calls.some(({ method }) => method !== 'get')) return calls;
  const token =
    firstTokens.find((candidate, i) => firstTokens.indexOf(candidate) < i) ??
    secondTokens?.findLast((candidate) => firstTokens.includes(candidate)) ??
    firstTokens.at(-1);
  return [...store.calls.filter(({ args }) => args.at(-1) === token), ...calls];
}

/**
 * Follows the operations through the log. `relatedEntries` are other entries that may have touched
 * their key.
 */
export function diagnoseAnomaly(
  store: StoreTrace,
  calls: readonly ClientCall[],
  relatedEntries: readonly AppliedStep[] = [],
): Diagnosis {
  const isDuringCalls = between(
    Math.min(...calls.map(({ atMs }) => atMs)),
    Math.max(...calls.map(({ returnAtMs }) => returnAtMs)),
  );
  const writes = calls.filter(({ method }) => method !== 'get');
  const entriesOf = ({ args }: ClientCall) =>
    store.entries.filter(({ command }) => args.every((arg) => mentions(command, String(arg))));
  const requests = calls.flatMap((call) => store.requestsOf(call).filter(isAccepted));
  const restores = store.applied.filter(
    ({ isRestored, node }) => isRestored && requests.some(({ to }) => to === node),
  );
  // For a write that was acknowledged before it was applied, the entries applied at that instant.
  const entriesAtEarlyAck = writes.flatMap((write) =>
    store.requestsOf(write).flatMap(({ to, reply }) => {
      if (reply === undefined || entriesOf(write).some(between(0, reply.atMs))) return [];
      return store.applied
        .filter(({ node, atMs }) => node === to && atMs === reply.atMs)
        .slice(0, 3);
    }),
  );
  // For a write that was skipped as a duplicate, the entries that it may have been mistaken for.
  const entriesBeforeSkippedWrite = writes.flatMap((write) => {
    const [entry] = entriesOf(write).filter(between(write.atMs));
    if (write.method === 'cas' || entry === undefined || entry.state !== entry.before) return [];
    return store.entries
      .filter(({ node, index }) => node[0] === entry.node[0] && index < entry.index)
      .slice(-2);
  });
  const entries = [
    ...writes.flatMap(entriesOf),
    ...restores,
    ...entriesAtEarlyAck,
    ...relatedEntries,
  ].filter(isDuringCalls);
  const lagRows = requests.flatMap((exchange) => lagEntries(store, exchange));
  return {
    title: 'What became of these operations',
    moments: [...timelineOf(store, calls, [...entriesBeforeSkippedWrite, ...entries]), ...lagRows],
    hint: firstWrongStep(store, calls)?.hint,
  };
}

/** A timeline entry for a get that a server answers while others in its group are ahead of it. */
function lagEntries(
  store: StoreTrace,
  { to, args, atMs, arrivedMs = atMs, reply }: Exchange,
): TimelineEntry[] {
  if (reply === undefined || requestIn(args)?.operation.kind !== 'get') return [];
  const appliedIndexAt = (ms: number) => store.appliedIndexAt(to, ms);
  const latestEntry = store.entries.findLast(
    (entry) => entry.node[0] === to[0] && entry.atMs <= atMs,
  );
  if (latestEntry === undefined || latestEntry.index <= appliedIndexAt(atMs)) return [];
  const responders = store.heartbeatResponders(to, arrivedMs, reply.atMs).join(', ') || 'nobody';
  const text = `${to} answers, having applied ${appliedIndexAt(reply.atMs)}; when the get was sent it was at ${appliedIndexAt(atMs)}, and ${latestEntry.node} at ${latestEntry.index}; its heartbeats since the get came were answered by ${responders}`;
  return [{ atMs: reply.atMs, event: reply.event, text }];
}

/** Shows the step at which two replicas diverge, on both of them. */
function diagnoseDivergence(
  { about: { nodes } }: FailedRun,
  store: StoreTrace,
): Diagnosis | undefined {
  const groupEntries = store.entries.filter(({ node }) => node[0] === nodes[0]?.[0]);
  const firstApplyOf = ({ index }: AppliedStep) =>
    groupEntries.find((step) => step.index === index);
  const nodeSteps = store.applied.filter(({ node }) => node === nodes[0]);
  const divergentStep = nodeSteps.find((step) => step.state !== firstApplyOf(step)?.state);
  const first = divergentStep && firstApplyOf(divergentStep);
  if (divergentStep === undefined || first === undefined) return undefined;
  const title = `Where ${divergentStep.node} and ${first.node} part`;
  const request = requestIn(first.command);
  const earlierDuplicates = groupEntries.filter(({ index, command }) => {
    const other = requestIn(command);
    return (
      !divergentStep.isRestored &&
      request &&
      index < divergentStep.index &&
      other?.client === request.client &&
      other.seq === request.seq
    );
  });
  const matchingStep = groupEntries.find(
    ({ state, node }) => node !== divergentStep.node && state === divergentStep.state,
  );
  const sameStateRows = matchingStep
    ? [
        {
          atMs: divergentStep.atMs,
          event: divergentStep.event,
          text: `${divergentStep.node} now holds what ${matchingStep.node} held after entry ${matchingStep.index}`,
        },
      ]
    : [];
  const previous = nodeSteps.filter((step) => step.index === divergentStep.index - 1).slice(-1);
  const repliedExchanges = store.exchanges.filter(
    (exchange) =>
      exchange.to === first.node &&
      isAccepted(exchange) &&
      exchange.reply &&
      between(first.atMs - 5, first.atMs)(exchange.reply),
  );
  // The internal steps that the group had in progress when the snapshot was taken.
  const internalSteps = groupEntries.filter(
    ({ index, command }) => index <= divergentStep.index && command && !requestIn(command),
  );
  const lastRestore = nodeSteps
    .filter((step) => step.isRestored && step.atMs <= divergentStep.atMs)
    .slice(-1);
  const steps = divergentStep.isRestored
    ? store.timeline([], [...internalSteps.slice(-2), divergentStep])
    : store.timeline(repliedExchanges.slice(-2), [
        ...earlierDuplicates,
        ...lastRestore,
        ...previous,
        first,
        divergentStep,
      ]);
  const hint = divergentStep.isRestored
    ? explainRestoreDivergence(divergentStep, matchingStep)
    : explainApplyDivergence(first, {
        isDuplicate: earlierDuplicates.length > 0,
        restoredNode: [divergentStep, first].find((step) =>
          hasRestoredSince(store, step, earlierDuplicates[0]?.index ?? 0),
        )?.node,
      });
  return { title, moments: [...steps, ...sameStateRows], hint };
}

/** `matchingStep` is the step at which another replica had the state that was restored here. */
function explainRestoreDivergence(
  divergentStep: AppliedStep,
  matchingStep: AppliedStep | undefined,
): string | undefined {
  const offset = (matchingStep?.index ?? Number.POSITIVE_INFINITY) - divergentStep.index;
  if (Math.abs(offset) < 10)
    return `the snapshot of index ${divergentStep.index} has the state after entry ${matchingStep?.index}: when is that entry executed, when is the text made, and which index goes with it?`;
  // The trace does not tell a wrong text from a wrong restore, so the question names both.
  return matchingStep === undefined
    ? `${divergentStep.node} has restored keys that no other replica ever held: is all of the state in the text, and does restore replace all that was there?`
    : undefined;
}

/** Whether the node of `step` had by then restored a snapshot that covers `index`. */
const hasRestoredSince = (store: StoreTrace, { node, atMs }: AppliedStep, index: number) =>
  store.applied.some(
    (step) => step.isRestored && step.node === node && step.index >= index && step.atMs <= atMs,
  );

function explainApplyDivergence(
  first: AppliedStep,
  { isDuplicate, restoredNode }: { isDuplicate: boolean; restoredNode: NodeId | undefined },
): string | undefined {
  if (isDuplicate && restoredNode !== undefined)
    return `this request is in the log twice, and ${restoredNode} knows its first entry only from a snapshot: does apply recognise repetitions on every server, and if so, do the numbers of requests go into the snapshot and come out of it?`;
  if (isDuplicate)
    return 'this request is in the log twice: which replicas notice that, and is it in apply?';
  if (restoredNode !== undefined) return undefined;
  if (first.command === null)
    return `entry ${first.index} is no command, and ${first.node} holds more after it: what changes the state outside of apply?`;
  return undefined;
}

/** The last few exchanges, including refusals and retries. */
export const lastRequests = (
  store: StoreTrace,
  title: string,
  exchanges: readonly Exchange[],
): Diagnosis => ({
  title,
  moments: mergeRepeats(store.timeline(exchanges.slice(-200))).slice(-7),
});

/** The diagnosis for the rules that kv-raft and sharded-kv have in common. */
export function diagnoseStore(run: FailedRun, store: StoreTrace): Diagnosis | undefined {
  const client = run.about.nodes.find((node) => node.startsWith('c'));
  const calls = store.calls.filter((call) => client === undefined || call.client === client);
  const lastCall = calls.at(-1);
  if (run.finding.ruleId === 'one-state') return diagnoseDivergence(run, store);
  if (lastCall === undefined) return undefined;
  switch (run.finding.ruleId) {
    case 'linearizability':
      return diagnoseAnomaly(store, suspectCallsOf(run, store));
    case 'one-client': {
      const keyCalls = calls.filter(({ args }) => args[0] === lastCall.args[0]).slice(-4);
      return {
        title: 'The requests that led there',
        moments: timelineOf(store, keyCalls),
        hint: firstWrongStep(store, keyCalls)?.hint,
      };
    }
    case 'not-logged':
    case 'minority-answered':
      return { hint: firstWrongStep(store, [lastCall])?.hint };
    case 'no-answer':
      return lastRequests(
        store,
        `Last requests of ${lastCall.client} for this ${lastCall.method}`,
        store.requestsOf(lastCall),
      );
    case 'leader-forgotten':
      return lastRequests(
        store,
        `Last requests of ${lastCall.client}`,
        store.exchanges.filter(({ from }) => from === lastCall.client),
      );
    default:
      return undefined;
  }
}
