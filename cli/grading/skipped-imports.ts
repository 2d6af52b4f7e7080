/** Warns of imported files that `lab test` reads, but that `lab grade` does not copy. */

import { realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { adviceForSkippedPath } from '../../grader/bundler/file-names.ts';
import { recall } from '../../grader/grading/memory.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import { isServerLab, type Lab } from '../../grader/lab/lab.ts';
import { isForeign, languageOf } from '../../grader/lab/language.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import { hasSupportedExtension, LINK_REASON } from '../../grader/submission/collect.ts';
import { sourceFilesIn } from '../../grader/submission/foreign.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { firstLinkIn } from '../../grader/submission/read.ts';
import type { Ui } from '../terminal/ui.ts';

const EXTENSION_ADVICE = 'Rename it to end in .ts. JavaScript is valid there.';

/** Returns one warning with advice per skipped import; none if the submission does not build. */
export async function findSkippedImports(
  lab: Lab,
  { submission, uses, memory }: Pick<GradeOptions, 'submission' | 'uses' | 'memory'>,
): Promise<string[]> {
  // The lab's folder itself may lie behind a link.
  const adviceForLink = (name: string) =>
    firstLinkIn(join(realpathSync(submission), name)) && LINK_REASON;
  const language = languageOf(lab, submission);
  if (isForeign(language))
    return sourceFilesIn(language, lab, submission)
      .filter(adviceForLink)
      .map((name) => `${name}: ${LINK_REASON}`);
  const imports = await recall(memory, ['imports'], async () => {
    const result = await loadSubmission(lab, submission, { uses });
    if ('problems' in result) return undefined;
    const { ownFiles = [], store } = result.loaded;
    const storeFolder = isServerLab(lab) ? `../${lab.store}` : '';
    return [...ownFiles, ...(store?.ownFiles?.map((name) => posix.join(storeFolder, name)) ?? [])];
  });
  return [...new Set(imports)].flatMap((name) => {
    const advice = hasSupportedExtension(name)
      ? (adviceForSkippedPath(name) ?? adviceForLink(name))
      : EXTENSION_ADVICE;
    return advice === undefined ? [] : `${sanitizeLine(name)}: ${advice}`;
  });
}

export function showSkippedImports(
  ui: Ui,
  warnings: readonly string[],
  stream: 'out' | 'err',
): void {
  if (warnings.length === 0) return;
  ui[stream](
    '',
    ui.style.colours.yellow('! imported files that grading leaves out (a warning; the tests ran):'),
  );
  for (const warning of warnings) {
    const [first = '', ...rest] = wrap(warning, 76);
    ui[stream](`  ${first}`, ...rest.map((line) => `    ${line}`));
  }
  ui[stream]('  Update the imports too. As it is, this earns 0 points when it is handed in.');
}
