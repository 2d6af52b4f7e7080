/**
 * The grader words its own rules, questions and hints for TypeScript. These are the replacements
 * for those that would be untrue in another language.
 */
import type { Finding } from '../results/report.ts';
import type { ForeignLanguage } from './language-names.ts';

/** They also serve the line protocol, so they suit any language. */
const PHRASES = [
  ['must not throw: an uncaught error', 'must not crash: a panic or an unhandled error'],
  ['a loop, or a chain of promises, never ended', 'a loop never ended'],
  [', and which catch swallows the error?', '?'],
  ['. The program went on, and later broke this rule: A node must keep to the contract', ''],
] as const;

const reworded = (text: string) =>
  PHRASES.reduce((result, [phrase, replacement]) => result.replace(phrase, replacement), text);

export function inForeignWords<T extends Omit<Finding, 'atMs'>>(finding: T): T {
  const { rule, evidence, lookAt } = finding;
  // The evidence of a limit quotes the rule that broke after it.
  const texts = { rule: reworded(rule), evidence: reworded(evidence) };
  return { ...finding, ...texts, ...(lookAt && { lookAt: reworded(lookAt) }) };
}

const LIMIT_HINTS = {
  'message-size': `A message of more than 1 MiB cannot be sent. Bound what goes into one message by its
size, not by the number of its items, and send the rest in further messages.`,
  'refused-call': `A call to the node was refused, and the evidence says why. Which of its arguments
is not what the library allows?`,
};

const endlessLoopHint = (remedy: string) =>
  `No time passes while your code runs, so a loop that waits for the clock, or for a field to change,
waits forever. ${remedy} If the run only used up its processor time, look for work that grows with
the data and is repeated in each event.`;

/** What replaces the sections of `labs/hints.md`, by rule. */
export const FOREIGN_HINTS: Readonly<Record<ForeignLanguage, Readonly<Record<string, string>>>> = {
  go: {
    ...LIMIT_HINTS,
    'node-threw': `A panic in any goroutine ends the process, so it ends the run. The evidence has the
file and the line. Look there for a map that was never made, a nil pointer, an index that an earlier
check no longer covers, or an error that was ignored.`,
    contract: `If a method is blocked at a \`Lock\`, ask who holds that mutex. Look for a path that
returns without \`Unlock\`, for a method that locks and calls another that locks too, and for a
\`Call\`, a \`Sleep\`, the disk or a channel between \`Lock\` and \`Unlock\`. If it is blocked at a
send, give the channel a buffer: its receiver may have left.

For any other breach, the evidence names the call, and \`contract.go\` says what is allowed.`,
    'endless-loop': endlessLoopHint('Block on a channel, a `sync.Cond` or `time.Sleep`.'),
  },
  python: {
    ...LIMIT_HINTS,
    'node-threw': `An exception that nobody catches ends the run. The evidence has the file and the
line. If it may happen in a correct run, as the \`TimeoutError\` of a call does, catch it there and
decide what it means. Otherwise you have found a mistake.

That holds for a task, too. A \`try\` around \`asyncio.create_task(…)\` catches nothing: put it inside
the coroutine.`,
    contract: `The node did what its interface forbids, and the evidence names the call. \`contract.py\`
and \`CONTRACT.md\` say what is allowed.`,
    'endless-loop': endlessLoopHint('Await an `asyncio.Event`, or a sleep of more than 0 seconds.'),
  },
};

export const isForeignHint = (text: string) =>
  Object.values(FOREIGN_HINTS).flatMap(Object.values).includes(text);
