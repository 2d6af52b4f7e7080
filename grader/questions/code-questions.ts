/** Questions about which code of the submission did something, and what caused it. */
import type { QuestionDraft, QuestionGenerator, RunEvent, RunRecord } from '../lab/question.ts';
import { seconds } from '../results/text.ts';
import { citeEvent, formatBody } from './format.ts';
import { question } from './question.ts';

const lineOf = (location: string) => location.split(':').slice(0, 2).join(':');

/**
 * Asks which line of the student's code sent a message. If all messages of a method leave from one
 * line, which a search for `call(` would find, it asks which caller reached that line this time.
 */
export function whichLine({ method }: { readonly method?: string } = {}): QuestionGenerator {
  return question('line', (run) => {
    const sends = run
      .all('send')
      .filter((e) => e.details.wire?.kind === 'request' && run.locationsOf(e).length > 0)
      .filter((e) => method === undefined || e.details.method === method);
    const methods = [...new Set(sends.map((e) => e.details.method ?? ''))];
    const divergences = methods.flatMap((name) => {
      const methodSends = sends.filter((e) => e.details.method === name);
      return divergenceOf(run, methodSends) ?? [];
    });
    // The more call sites there are, the harder the answer is to guess.
    const [divergence] = divergences.sort((a, b) => b.sendsByLine.size - a.sendsByLine.size);
    return divergence && draftCallSiteQuestion(run, divergence);
  });
}

/** The point at which the call stacks of several sends diverge. */
interface CallStackDivergence {
  /** The frames that all these sends have in common, from the sending line outwards. */
  readonly commonFrames: readonly string[];
  /** The sends, grouped by the line of their next frame. */
  readonly sendsByLine: ReadonlyMap<string, readonly RunEvent[]>;
}

function divergenceOf(run: RunRecord, sends: readonly RunEvent[]): CallStackDivergence | undefined {
  const stacks = sends.map((e) => run.locationsOf(e).map(lineOf));
  const depthMax = Math.max(0, ...stacks.map((stack) => stack.length));
  for (let depth = 0; depth < depthMax; depth++) {
    const sendsByLine = new Map<string, RunEvent[]>();
    stacks.forEach((stack, i) => {
      const line = stack[depth];
      if (line === undefined) return;
      sendsByLine.set(line, [...(sendsByLine.get(line) ?? []), sends[i] as RunEvent]);
    });
    if (sendsByLine.size > 1)
      return { commonFrames: stacks[0]?.slice(0, depth) ?? [], sendsByLine };
  }
  return undefined;
}

function draftCallSiteQuestion(
  run: RunRecord,
  { commonFrames, sendsByLine }: CallStackDivergence,
): QuestionDraft | undefined {
  const rng = run.rng('line');
  // Avoid the most frequent call site, which would be an easy guess.
  const callSites = [...sendsByLine].sort((a, b) => a[1].length - b[1].length);
  const [line, sends] = rng.pick(callSites.slice(0, Math.max(1, callSites.length - 1)));
  const send = rng.pick(sends);
  const formatLine = (location: string) => `${location}  ${run.sourceOf(location)}`;
  const otherCandidates = callSites.map(([other]) => other).filter((other) => other !== line);
  const cause = run.causeOf(send);
  const causeSentence = cause === undefined ? '' : ` The node was busy with ${citeEvent(cause)}.`;
  const fact = `#${send.number} was sent by way of ${formatLine(line)}.${causeSentence}`;
  const [sendingLine] = commonFrames;
  const { wire } = send.details;
  const message = `${citeEvent(send)}: ${formatBody(send)}.`;
  if (sendingLine === undefined || otherCandidates.length < 2) {
    const prompt =
      sendingLine === undefined ? 'Which line of your code sent it?' : 'Which line led there?';
    const sendingLineSentence =
      sendingLine === undefined ? '' : ` It left your code at ${sendingLine}.`;
    return {
      text: `${message}${sendingLineSentence} ${prompt}`,
      fact,
      about: [send],
      answer: { line },
    };
  }
  const text = `${message} Each ${wire?.method} leaves your code at ${sendingLine}. Which line led there this time?`;
  return {
    text,
    fact,
    about: [send],
    answer: { choice: formatLine(line), wrong: otherCandidates.map(formatLine) },
  };
}

/** A shorter causal chain is obvious, and a longer one is tedious to follow. */
const CHAIN_LENGTH_MIN = 6;
const CHAIN_LENGTH_MAX = 14;
const ENDS_SAMPLED = 100;

/** The kinds of events that start a causal chain. */
const ROOT_KINDS = new Set(['timer', 'call', 'boot', 'restart', 'timeout']);

/**
 * Returns the causal chain that ends in `event`, oldest first. The predecessor of a delivery is its
 * send; that of any other event is the one that its node was handling.
 */
export function causalChainOf(run: RunRecord, event: RunEvent): RunEvent[] {
  const chain = [event];
  for (let last: RunEvent | undefined = event; last !== undefined;) {
    if (last.kind === 'deliver') last = run.sendOf(last.details.message ?? -1);
    else if (ROOT_KINDS.has(last.kind)) last = undefined;
    else last = run.causeOf(last);
    if (last === undefined || chain.length > 200) break;
    chain.push(last);
  }
  return chain.reverse();
}

/**
 * Asks which timer, call or boot started the chain of messages that led to an event. `pick` selects
 * the candidate events, by default all outputs. Rare events make better questions.
 */
export function whatCaused({
  pick = (event) => event.kind === 'emit',
}: {
  readonly pick?: (event: RunEvent, run: RunRecord) => boolean;
} = {}): QuestionGenerator {
  return question('began', (run) => {
    const ends = run.events.filter((event) => pick(event, run));
    const chains = run
      .sample(ends, ENDS_SAMPLED)
      .map((event) => causalChainOf(run, event))
      .filter(({ length }) => length >= CHAIN_LENGTH_MIN && length <= CHAIN_LENGTH_MAX)
      .filter(([root]) => ROOT_KINDS.has(root?.kind ?? ''));
    if (chains.length === 0) return undefined;
    const longestChains = run
      .sample(chains, 10)
      .sort((a, b) => b.length - a.length)
      .slice(0, 3);
    const chain = run.rng('began').pick(longestChains);
    const [root, end] = [chain[0] as RunEvent, chain.at(-1) as RunEvent];
    const otherRoots = run.events
      .filter((e) => ROOT_KINDS.has(e.kind) && e.number < end.number && e.number !== root.number)
      .filter((e) => !chain.includes(e) && e.atMs !== root.atMs);
    const intermediateCount = chain.length - 2;
    return {
      text: `${citeEvent(end)}. What set this off? Go back step by step, over ${intermediateCount} events: to what the node was busy with when it did this, to the sending of that, and so on.`,
      fact: `${citeEvent(root)} set off: ${chain
        .slice(1)
        .map(({ number, atMs }) => `#${number} (${seconds(atMs)})`)
        .join(' → ')}.`,
      about: [root, end],
      answer: {
        choice: citeEvent(root),
        wrong: lastPerNodeAndKind(otherRoots.slice(-12)).map(citeEvent),
        spare: nearestTo(root, otherRoots).map(citeEvent),
      },
      // The latest timer or call would be the obvious guess.
      typedAnswer: otherRoots.some(({ number }) => number > root.number)
        ? { event: root }
        : undefined,
    };
  });
}

const NEAREST_MAX = 30;

/** The events that are nearest to one, before or after it. */
export const nearestTo = ({ number }: RunEvent, events: readonly RunEvent[]): RunEvent[] =>
  events
    .toSorted((a, b) => Math.abs(a.number - number) - Math.abs(b.number - number))
    .slice(0, NEAREST_MAX);

/** The last event of each node and kind, latest first. */
export function lastPerNodeAndKind(events: readonly RunEvent[]): RunEvent[] {
  const seenKeys = new Set<string>();
  return [...events].reverse().filter(({ node, kind }) => {
    const key = `${node} ${kind}`;
    return !seenKeys.has(key) && seenKeys.add(key);
  });
}
