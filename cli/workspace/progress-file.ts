/** Exports and imports progress between machines. An import keeps the best results of both. */
import { existsSync } from 'node:fs';
import { readExactText, writeAtomically } from '../../grader/os/files.ts';
import { mergeProgress } from '../../grader/progress/state.ts';
import { EncodingError } from '../../grader/text/decode.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { warnOfCorruption } from './file-warnings.ts';
import { readState, readStateFile, updateStateOrThrow } from './state.ts';
import { displayPath } from './workspace.ts';

export function exportProgress(ui: Ui, root: string, file: string): number {
  if (existsSync(file)) {
    const problem = `${JSON.stringify(file)} already exists`;
    throw new UsageError({ problem, advice: 'give a new file' });
  }
  writeAtomically(file, `${JSON.stringify(readState(root), null, 2)}\n`);
  ui.out(`Progress: ${displayPath(file)}. Your code is not in it: that is in work/.`);
  return 0;
}

export function importProgress(ui: Ui, root: string, file: string): number {
  const advice = 'give a file that lab progress --export wrote';
  const { state: importedState, parseErrors } = readProgressFile(file, advice);
  if (parseErrors.length > 0 && Object.keys(importedState.labs).length === 0) {
    const problem = `${JSON.stringify(file)} holds no progress: ${parseErrors[0]}`;
    throw new UsageError({ problem, advice });
  }
  warnOfCorruption(file, parseErrors, {
    advice: 'correct it and import it again, if that part matters',
  });
  updateStateOrThrow(root, (state) => mergeProgress(state, importedState));
  ui.out('Imported. Whatever was achieved on either machine counts.');
  return 0;
}

function readProgressFile(file: string, advice: string): ReturnType<typeof readStateFile> {
  try {
    return readStateFile(file, readExactText);
  } catch (error) {
    if (error instanceof UsageError || error instanceof EncodingError) throw error;
    const problem = `${JSON.stringify(file)} cannot be read: ${(error as Error).message}`;
    throw new UsageError({ problem, advice });
  }
}
