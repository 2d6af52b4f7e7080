/**
 * Detects a missing or stale translation. The checker explores the translation, so a change to the
 * algorithm has no effect until it is translated again.
 */
import { TlaError } from '../errors.ts';
import { formatLocation, locationAt, type Source, type TlaLocation } from '../source.ts';
import { translationChecksum } from './checksum.ts';
import { findAlgorithm } from './find.ts';
import type { TranslationOptions } from './options.ts';
import {
  ALGORITHM_CHECKSUM,
  existingLines,
  isSameTranslation,
  TRANSLATION_CHECKSUM,
  translateAlgorithm,
} from './translate.ts';
import type { TranslationWarning } from './warnings.ts';

export type TranslationStatus =
  /** There is no algorithm, or its translation is up to date. */
  | { readonly kind: 'current'; readonly warnings: readonly TranslationWarning[] }
  | { readonly kind: 'missing'; readonly at: TlaLocation }
  | { readonly kind: 'outdated'; readonly at: TlaLocation; readonly reason: string };

const UP_TO_DATE: TranslationStatus = { kind: 'current', warnings: [] };

/** Fairness affects the checksum but may have been a command-line option, so each one is tried. */
const FAIRNESS_OPTIONS: readonly TranslationOptions['fairness'][] = [
  undefined,
  'wf',
  'sf',
  'wfNext',
];

export function translationStatusOf(source: Source): TranslationStatus {
  if (!source.text.includes('TRANSLATION') && !source.text.includes('--')) return UP_TO_DATE;
  const span = findAlgorithm(source);
  if (span === undefined) return UP_TO_DATE;
  const { translation, start } = span;
  if (translation === undefined) return { kind: 'missing', at: locationAt(source, start) };
  const beginLine = source.text.slice(translation.begin, translation.bodyStart);
  if (/ksum\([^)]*\)\s*\\in\s*STRING/i.test(beginLine)) return UP_TO_DATE;
  const lines = existingLines(source, span);
  const checksums = {
    algorithm: ALGORITHM_CHECKSUM.exec(beginLine)?.[2],
    translation: TRANSLATION_CHECKSUM.exec(beginLine)?.[2],
  };
  const isUnedited = checksums.translation === translationChecksum(lines);
  const at = locationAt(source, translation.begin);
  try {
    for (const fairness of FAIRNESS_OPTIONS) {
      const retranslation = translateAlgorithm(source, span, { fairness, label: true });
      const current = { kind: 'current', warnings: retranslation.warnings } as const;
      if (isSameTranslation(retranslation.lines, lines)) return current;
      // Another translator version may lay out the same translation differently. The checksum of a
      // fair algorithm proves nothing, because it is a constant.
      if (isUnedited && checksums.algorithm === retranslation.checksum && !span.isFair)
        return current;
    }
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { kind: 'outdated', at, reason: 'the algorithm has a mistake now' };
  }
  const reason = isUnedited
    ? 'the algorithm was changed after it'
    : checksums.translation === undefined
      ? 'one of them was changed'
      : 'it was changed by hand, or the algorithm was';
  return { kind: 'outdated', at, reason };
}

/** Notes for the user who checks this module. */
export function translationNotes(source: Source): string[] {
  const status = translationStatusOf(source);
  if (status.kind === 'current')
    return status.warnings.map(({ at, text }) => `${formatLocation(at)}: ${text}`);
  const problem =
    status.kind === 'missing'
      ? 'this algorithm has no translation, so it is not checked'
      : `this translation is not that of its algorithm: ${status.reason}`;
  return [`${formatLocation(status.at)}: ${problem}; do: lab tla translate ${source.name}`];
}
