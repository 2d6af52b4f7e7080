/** `lab tla translate Spec.tla`: translates the PlusCal algorithm in a file, in place. */
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { explainError, TlaError, type Translation, translate } from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';

export interface TlaTranslateOptions {
  readonly termination?: boolean | undefined;
  readonly label?: boolean | undefined;
}

export function tlaTranslate(ui: Ui, file: string, options: TlaTranslateOptions): number {
  const { text, encoding } = readWithEncoding(file);
  const name = basename(file);
  let translation: Translation;
  try {
    translation = translate({ name, text }, options);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    throw new UsageError(explainError(error).join('\n'));
  }
  const { isChanged, addedLabels, warnings, configuration } = translation;
  if (isChanged) writeAtomically(file, Buffer.from(translation.text, encoding));
  ui.out(isChanged ? `✓ ${name} has its translation` : `✓ ${name} had this translation already`);
  for (const { label, at, why } of addedLabels)
    ui.out(`  added the label ${label} to line ${at.line}, as ${why}`);
  for (const { at, text } of warnings) ui.out(`  warning: ${name}:${at.line}: ${text}`);
  const config = file.replace(/(\.tla)?$/, '.cfg');
  const configText = existsSync(config) ? readFileSync(config, 'utf8') : '';
  const missing = configuration.filter((line) => !hasStatement(configText, line));
  if (missing.length > 0)
    ui.out(`  ${basename(config)} needs:`, ...missing.map((line) => `      ${line}`));
  return 0;
}

/** Whether the configuration has this statement. INIT counts as an alternative to SPECIFICATION. */
function hasStatement(configText: string, line: string): boolean {
  const name = line.split(' ')[1] ?? '';
  const keywords = line.startsWith('SPECIFICATION') ? ['SPECIFICATION', 'INIT'] : [name];
  return keywords.some((word) => new RegExp(`\\b${word}\\b`).test(configText));
}

/** Reads UTF-8, or else Latin-1, so that writing the file back preserves all untouched bytes. */
function readWithEncoding(file: string): {
  readonly text: string;
  readonly encoding: 'utf8' | 'latin1';
} {
  const bytes = readFileSync(file);
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    return { text, encoding: 'utf8' };
  } catch {
    return { text: bytes.toString('latin1'), encoding: 'latin1' };
  }
}
