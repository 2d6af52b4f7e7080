/**
 * Says whether the translation in a file is that of its algorithm. What is checked is the translation, so a
 * change to the algorithm has no effect until it is translated again.
 */
import { TlaError } from '../errors.ts';
import { type Place, placeAt, placeText, type Source } from '../source.ts';
import { translationChecksum } from './checksum.ts';
import { findAlgorithm } from './find.ts';
import type { TranslationOptions } from './options.ts';
import {
  ALGORITHM_SUM,
  existingLines,
  isSame,
  TRANSLATION_SUM,
  translateAlgorithm,
} from './translate.ts';

export type Standing =
  /** There is no algorithm, or its translation belongs to it. */
  | { readonly kind: 'fine' }
  | { readonly kind: 'missing'; readonly at: Place }
  | { readonly kind: 'outdated'; readonly at: Place; readonly why: string };

const FINE: Standing = { kind: 'fine' };

/** Options of the command line are not in the file, and these change what its checksum is of. */
const FAIRNESS: readonly TranslationOptions['fairness'][] = [undefined, 'wf', 'sf', 'wfNext'];

export function standingOf(source: Source): Standing {
  if (!source.text.includes('TRANSLATION') && !source.text.includes('--')) return FINE;
  const found = findAlgorithm(source);
  if (found === undefined) return FINE;
  const { translation, start } = found;
  if (translation === undefined) return { kind: 'missing', at: placeAt(source, start) };
  const begin = source.text.slice(translation.begin, translation.from);
  if (/ksum\([^)]*\)\s*\\in\s*STRING/i.test(begin)) return FINE;
  const lines = existingLines(source, found);
  const sums = {
    algorithm: ALGORITHM_SUM.exec(begin)?.[2],
    translation: TRANSLATION_SUM.exec(begin)?.[2],
  };
  const isUntouched = sums.translation === translationChecksum(lines);
  const at = placeAt(source, translation.begin);
  try {
    for (const fairness of FAIRNESS) {
      const now = translateAlgorithm(source, found, { fairness, label: true });
      if (isSame(now.lines, lines)) return FINE;
      // Another version of a translator may write the same in another way. The checksum of a fair
      // algorithm says nothing, as it is always the same.
      if (isUntouched && sums.algorithm === now.algorithmSum && !found.isFair) return FINE;
    }
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { kind: 'outdated', at, why: 'the algorithm has a mistake now' };
  }
  const why = isUntouched
    ? 'the algorithm was changed after it'
    : sums.translation === undefined
      ? 'one of them was changed'
      : 'it was changed by hand, or the algorithm was';
  return { kind: 'outdated', at, why };
}

/** What a person should know who checks this module. */
export function translationNotes(source: Source): string[] {
  const standing = standingOf(source);
  if (standing.kind === 'fine') return [];
  const what =
    standing.kind === 'missing'
      ? 'this algorithm has no translation, so it is not checked'
      : `this translation is not that of its algorithm: ${standing.why}`;
  return [`${placeText(standing.at)}: ${what}; do: lab tla translate ${source.name}`];
}
