/**
 * Shows what a proposer or a leader did in one ballot, from its first prepare on: what the promises
 * reported, for which slots it then proposed, and what became of one slot. A leader's mistake is
 * usually made in these first steps, long before the log is seen to be stuck or wrong.
 */
import type { InvariantContext } from 'faultlab';
import { callsOf, formatTimestamp } from '../../kit/calls.ts';
import type { Ballot, Prepare, Promised, Proposal, Refusal, Slot } from '../contract.ts';
import { formatBallot, formatValue } from './format.ts';

const WIDTH = 76;
const RANGES_MAX = 5;

interface Call<Args, Ok> {
  readonly atMs: number;
  readonly to: string;
  readonly args: Args;
  readonly reply?: { readonly body: Ok | Refusal; readonly afterMs: number };
}

type RunState = Pick<InvariantContext, 'state'>;

/** The calls to acceptors in a ballot. `checks/well-formed.ts` has checked their types. */
function callsInBallot<Args extends { readonly ballot: Ballot }, Ok>(
  run: RunState,
  method: 'prepare' | 'accept',
  { round, node }: Ballot,
): Call<Args, Ok>[] {
  const calls = callsOf(run).filter(
    (call) => call.method === method && call.from === node && call.to.startsWith('a'),
  );
  return (calls as unknown[] as Call<Args, Ok>[]).filter(({ args }) => args.ballot.round === round);
}

/** `#0, #2–#5` */
function formatSlots(slots: readonly Slot[]): string {
  const slotSet = new Set(slots);
  const rangeStarts = [...slotSet].filter((slot) => !slotSet.has(slot - 1)).sort((a, b) => a - b);
  const ranges = rangeStarts.map((first) => {
    let last = first;
    while (slotSet.has(last + 1)) last++;
    return last === first ? `#${first}` : `#${first}–#${last}`;
  });
  return [...ranges.slice(0, RANGES_MAX), ...(ranges.length > RANGES_MAX ? ['…'] : [])].join(', ');
}

type Step = readonly [atMs: number, text: string];

/** The first reply of each acceptor, in the order of their arrival. */
function replySteps<Args, Ok extends { readonly ok: true }>(
  calls: readonly Call<Args, Ok>[],
  describeOk: (reply: Ok) => string,
): Step[] {
  const replies = calls
    .flatMap(({ atMs, to, reply }) => (reply ? [{ atMs: atMs + reply.afterMs, to, ...reply }] : []))
    .sort((a, b) => a.atMs - b.atMs);
  return replies
    .filter((reply) => reply === replies.find(({ to }) => to === reply.to))
    .map(({ atMs, to, body }) => [
      atMs,
      `${to} ${body.ok ? describeOk(body) : `refuses for ${formatBallot(body.promised)}`}`,
    ]);
}

function describePromise({ accepted }: Promised, slot: Slot): string {
  if (accepted.length === 0) return 'promises, and reports nothing';
  const proposal = accepted.find((each) => each.slot === slot);
  const detail = proposal
    ? ` #${slot} as ${formatValue(proposal.value)} in ${formatBallot(proposal.ballot)}, among`
    : '';
  return `promises, and reports${detail} ${formatSlots(accepted.map((each) => each.slot))}`;
}

function slotSteps(accepts: readonly Call<Proposal, { readonly ok: true }>[], slot: Slot): Step[] {
  const [first] = accepts;
  const lastMs = accepts.at(-1)?.atMs ?? 0;
  if (first === undefined) return [];
  const retryText = lastMs > first.atMs ? `, and last does so at ${formatTimestamp(lastMs)}` : '';
  const noReplyText = accepts.some(({ reply }) => reply) || retryText === '' ? '' : '; no reply';
  return [
    [
      first.atMs,
      `proposes ${formatValue(first.args.value)} for #${slot}${retryText}${noReplyText}`,
    ],
    ...replySteps(accepts, () => `accepts #${slot}`),
  ];
}

/** The diagram of a finding about `slot`. It is empty if the run has not recorded its calls. */
export function describeTakeover(run: RunState, ballot: Ballot, slot: Slot): string[] {
  const prepares = callsInBallot<Prepare, Promised>(run, 'prepare', ballot);
  const accepts = callsInBallot<Proposal, { readonly ok: true }>(run, 'accept', ballot);
  const [first] = prepares;
  if (first === undefined) return [];
  const slotAccepts = accepts.filter(({ args }) => args.slot === slot);
  const steps: Step[] = [
    [first.atMs, `prepares from #${first.args.from}`],
    ...replySteps(prepares, (promise) => describePromise(promise, slot)),
    ...slotSteps(slotAccepts, slot),
  ];
  const refusedCalls = [...prepares, ...accepts].filter(({ reply }) => reply?.body.ok === false);
  const [refusal] = replySteps<unknown, { readonly ok: true }>(refusedCalls, () => '');
  if (refusal && !steps.some(([atMs]) => atMs === refusal[0])) steps.push(refusal);
  const proposedSlots = formatSlots(accepts.map(({ args }) => args.slot)) || 'no slot';
  const lines = [
    `Steps of ${ballot.node} in ballot ${formatBallot(ballot)}:`,
    ...steps.sort(([a], [b]) => a - b).map(([atMs, text]) => `  ${formatTimestamp(atMs)} ${text}`),
    `  In all, it proposed for ${proposedSlots}${slotAccepts.length === 0 ? `; not for #${slot}` : ''}`,
  ];
  return lines.map((line) => (line.length > WIDTH ? `${line.slice(0, WIDTH - 1)}…` : line));
}
