/** Translates the algorithm in a file, as the translator of the TLA+ tools does. Text in, text out. */
import { TlaError } from '../errors.ts';
import { placeAt, type Source } from '../source.ts';
import { algorithmChecksum, translationChecksum, withToolNotes } from './checksum.ts';
import { type Found, findAlgorithm } from './find.ts';
import { type AddedLabel, divideIntoSteps } from './labels.ts';
import { expandMacros } from './macros.ts';
import { uniqueNames } from './names.ts';
import { fairnessOf, optionsIn, type TranslationOptions } from './options.ts';
import { parseAlgorithm } from './parse.ts';
import { partsOf, writeSpecification } from './specification.ts';
import { type Algorithm, isProcess, type Process, type Routine } from './tree.ts';

export interface Translation {
  /** The whole file with its translation. */
  readonly text: string;
  readonly isChanged: boolean;
  readonly addedLabels: readonly AddedLabel[];
  /** What a configuration has to say, and what it may check. */
  readonly configuration: readonly string[];
}

/** What stands between BEGIN TRANSLATION and END TRANSLATION. */
export interface Translated {
  readonly lines: readonly string[];
  readonly addedLabels: readonly AddedLabel[];
  /** The checksum of the algorithm. */
  readonly algorithmSum: string;
  readonly configuration: readonly string[];
}

/**
 * Puts the translation behind the algorithm, or in the place of an older one. All else stays as it is.
 *
 * @throws {TlaError} for a mistake in the algorithm, or when there is none
 */
export function translate(source: Source, given: TranslationOptions = {}): Translation {
  const found = findAlgorithm(source);
  if (found === undefined)
    throw new TlaError(
      'syntax',
      'there is no algorithm here: one begins with --algorithm and a name, in a comment (* … *)',
      { source, line: 1, column: 1 },
    );
  const { text } = source;
  const translated = translateAlgorithm(source, found, given);
  const { algorithmSum, addedLabels, configuration } = translated;
  const existing = existingLines(source, found);
  const lines = isSame(translated.lines, existing) ? existing : translated.lines;
  const translationSum = translationChecksum(lines);
  const newline = /\r?\n/.exec(text.slice(found.start))?.[0] ?? '\n';
  const body = lines.map((line) => line + newline).join('');
  const place = found.translation ?? placeFor(source, found);
  const begin =
    found.translation === undefined
      ? `${place.from === text.length && !text.endsWith('\n') ? newline : ''}${BEGIN}${newline}`
      : text.slice(place.begin, place.from);
  const end = found.translation === undefined ? `\\* END TRANSLATION${newline}` : '';
  const result =
    text.slice(0, place.begin) +
    begin
      .replace(ALGORITHM_SUM, `$1${algorithmSum}"`)
      .replace(TRANSLATION_SUM, `$1${translationSum}"`) +
    body +
    end +
    text.slice(place.to);
  return { text: result, isChanged: result !== text, addedLabels, configuration };
}

const BEGIN = '\\* BEGIN TRANSLATION (chksum(pcal) = "" /\\ chksum(tla) = "")';
export const ALGORITHM_SUM = /(\bch(?:ec)?ksum\(p(?:lus)?cal\)\s*=\s*")([\da-f]*)"/i;
export const TRANSLATION_SUM = /(\bch(?:ec)?ksum\(tla\+?\)\s*=\s*")([\da-f]*)"/i;

export function existingLines({ text }: Source, { translation }: Found): readonly string[] {
  if (translation === undefined) return [];
  return text.slice(translation.from, translation.to).split(/\r?\n/).slice(0, -1);
}

/** Whether translations differ at most in blank lines, and in how they say that a variable stays. */
export function isSame(some: readonly string[], others: readonly string[]): boolean {
  const text = (lines: readonly string[]) =>
    lines
      .flatMap((line) => line.trimEnd().replace(/\b(\w+)' = \1$/, 'UNCHANGED $1') || [])
      .join('\n');
  return text(some) === text(others);
}

/** The line behind the comment with the algorithm. */
function placeFor(source: Source, { start, to }: Found) {
  const { text } = source;
  if (to === text.length)
    throw new TlaError(
      'syntax',
      'this algorithm is not in a comment, or the comment has no end: put it between (* and *)',
      placeAt(source, start),
    );
  const newline = text.indexOf('\n', to);
  const from = newline < 0 ? text.length : newline + 1;
  const rest = text.slice(to + 2, from).trim();
  if (rest !== '' && !rest.startsWith('\\*'))
    throw new TlaError(
      'syntax',
      'the translation has to follow this comment: begin a new line behind its end',
      placeAt(source, to),
    );
  return { begin: from, from, to: from };
}

export function translateAlgorithm(
  source: Source,
  found: Found,
  given: TranslationOptions,
): Translated {
  const options = optionsIn(source, given);
  const parsed = withFairness(withToolNotes(parseAlgorithm(source, found)), options);
  const { algorithm: divided, added } = divideIntoSteps(expandMacros(parsed), options);
  const { algorithm: named, comments } = uniqueNames(divided);
  const algorithm = withAllCalls(named);
  const parts = partsOf(algorithm);
  const specification = writeSpecification(algorithm, options, hasPcLast(source, found));
  const lines = [...comments, ...specification];
  return {
    lines,
    addedLabels: added,
    algorithmSum: algorithmChecksum(algorithm, parts.pc),
    configuration: [
      'SPECIFICATION Spec',
      ...(lines.includes('CONSTANT defaultInitValue')
        ? ['CONSTANT defaultInitValue = defaultInitValue']
        : []),
      ...(options.termination && parts.end ? ['PROPERTY Termination'] : []),
    ],
  };
}

/** Older translations have `pc` behind the variables of the algorithm. Those who refer to `vars` rely on it. */
function hasPcLast({ text }: Source, { translation }: Found): boolean {
  if (translation === undefined) return false;
  const variables = /^vars == <<([^>]*)>>/m.exec(text.slice(translation.from, translation.to))?.[1];
  const names = variables?.split(',').map((name) => name.trim()) ?? [];
  return names.indexOf('pc') > 0;
}

function withFairness(algorithm: Algorithm, options: TranslationOptions): Algorithm {
  const fairness = fairnessOf(options);
  if (fairness !== 'wf' && fairness !== 'sf') return algorithm;
  const threads = (algorithm.threads as readonly Process[]).map((thread) =>
    isProcess(thread) && thread.fairness === 'unfair' ? { ...thread, fairness } : thread,
  );
  return { ...algorithm, threads };
}

/** Each process and procedure with all procedures that run for it, not only those that it calls itself. */
function withAllCalls(algorithm: Algorithm): Algorithm {
  if (!algorithm.threads.some(isProcess)) return algorithm;
  const { procedures } = algorithm;
  const direct = new Map(procedures.map(({ name, calls }) => [name, calls]));
  const reached = (from: string) => {
    const found = new Set<string>();
    const queue = [from];
    for (const name of queue)
      for (const next of direct.get(name) ?? []) {
        if (found.has(next)) continue;
        found.add(next);
        queue.push(next);
      }
    return procedures.flatMap(({ name }) => (found.has(name) ? name : []));
  };
  const whole = <Kind extends Routine>(routine: Kind): Kind => {
    const calls = new Set(routine.calls);
    // Names that are added on the way are visited, too.
    for (const name of calls) for (const next of reached(name)) calls.add(next);
    return { ...routine, calls: [...calls] };
  };
  return {
    ...algorithm,
    procedures: procedures.map((procedure) => ({ ...procedure, calls: reached(procedure.name) })),
    threads: (algorithm.threads as readonly Process[]).map(whole),
  };
}
