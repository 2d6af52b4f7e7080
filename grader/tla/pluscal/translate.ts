/** Translates the PlusCal algorithm in a file to TLA+, exactly like the official translator. */
import { TlaError, withPlace } from '../errors.ts';
import { locationAt, type Source } from '../source.ts';
import { algorithmChecksum, translationChecksum, withTranslatorQuirks } from './checksum.ts';
import { type AlgorithmSpan, findAlgorithm } from './find.ts';
import { type AddedLabel, divideIntoSteps } from './labels.ts';
import { expandMacros } from './macros.ts';
import { refuseMistranslations } from './mistranslations.ts';
import { makeNamesUnique } from './names.ts';
import { fairnessOf, parseOptions, recordOptions, type TranslationOptions } from './options.ts';
import { parseAlgorithm } from './parse.ts';
import { featuresOf, writeSpecification } from './specification.ts';
import { type Algorithm, isProcess, type Process, type Routine } from './tree.ts';

export interface Translation {
  /** The whole file with its translation. */
  readonly text: string;
  readonly isChanged: boolean;
  /** It replaces a translation that, by its checksum, may have been changed by hand. */
  readonly replacesEdits: boolean;
  readonly addedLabels: readonly AddedLabel[];
  /** Suggested lines for the configuration. */
  readonly configuration: readonly string[];
}

/** The lines between BEGIN TRANSLATION and END TRANSLATION, with their metadata. */
export interface TranslatedAlgorithm {
  readonly lines: readonly string[];
  readonly addedLabels: readonly AddedLabel[];
  /** The checksum of the algorithm. */
  readonly checksum: string;
  readonly configuration: readonly string[];
}

/**
 * Inserts the translation after the algorithm, or replaces the existing one. The rest of the file
 * is unchanged, but for options that decide fairness.
 *
 * @throws {TlaError} if the algorithm is invalid or there is none
 */
export function translate(source: Source, defaults: TranslationOptions = {}): Translation {
  const span = findAlgorithm(source);
  if (span === undefined)
    throw new TlaError(
      'syntax',
      'there is no algorithm here: one begins with --algorithm and a name, in a comment (* … *)',
      { source, line: 1, column: 1 },
    );
  const { text } = source;
  const translated = translateAlgorithm(source, span, defaults);
  const { checksum, addedLabels, configuration } = translated;
  const existing = existingLines(source, span);
  const lines = isSameTranslation(translated.lines, existing) ? existing : translated.lines;
  const linesChecksum = translationChecksum(lines);
  const newline = /\r?\n/.exec(text.slice(span.start))?.[0] ?? '\n';
  const body = lines.map((line) => line + newline).join('');
  const location = span.translation ?? insertionPointFor(source, span);
  const begin =
    span.translation === undefined
      ? `${location.bodyStart === text.length && !text.endsWith('\n') ? newline : ''}${BEGIN}${newline}`
      : text.slice(location.begin, location.bodyStart);
  const end = span.translation === undefined ? `\\* END TRANSLATION${newline}` : '';
  const translatedText =
    text.slice(0, location.begin) +
    begin
      .replace(ALGORITHM_CHECKSUM, `$1${checksum}"`)
      .replace(TRANSLATION_CHECKSUM, `$1${linesChecksum}"`) +
    body +
    end +
    text.slice(location.bodyEnd);
  const result = recordOptions(translatedText, defaults, { offset: location.begin, newline });
  const replacesEdits =
    lines !== existing &&
    existing.some((line) => line.trim() !== '') &&
    TRANSLATION_CHECKSUM.exec(begin)?.[2] !== translationChecksum(existing);
  return {
    text: result,
    isChanged: result !== text,
    replacesEdits,
    addedLabels,
    configuration,
  };
}

const BEGIN = '\\* BEGIN TRANSLATION (chksum(pcal) = "" /\\ chksum(tla) = "")';
export const ALGORITHM_CHECKSUM = /(\bch(?:ec)?ksum\(p(?:lus)?cal\)\s*=\s*")([\da-f]*)"/i;
export const TRANSLATION_CHECKSUM = /(\bch(?:ec)?ksum\(tla\+?\)\s*=\s*")([\da-f]*)"/i;

export function existingLines({ text }: Source, { translation }: AlgorithmSpan): readonly string[] {
  if (translation === undefined) return [];
  return text.slice(translation.bodyStart, translation.bodyEnd).split(/\r?\n/).slice(0, -1);
}

/** Whether two translations differ only in blank lines and in `x' = x` versus `UNCHANGED x`. */
export function isSameTranslation(left: readonly string[], right: readonly string[]): boolean {
  const normalize = (lines: readonly string[]) =>
    lines
      .flatMap((line) => line.trimEnd().replace(/\b(\w+)' = \1$/, 'UNCHANGED $1') || [])
      .join('\n');
  return normalize(left) === normalize(right);
}

/** The start of the line after the comment that holds the algorithm. */
function insertionPointFor(source: Source, { start, bodyEnd }: AlgorithmSpan) {
  const { text } = source;
  if (bodyEnd === text.length)
    throw new TlaError(
      'syntax',
      'this algorithm is not in a comment, or the comment has no end: put it between (* and *)',
      locationAt(source, start),
    );
  const newline = text.indexOf('\n', bodyEnd);
  const from = newline < 0 ? text.length : newline + 1;
  const rest = text.slice(bodyEnd + 2, from).trim();
  if (rest !== '' && !rest.startsWith('\\*'))
    throw new TlaError(
      'syntax',
      'the translation has to follow this comment: begin a new line behind its end',
      locationAt(source, bodyEnd),
    );
  return { begin: from, bodyStart: from, bodyEnd: from };
}

export function translateAlgorithm(
  source: Source,
  span: AlgorithmSpan,
  defaults: TranslationOptions,
): TranslatedAlgorithm {
  return withPlace(locationAt(source, span.start), () => runPasses(source, span, defaults));
}

function runPasses(
  source: Source,
  span: AlgorithmSpan,
  defaults: TranslationOptions,
): TranslatedAlgorithm {
  const options = parseOptions(source, defaults);
  const parsed = withFairness(withTranslatorQuirks(parseAlgorithm(source, span)), options);
  const expanded = expandMacros(parsed);
  const { algorithm: labelled, added } = divideIntoSteps(expanded, options);
  const { algorithm: renamed, comments } = makeNamesUnique(labelled);
  const algorithm = withCallClosure(renamed);
  refuseMistranslations(parsed, withCallClosure(expanded));
  const features = featuresOf(algorithm);
  const specification = writeSpecification(algorithm, options, hasPcLast(source, span));
  const lines = [...comments, ...specification];
  return {
    lines,
    addedLabels: added,
    checksum: algorithmChecksum(algorithm, features.pc),
    configuration: [
      'SPECIFICATION Spec',
      ...(lines.includes('CONSTANT defaultInitValue')
        ? ['CONSTANT defaultInitValue = defaultInitValue']
        : []),
      ...(options.termination && features.canTerminate ? ['PROPERTY Termination'] : []),
    ],
  };
}

/**
 * Older translations declare `pc` after the algorithm's variables. Users of `vars` rely on that.
 */
function hasPcLast({ text }: Source, { translation }: AlgorithmSpan): boolean {
  if (translation === undefined) return false;
  const variables = /^vars == <<([^<>]*)>>/m.exec(
    text.slice(translation.bodyStart, translation.bodyEnd),
  )?.[1];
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

/** Extends the `calls` of each process and procedure to their transitive closure. */
function withCallClosure(algorithm: Algorithm): Algorithm {
  if (!algorithm.threads.some(isProcess)) return algorithm;
  const { procedures } = algorithm;
  const directCalls = new Map(procedures.map(({ name, calls }) => [name, calls]));
  const reachableFrom = (from: string) => {
    const visited = new Set<string>();
    const queue = [from];
    for (const name of queue)
      for (const next of directCalls.get(name) ?? []) {
        if (visited.has(next)) continue;
        visited.add(next);
        queue.push(next);
      }
    return procedures.flatMap(({ name }) => (visited.has(name) ? name : []));
  };
  const withTransitiveCalls = <Kind extends Routine>(routine: Kind): Kind => {
    const calls = new Set(routine.calls);
    for (const name of routine.calls) for (const next of reachableFrom(name)) calls.add(next);
    return { ...routine, calls: [...calls] };
  };
  return {
    ...algorithm,
    procedures: procedures.map((procedure) => ({
      ...procedure,
      calls: reachableFrom(procedure.name),
    })),
    threads: (algorithm.threads as readonly Process[]).map(withTransitiveCalls),
  };
}
