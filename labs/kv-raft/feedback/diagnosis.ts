/**
 * Explains a wrong answer by the first wrong step of the run. One bug fails many scenarios, so the
 * question follows from what the code did, and not from what the scenario was written to catch.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { type Exchange, exchangesOf, mentions } from '../../kit/exchanges.ts';
import { firstWrongStep } from '../../kit/store-causes.ts';
import { diagnoseAnomaly, diagnoseStore, suspectCallsOf } from '../../kit/store-diagnosis.ts';
import { isOk, requestIn, tryParseJson } from '../../kit/store-requests.ts';
import { type ClientCall, StoreTrace } from '../../kit/store-trace.ts';
import type { RaftRpcs } from '../../raft/contract.ts';

/** Rules whose violations are client-visible symptoms, which may appear long after the cause. */
const SYMPTOM_RULE_IDS = [
  'linearizability',
  'one-client',
  'not-kept',
  'not-logged',
  'minority-answered',
];

export function diagnose(run: FailedRun): Diagnosis | undefined {
  const store = storeTraceOf(run);
  const { ruleId } = run.finding;
  const diagnosis = diagnoseStore(run, store);
  if (diagnosis !== undefined && ruleId === 'no-answer')
    return { ...diagnosis, hint: explainMissingNoOp(run, store) };
  if (!SYMPTOM_RULE_IDS.includes(ruleId)) return diagnosis;
  const suspects = suspectsOfSymptom(run, store);
  const step = firstWrongStep(store, store.calls) ?? firstWrongRead(run, store, suspects);
  if (step === undefined) return diagnosis;
  const { call, hint } = step;
  if (diagnosis !== undefined && suspects.includes(call)) return { ...diagnosis, hint };
  const title = `The first wrong step of the run, in a call of ${call.method} by ${call.client}`;
  return { ...diagnoseAnomaly(store, [call]), title, hint };
}

/** The operations that the evidence is about. */
function suspectsOfSymptom(run: FailedRun, store: StoreTrace): ClientCall[] {
  if (run.finding.ruleId === 'linearizability') return suspectCallsOf(run, store);
  if (run.finding.ruleId === 'not-kept')
    return store.calls.slice(store.calls.findLastIndex(({ method }) => method !== 'get'));
  return store.calls.filter(({ client }) => run.about.nodes.includes(client)).slice(-1);
}

/** Only suspects are examined, as a correct server may answer a repeated get from its session. */
function firstWrongRead(run: FailedRun, store: StoreTrace, suspects: readonly ClientCall[]) {
  return suspects
    .map((call) => ({ call, hint: explainRead(run, store, call) }))
    .find(({ hint }) => hint !== undefined);
}

export const storeTraceOf = (run: Pick<FailedRun, 'trace'>) =>
  new StoreTrace(run, { decode: decodeCommand });

/** Maps a command in a custom format to the last request whose fields it contains. */
function decodeCommand(text: string, deliveredRequests: readonly Exchange[]): unknown {
  const parsed = tryParseJson(text);
  if (parsed === null || requestIn(parsed) !== undefined) return parsed;
  const isInCommand = ({ args }: Exchange) => {
    const request = requestIn(args);
    if (request === undefined || !text.includes(request.client)) return false;
    const { kind: _, ...fields } = request.operation;
    const tokens = [request.client, request.seq, ...Object.values(fields)];
    return tokens.every((token) => mentions(parsed, JSON.stringify(String(token)).slice(1, -1)));
  };
  return deliveredRequests.findLast(isInCommand)?.args ?? parsed;
}

/** Names the condition of a read (thesis §6.4) that did not hold when this get was answered. */
function explainRead({ trace }: FailedRun, store: StoreTrace, call: ClientCall) {
  const okExchange = store.requestsOf(call).findLast(isOk);
  if (call.method !== 'get' || okExchange?.reply === undefined) return undefined;
  const { to: server, arrivedMs = okExchange.atMs, reply } = okExchange;
  const servers = new Set(trace.flatMap(({ node }) => (node?.startsWith('n') ? node : [])));
  const responders = store.heartbeatResponders(server, arrivedMs, reply.atMs);
  if (2 * (responders.length + 1) <= servers.size)
    return `${server} answered this get though no majority had confirmed its lead since the get came: did it trust its role, a clock or an earlier confirmation?`;
  const requiredIndex = store.entries.findLast(({ atMs }) => atMs <= call.atMs)?.index ?? 0;
  return store.appliedIndexAt(server, reply.atMs) < requiredIndex
    ? `${server} answered this get before it had applied entry ${requiredIndex}: what ends the wait of a get, and when is the value looked up?`
    : undefined;
}

/** Explains a get that waits at a leader without an entry of its own term (thesis §6.4, step 1). */
function explainMissingNoOp({ trace }: FailedRun<{ rpcs: RaftRpcs }>, store: StoreTrace) {
  const appends = exchangesOf(trace, (method) => method === 'appendEntries').map(
    ({ from, args }) => ({ leader: from, ...args }),
  );
  const lastTerm = appends.reduce((highest, { term }) => Math.max(highest, term), 0);
  const appendsOfTerm = appends.filter(({ term }) => term === lastTerm);
  const leader = appendsOfTerm[0]?.leader;
  const hasOwnEntry = appendsOfTerm.some(({ entries }) => entries.at(-1)?.term === lastTerm);
  const isGetWaiting = store.calls
    .filter(({ method, returnAtMs }) => method === 'get' && !Number.isFinite(returnAtMs))
    .map((call) => store.requestsOf(call).findLast(({ to }) => to === leader))
    .some((request) => request?.arrivedMs !== undefined && request.reply === undefined);
  return isGetWaiting && !hasOwnEntry
    ? `${leader} has sent no entry of its term ${lastTerm}, and readIndex waits for one to commit: does a new leader of your Raft append a no-op (Raft §8)?`
    : undefined;
}
