/** What can be wrong with a specification or its configuration, with the place where it is. */
import { excerpt, type Place, placeText } from './source.ts';

export type ProblemKind =
  /** The text is not TLA+, or the configuration is malformed. */
  | 'syntax'
  /** A name without a meaning, a wrong number of arguments, something that is not supported. */
  | 'meaning'
  /** An expression that has no value in some state. */
  | 'evaluation';

/** An operator that was being evaluated, and where it was called. */
export interface Frame {
  readonly name: string;
  readonly at: Place;
}

export class TlaError extends Error {
  override readonly name = 'TlaError';
  readonly kind: ProblemKind;
  /** Errors of an evaluation get theirs when it is repeated with places. */
  place: Place | undefined;
  /** Innermost first. */
  readonly frames: Frame[] = [];
  /** What may be the reason, and is not in this place. */
  readonly notes: string[] = [];

  constructor(kind: ProblemKind, message: string, place?: Place) {
    super(message);
    this.kind = kind;
    this.place = place;
  }
}

/** @throws {TlaError} always */
export function fail(message: string): never {
  throw new TlaError('evaluation', message);
}

/** The whole error for a person: place, sentence, line of source, and who called. */
export function explainError(error: TlaError): string[] {
  const { place, message, frames, notes } = error;
  const [first = '', ...rest] = message.split('\n');
  const head = place === undefined ? first : `${placeText(place)}: ${first}`;
  const calls = frames
    .slice(0, 6)
    .map((frame) => `  in ${frame.name}, used at ${placeText(frame.at)}`);
  if (frames.length > 6) calls.push(`  … and ${frames.length - 6} more`);
  const lines = place === undefined ? [] : excerpt(place);
  return [head, ...rest, ...lines, ...calls, ...notes.map((note) => `  note: ${note}`)];
}

/** @throws whatever is no problem of the specification */
export function asProblem(error: unknown): TlaError {
  if (error instanceof TlaError) return error;
  if (error instanceof RangeError && /call stack/.test(error.message))
    return new TlaError('evaluation', 'this recursion does not end, or is too deep');
  throw error;
}
