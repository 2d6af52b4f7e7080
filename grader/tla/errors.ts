/** Errors in a specification or its configuration, with their source locations. */
import { shortenMessage } from '../text/truncate.ts';
import { excerpt, formatLocation, type TlaLocation } from './source.ts';

export type TlaErrorKind =
  /** The text is not TLA+, or the configuration is malformed. */
  | 'syntax'
  /** A semantic error: an unknown name, a wrong number of arguments, an unsupported construct. */
  | 'meaning'
  /** An expression that has no value in some state. */
  | 'evaluation';

/** An operator that was being evaluated, and where it was called. */
export interface Frame {
  readonly name: string;
  readonly at: TlaLocation;
}

export class TlaError extends Error {
  override readonly name = 'TlaError';
  readonly kind: TlaErrorKind;
  /** An evaluation error gets its location when the evaluation is repeated with tracking on. */
  place: TlaLocation | undefined;
  /** Innermost first. */
  readonly frames: Frame[] = [];
  /** Possible causes that lie elsewhere. */
  readonly notes: string[] = [];

  constructor(kind: TlaErrorKind, message: string, place?: TlaLocation) {
    super(shortenMessage(message));
    this.kind = kind;
    this.place = place;
  }
}

/** @throws {TlaError} always */
export function fail(message: string): never {
  throw new TlaError('evaluation', message);
}

/** Formats an error for the user: location, message, source excerpt and call stack. */
export function explainError(error: TlaError): string[] {
  const { place, message, frames, notes } = error;
  const [first = '', ...rest] = message.split('\n');
  const head = place === undefined ? first : `${formatLocation(place)}: ${first}`;
  const calls = frames
    .slice(0, 6)
    .map((frame) => `  in ${frame.name}, used at ${formatLocation(frame.at)}`);
  if (frames.length > 6) calls.push(`  … and ${frames.length - 6} more`);
  const lines = place === undefined ? [] : excerpt(place);
  return [head, ...rest, ...lines, ...calls, ...notes.map((note) => `  note: ${note}`)];
}

export function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && /call stack/.test(error.message);
}

/** The error for a specification that overflows the stack while it is loaded or compiled. */
export function nestingTooDeepError(at: TlaLocation | undefined): TlaError {
  return new TlaError(
    'meaning',
    'this is nested too deeply to be evaluated: give its parts names',
    at,
  );
}

/**
 * Runs a part of loading. A stack overflow in it becomes a `TlaError`, and an error without a place
 * gets this one.
 */
export function withPlace<Result>(at: TlaLocation | undefined, load: () => Result): Result {
  try {
    return load();
  } catch (error) {
    if (error instanceof TlaError) error.place ??= at;
    throw isStackOverflow(error) ? nestingTooDeepError(at) : error;
  }
}

/** Converts a stack overflow to a `TlaError`, and rethrows errors of the checker itself. */
export function asTlaError(error: unknown): TlaError {
  if (error instanceof TlaError) return error;
  if (isStackOverflow(error))
    return new TlaError('evaluation', 'this recursion does not end, or is too deep');
  throw error;
}
