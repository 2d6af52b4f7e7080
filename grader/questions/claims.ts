/**
 * Finds the factual claims in a note or a write-up, and checks them against the run. The recognized forms are
 * `#120 happened before #214`, `#120 and #214 are concurrent`, `#120 set off #214`,
 * `#120 (1.204 s)`, `37 appendEntries were sent` and `without #120, #214 comes at 1.254 s`. All
 * other prose is left to human readers.
 */
import type { RunEvent, RunRecord } from '../lab/question.ts';
import { sanitize } from '../results/sanitize.ts';
import { seconds } from '../results/text.ts';
import { causalChainOf } from './code-questions.ts';
import { eventMatcherFor } from './what-if.ts';

export type ClaimKind = 'event' | 'before' | 'concurrent' | 'cause' | 'time' | 'count' | 'without';

export interface WriteUpClaim {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly kind: ClaimKind;
  readonly text: string;
  /** What actually happened, or '' if the claim holds. */
  readonly wrong: string;
}

type ClaimChecker = (run: RunRecord, match: readonly string[]) => string | Promise<string>;

interface ClaimPattern {
  readonly kind: ClaimKind;
  readonly pattern: RegExp;
  /** Returns what actually happened, or '' if the claim holds. */
  readonly check: ClaimChecker;
}

/** The tolerance for times in a write-up, which may be rounded. */
const TIME_TOLERANCE_MS = 1;

const CLAIM_PATTERNS: readonly ClaimPattern[] = [
  {
    kind: 'without',
    pattern:
      /without #(\d+),? #(\d+) (?:(never comes)|comes (?:at (\d+(?:\.\d+)?) s|(as it did)))/gi,
    check: checkCounterfactual,
  },
  {
    kind: 'before',
    pattern: /#(\d+) happened before #(\d+)/gi,
    check: (run, [a, b]) =>
      orderOf(run, a, b) === 'before' ? '' : `#${a} ${describeOrder(run, a, b)} #${b}`,
  },
  {
    kind: 'concurrent',
    pattern: /#(\d+) and #(\d+) are concurrent/gi,
    check: (run, [a, b]) =>
      orderOf(run, a, b) === 'concurrent' ? '' : `#${a} ${describeOrder(run, a, b)} #${b}`,
  },
  {
    kind: 'cause',
    pattern: /#(\d+) set off #(\d+)/gi,
    check(run, [a, b]) {
      const chain = causalChainOf(run, eventOf(run, b) as RunEvent);
      if (chain.some(({ number }) => number === Number(a))) return '';
      const numbers = chain.slice(0, -1).map(({ number }) => `#${number}`);
      if (numbers.length === 0) return `no earlier event set off #${b}`;
      return `what set off #${b} is ${numbers.join(' → ')}`;
    },
  },
  {
    kind: 'time',
    pattern: /#(\d+) (?:\(|at )(\d+(?:\.\d+)?) s\)?/gi,
    check(run, [a, claimedSeconds]) {
      const { atMs } = eventOf(run, a) as RunEvent;
      return Math.abs(atMs - 1000 * Number(claimedSeconds)) <= TIME_TOLERANCE_MS
        ? ''
        : `#${a} was at ${seconds(atMs)}`;
    },
  },
  {
    kind: 'count',
    pattern: /(\d+) (\w+)(?: requests)? were sent/gi,
    check(run, [count, method = '']) {
      const sends = run.all('send').filter(({ details: { wire } }) => {
        const isNamed =
          wire?.kind === 'request' && [wire.method, `${wire.method}s`].includes(method);
        return method === 'messages' || isNamed;
      });
      return sends.length === Number(count) ? '' : `${sends.length} ${method} were sent`;
    },
  },
];

const EVENT_REFERENCE = /#(\d+)\b/g;

/**
 * Checks all claims in a text, in line order. Markdown comments are ignored. Claims of the `skipped`
 * kinds are listed, but not checked.
 */
export async function checkClaims(
  run: RunRecord,
  text: string,
  skipped: readonly ClaimKind[] = [],
): Promise<WriteUpClaim[]> {
  const claims: WriteUpClaim[] = [];
  for (const [i, line] of withoutComments(text).split('\n').entries()) {
    const addClaim = (kind: ClaimKind, match: string, correction: string) =>
      claims.push({ line: i + 1, kind, text: sanitize(match), wrong: correction });
    for (const [match] of unknownReferencesIn(run, line).slice(0, CLAIMS_MAX - claims.length))
      addClaim('event', match, `there are events #1 to #${run.events.length} in this run`);
    for (const { kind, pattern, check } of CLAIM_PATTERNS) {
      for (const [match, ...captures] of line.matchAll(pattern)) {
        if (unknownReferencesIn(run, match).length > 0) continue;
        if (claims.length >= CLAIMS_MAX) return claims;
        addClaim(kind, match, skipped.includes(kind) ? '' : await check(run, captures));
      }
    }
  }
  return claims;
}

/** Limits the work per write-up: each "without" claim costs a run. */
const CLAIMS_MAX = 60;

/** A block of code, a span of code, or a comment, which need not end. */
const CODE_OR_COMMENT = /^ *(`{3,}|~{3,}).*?^ *\1|`[^`\n]+`|<!--.*?(?:-->|(?!.))/gms;

/** Comments are blanked, so that lines keep their numbers. Within code, `<!--` is only text. */
export const withoutComments = (text: string): string =>
  text.replaceAll(CODE_OR_COMMENT, (piece) =>
    piece.startsWith('<!--') ? piece.replaceAll(/[^\n]/g, '') : piece,
  );

const eventOf = (run: RunRecord, number: string | undefined) => run.events[Number(number) - 1];

const unknownReferencesIn = (run: RunRecord, text: string) =>
  [...text.matchAll(EVENT_REFERENCE)].filter(([, number]) => !eventOf(run, number));

function orderOf(run: RunRecord, a: string | undefined, b: string | undefined) {
  const [first, second] = [eventOf(run, a), eventOf(run, b)];
  return first && second ? run.order(first, second) : undefined;
}

function describeOrder(run: RunRecord, a: string | undefined, b: string | undefined): string {
  const order = orderOf(run, a, b);
  if (order === undefined)
    return 'is not on a node (a fault, say), or was lost, so it has no order with';
  return { before: 'happened before', after: 'happened after', concurrent: 'is concurrent with' }[
    order
  ];
}

async function checkCounterfactual(
  run: RunRecord,
  [a, b, neverPhrase, claimedSeconds, unchangedPhrase]: readonly string[],
): Promise<string> {
  const [send, target] = [eventOf(run, a), eventOf(run, b)] as [RunEvent, RunEvent];
  const { message } = send.details;
  if (send.kind !== 'send' || message === undefined) return `#${a} is not the sending of a message`;
  const counterpart = eventMatcherFor(run, target).find(await run.rerun({ drop: [message] }));
  const isClaimTrue =
    counterpart === undefined
      ? neverPhrase !== undefined
      : neverPhrase === undefined &&
        Math.abs(
          counterpart.atMs -
            (unchangedPhrase === undefined ? 1000 * Number(claimedSeconds) : target.atMs),
        ) <= TIME_TOLERANCE_MS;
  if (isClaimTrue) return '';
  return `without #${a}, #${b} ${counterpart === undefined ? 'never comes' : `comes at ${seconds(counterpart.atMs)}`}`;
}
