/** `lab tla translate Spec.tla`: translates the PlusCal algorithm in a file, in place. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readExactText, readText, writeAtomically } from '../../grader/os/files.ts';
import { explainError, TlaError, type Translation, translate } from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { displayPath, findWorkspace, newBackupFolder } from '../workspace/workspace.ts';

export interface TlaTranslateOptions {
  readonly termination?: boolean | undefined;
  readonly label?: boolean | undefined;
}

export function tlaTranslate(ui: Ui, file: string, options: TlaTranslateOptions): number {
  const bytes = readFileSync(file);
  // The file is written back with its own mark and line ends, so its text is only checked here.
  readExactText(file, bytes);
  const text = bytes.toString();
  const name = basename(file);
  let translation: Translation;
  try {
    translation = translate({ name, text }, options);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    throw new UsageError(explainError(error).join('\n'));
  }
  const { isChanged, addedLabels, configuration } = translation;
  const backup = translation.replacesEdits
    ? join(newBackupFolder(findWorkspace(), basename(file, '.tla')), name)
    : undefined;
  if (backup !== undefined) writeAtomically(backup, bytes);
  if (isChanged) writeAtomically(file, translation.text);
  ui.out(isChanged ? `✓ ${name} has its translation` : `✓ ${name} had this translation already`);
  if (backup !== undefined)
    ui.out(
      '  the old one may have had changes of yours; they are kept in',
      `  ${displayPath(backup)}`,
    );
  for (const { label, at, why } of addedLabels)
    ui.out(`  added the label ${label} to line ${at.line}, as ${why}`);
  const config = file.replace(/(\.tla)?$/, '.cfg');
  const configText = existsSync(config) ? readText(config) : '';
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
