/** Locates the algorithm and its translation in a file. All positions are offsets. */
import { TlaError } from '../errors.ts';
import { locationAt, type Source } from '../source.ts';

export interface AlgorithmSpan {
  /** The offset of `--algorithm` or `--fair algorithm`. */
  readonly start: number;
  /** The offset just after those words. */
  readonly bodyStart: number;
  readonly isFair: boolean;
  /** The `*)` that ends the comment with the algorithm, or the end of the text. */
  readonly bodyEnd: number;
  readonly translation: TranslationSpan | undefined;
}

export interface TranslationSpan {
  /** The offset of the line with BEGIN TRANSLATION. */
  readonly begin: number;
  /** The offset of the line after it. */
  readonly bodyStart: number;
  /** The offset of the line with END TRANSLATION. */
  readonly bodyEnd: number;
}

const START = /--algorithm\b|--fair\s+algorithm\b/g;
const BEGIN = /^.*BEGIN *TRANSLATION.*(?:\n|$)/m;
const END = /^.*END *TRANSLATION/m;

/** @throws {TlaError} for a translation that begins and does not end */
export function findAlgorithm(source: Source): AlgorithmSpan | undefined {
  const { text } = source;
  if (text.search(START) < 0) return undefined;
  const translation = findTranslation(source);
  for (const { 0: keyword, index } of text.matchAll(START)) {
    if (translation && index >= translation.begin && index < translation.bodyEnd) continue;
    const bodyStart = index + keyword.length;
    return {
      start: index,
      bodyStart,
      isFair: keyword.startsWith('--fair'),
      bodyEnd: commentEnd(text, bodyStart),
      translation,
    };
  }
  return undefined;
}

function findTranslation(source: Source): TranslationSpan | undefined {
  const { text } = source;
  const begin = BEGIN.exec(text);
  if (begin === null) return undefined;
  const bodyStart = begin.index + begin[0].length;
  const end = END.exec(text.slice(bodyStart));
  if (end === null)
    throw new TlaError(
      'syntax',
      'this translation has no end: add the line \\* END TRANSLATION after it',
      locationAt(source, begin.index),
    );
  return { begin: begin.index, bodyStart, bodyEnd: bodyStart + end.index };
}

function commentEnd(text: string, bodyStart: number): number {
  let depth = 1;
  for (const { 0: delimiter, index } of text.slice(bodyStart).matchAll(/\(\*|\*\)/g)) {
    depth += delimiter === '(*' ? 1 : -1;
    if (depth === 0) return bodyStart + index;
  }
  return text.length;
}
