/** Close-ups that stores on a Raft share: the way of a write that is lost or doubled, and where two replicas part. */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';

import { between, type Exchange, LATE_MS, mentions, withoutRepeats } from './exchanges.ts';
import { causeIn } from './store-causes.ts';
import {
  type Applied,
  type Called,
  isOk,
  isTaken,
  requestIn,
  type StoreTrace,
} from './store-trace.ts';

/** `301.305.` has the pieces `301.` and `305.`; each is written once in a run. */
const piecesOf = (value: unknown): string[] => JSON.stringify(value)?.match(/\d+\./g) ?? [];

/** The requests of operations, and the given entries. What a client does by itself is told, too. */
export function wayOf(
  store: StoreTrace,
  calls: readonly Called[],
  entries: readonly Applied[] = [],
): TimelineEntry[] {
  const requests = calls.flatMap((call) => store.requestsOf(call).filter(isTaken));
  const unfounded = calls.flatMap((call) => {
    const own = store.requestsOf(call);
    if (own.some((one) => isOk(one) && !one.isLost) || !Number.isFinite(call.returnAtMs)) return [];
    const why =
      own.length === 0 ? 'without a request' : `though none of ${own.length} requests got ok`;
    return { atMs: call.returnAtMs, text: `${call.method} of ${call.client} resolves ${why}` };
  });
  return withoutRepeats([...store.told(requests, entries), ...unfounded]);
}

/** The operations of the contradiction, and the write of a piece that is doubled or that nothing explains. */
export function suspectsOf({ finding: { core = [] } }: FailedRun, store: StoreTrace): Called[] {
  const calls = core.slice(-3).flatMap((one) => store.callAt(one));
  const [first = [], second] = calls
    .filter(({ method }) => method === 'get')
    .map(({ value }) => piecesOf(value));
  if (calls.some(({ method }) => method !== 'get')) return calls;
  const piece =
    first.find((one, i) => first.indexOf(one) < i) ??
    second?.findLast((one) => first.includes(one)) ??
    first.at(-1);
  return [...store.calls.filter(({ args }) => args.at(-1) === piece), ...calls];
}

/** Follows the operations through the log. `more` is what else may have touched their key. */
export function contradiction(
  store: StoreTrace,
  calls: readonly Called[],
  more: readonly Applied[] = [],
): Diagnosis {
  const isMeanwhile = between(
    Math.min(...calls.map(({ atMs }) => atMs)),
    Math.max(...calls.map(({ returnAtMs }) => returnAtMs)),
  );
  const writes = calls.filter(({ method }) => method !== 'get');
  const entriesOf = ({ args }: Called) =>
    store.entries.filter(({ command }) => args.every((arg) => mentions(command, String(arg))));
  const asked = calls.flatMap((call) => store.requestsOf(call).filter(isTaken));
  const restores = store.applied.filter(
    ({ isRestored, node }) => isRestored && asked.some(({ to }) => to === node),
  );
  // What a server had just applied when it answered for an entry that never came.
  const instead = writes
    .filter((write) => entriesOf(write).length === 0)
    .flatMap((write) => store.requestsOf(write))
    .flatMap(({ to, reply }) =>
      store.applied.filter(({ node, atMs }) => node === to && atMs === reply?.atMs).slice(0, 3),
    );
  // A write that is taken for a repetition: of what?
  const beforeSkipped = writes.flatMap((write) => {
    const [entry] = entriesOf(write).filter(between(write.atMs));
    if (write.method === 'cas' || entry === undefined || entry.state !== entry.before) return [];
    return store.entries
      .filter(({ node, index }) => node[0] === entry.node[0] && index < entry.index)
      .slice(-2);
  });
  const entries = [...writes.flatMap(entriesOf), ...restores, ...instead, ...more].filter(
    isMeanwhile,
  );
  const lags = asked.flatMap((one) => lagAt(store, one));
  return {
    title: 'What became of these operations',
    moments: [...wayOf(store, calls, [...beforeSkipped, ...entries]), ...lags],
    lookAt: causeIn(store, calls),
  };
}

/** For a get that a server answers while others of its group are ahead. */
function lagAt(
  store: StoreTrace,
  { to, args, atMs, arrivedMs = atMs, reply }: Exchange,
): TimelineEntry[] {
  if (reply === undefined || requestIn(args)?.operation.kind !== 'get') return [];
  const ownAt = (ms: number) =>
    store.applied.findLast((one) => one.node === to && one.atMs <= ms)?.index ?? 0;
  const ahead = store.entries.findLast((one) => one.node[0] === to[0] && one.atMs <= atMs);
  if (ahead === undefined || ahead.index <= ownAt(atMs)) return [];
  const text = `${to} answers, having applied ${ownAt(reply.atMs)}; when the get was sent it was at ${ownAt(atMs)}, and ${ahead.node} at ${ahead.index}; ${store.heardWords(to, arrivedMs, reply.atMs)}`;
  return [{ atMs: reply.atMs, text }];
}

/** The step at which two replicas part, on both. */
function parting({ about: { nodes } }: FailedRun, store: StoreTrace): Diagnosis | undefined {
  const ofGroup = store.entries.filter(({ node }) => node[0] === nodes[0]?.[0]);
  const firstOf = ({ index }: Applied) => ofGroup.find((one) => one.index === index);
  const own = store.applied.filter(({ node }) => node === nodes[0]);
  const odd = own.find((one) => one.state !== firstOf(one)?.state);
  const first = odd && firstOf(odd);
  if (odd === undefined || first === undefined) return undefined;
  const title = `Where ${odd.node} and ${first.node} part`;
  const request = requestIn(first.command);
  const earlier = ofGroup.filter(({ index, command }) => {
    const other = requestIn(command);
    return (
      !odd.isRestored &&
      request &&
      index < odd.index &&
      other?.client === request.client &&
      other.seq === request.seq
    );
  });
  const same = ofGroup.find(({ state, node }) => node !== odd.node && state === odd.state);
  const like = same
    ? [
        {
          atMs: odd.atMs,
          text: `${odd.node} now holds what ${same.node} held after entry ${same.index}`,
        },
      ]
    : [];
  const previous = own.filter((one) => one.index === odd.index - 1).slice(-1);
  const answered = store.exchanges.filter(
    (one) =>
      one.to === first.node &&
      isTaken(one) &&
      one.reply &&
      between(first.atMs - 5, first.atMs)(one.reply),
  );
  // What the group had under way when the snapshot was taken.
  const pending = ofGroup.filter(
    ({ index, command }) => index <= odd.index && command && !requestIn(command),
  );
  const restored = own.filter((one) => one.isRestored && one.atMs <= odd.atMs).slice(-1);
  const steps = odd.isRestored
    ? store.told([], [...pending.slice(-2), odd])
    : store.told(answered.slice(-2), [...earlier, ...restored, ...previous, first, odd]);
  const lookAt = odd.isRestored
    ? whyRestoredOddly(odd, same)
    : whyAppliedOddly(first, {
        isRepeated: earlier.length > 0,
        isFresh: restored.length === 0,
      });
  return { title, moments: [...steps, ...like], lookAt };
}

/** `same` is where another replica had the state that `odd` has restored. */
function whyRestoredOddly(odd: Applied, same: Applied | undefined): string | undefined {
  const offset = (same?.index ?? Number.POSITIVE_INFINITY) - odd.index;
  if (Math.abs(offset) < 10)
    return `the snapshot of index ${odd.index} has the state after entry ${same?.index}: when is its text made, and which index goes with it?`;
  return odd.before !== undefined && odd.state !== odd.before && same === undefined
    ? `${odd.node} had a state of its own before: what does restore keep of that?`
    : undefined;
}

function whyAppliedOddly(
  first: Applied,
  { isRepeated, isFresh }: { isRepeated: boolean; isFresh: boolean },
): string | undefined {
  if (isRepeated)
    return 'this request is in the log twice: which replicas notice that, and is it in apply?';
  if (!isFresh) return undefined;
  if (first.command === null)
    return `entry ${first.index} is no command, and ${first.node} holds more after it: what changes the state outside of apply?`;
  return undefined;
}

/** What a server had applied, and was last asked. */
function beforeThrow(
  { about: { nodes, atMs } }: FailedRun,
  store: StoreTrace,
): Diagnosis | undefined {
  const [node = ''] = nodes;
  const own = store.applied.filter((one) => one.node === node);
  const steps = own.filter(({ command }) => command && !requestIn(command));
  const asked = store.exchanges.filter(
    (one) =>
      one.to === node && isTaken(one) && one.reply === undefined && one.atMs > atMs - LATE_MS,
  );
  const moments = store.told(asked.slice(-1), [...steps.slice(-3), ...own.slice(-1)]);
  return moments.length === 0 ? undefined : { title: `The last steps of ${node}`, moments };
}

/** The end of a conversation, with refusals and repetitions. */
export const lastRequests = (
  store: StoreTrace,
  title: string,
  exchanges: readonly Exchange[],
): Diagnosis => ({
  title,
  moments: withoutRepeats(store.told(exchanges.slice(-200))).slice(-7),
});

/** For the rules that both labs have. */
export function storeCloseUp(run: FailedRun, store: StoreTrace): Diagnosis | undefined {
  const client = run.about.nodes.find((node) => node.startsWith('c'));
  const calls = store.calls.filter((one) => client === undefined || one.client === client);
  const last = calls.at(-1);
  if (run.finding.ruleId === 'one-state') return parting(run, store);
  if (run.finding.ruleId === 'node-threw') return beforeThrow(run, store);
  if (last === undefined) return undefined;
  switch (run.finding.ruleId) {
    case 'linearizability':
      return contradiction(store, suspectsOf(run, store));
    case 'one-client': {
      const ofKey = calls.filter(({ args }) => args[0] === last.args[0]).slice(-4);
      return {
        title: 'The requests that led there',
        moments: wayOf(store, ofKey),
        lookAt: causeIn(store, ofKey),
      };
    }
    case 'not-logged':
    case 'minority-answered':
      return {
        title: `The ${last.method} of ${last.client}`,
        moments: wayOf(store, [last]),
        lookAt: causeIn(store, [last]),
      };
    case 'no-answer':
      return lastRequests(
        store,
        `Last requests of ${last.client} for this ${last.method}`,
        store.requestsOf(last),
      );
    case 'leader-forgotten':
      return lastRequests(
        store,
        `Last requests of ${last.client}`,
        store.exchanges.filter(({ from }) => from === last.client),
      );
    default:
      return undefined;
  }
}
