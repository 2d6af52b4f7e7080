/**
 * Usage errors: requests that cannot work. The message says what went wrong, what is allowed and
 * what to do instead. They exit with code 2 and never print a stack trace.
 */

import { LabLoadError } from '../../grader/lab/load-error.ts';
import { wrap } from '../../grader/results/text.ts';
import { EncodingError } from '../../grader/text/decode.ts';
import { editDistance } from '../../grader/text/edit-distance.ts';

export interface UsageProblem {
  /** What went wrong, in one sentence that quotes the value: `there is no lab "rft"`. */
  readonly problem: string;
  /** The value that was given, to find the nearest allowed one. */
  readonly value?: string;
  readonly allowed?: readonly string[];
  /** What the user should do next: a command to run, or an instruction. */
  readonly advice: string;
}

export class UsageError extends Error {
  override readonly name = 'UsageError';

  /** @param details a string is the complete message, for example from another thread */
  constructor(details: UsageProblem | string) {
    if (typeof details === 'string') {
      super(details);
      return;
    }
    const { problem, value, allowed, advice } = details;
    const matches = value === undefined ? [] : closestMatches(value, allowed ?? []);
    const lines = [
      matches.length === 0 ? problem : `${problem}; did you mean ${matches.join(' or ')}?`,
    ];
    if (allowed !== undefined && allowed.length > 0) {
      const [first = '', ...rest] = wrap(allowed.join(', '), 69);
      lines.push(`  allowed: ${first}`, ...rest.map((line) => `           ${line}`));
    }
    lines.push(`  do: ${advice}`);
    super(lines.join('\n'));
  }
}

/** Whether the user can mend the cause, so that the message is all that should be shown. */
export const isUserError = (error: unknown): error is Error =>
  error instanceof UsageError || error instanceof LabLoadError || error instanceof EncodingError;

/** @throws {UsageError} if more than one flag was given; pass a falsy value for an absent flag */
export function rejectConflictingFlags(flags: readonly (string | false | undefined)[]): void {
  const givenFlags = flags.filter(Boolean);
  if (givenFlags.length < 2) return;
  const problem = `${givenFlags.join(' and ')} do not go together`;
  throw new UsageError({ problem, advice: 'choose one of them' });
}

/** The names that a user may have meant, best first, at most three. */
export function closestMatches(name: string, names: readonly string[]): string[] {
  const query = name.toLowerCase();
  const distanceMax = Math.max(1, Math.min(3, Math.floor(query.length / 3)));
  const matches = names
    .map((candidate) => {
      const lowerCandidate = candidate.toLowerCase();
      const isPrefix = query.length > 1 && lowerCandidate.startsWith(query);
      return { candidate, distance: isPrefix ? 0.5 : editDistance(query, lowerCandidate) };
    })
    .filter(({ distance }) => distance <= distanceMax)
    .sort((a, b) => a.distance - b.distance);
  // Candidates that are clearly farther away than the best one are not suggested.
  const limit = (matches[0]?.distance ?? 0) + 0.5;
  return matches
    .flatMap(({ candidate, distance }) => (distance <= limit ? candidate : []))
    .slice(0, 3);
}

/** Returns a parser from `90`, `90s`, `10m` or `1h30m` to seconds. */
export function durationParser(option: string) {
  return (value: string): number => {
    const [fullMatch, h = 0, m = 0, s = 0] =
      /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s?)?$/i.exec(value.trim()) ?? [];
    const seconds = Number(h) * 3600 + Number(m) * 60 + Number(s);
    if (fullMatch !== undefined && seconds > 0) return seconds;
    throw new UsageError({
      problem: `${option} got ${JSON.stringify(value)}`,
      advice: `give a time such as ${option} 90s, 10m or 1h30m`,
    });
  };
}

/** Returns a parser for a whole number of at least `min`. */
export function wholeNumberParser(option: string, min: number, max?: number) {
  const range = max === undefined ? `of at least ${min}` : `from ${min} to ${max}`;
  return (value: string): number => {
    const number = Number(value);
    if (/^\d+$/.test(value) && number >= min && number <= (max ?? Number.MAX_SAFE_INTEGER))
      return number;
    throw new UsageError({
      problem: `${option} got ${JSON.stringify(value)}`,
      advice: `give a whole number ${range}, such as ${option} ${Math.max(min, 3)}`,
    });
  };
}
