/** The sample output of `lab check-history`, from a real run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { consoleBlock } from '../../cli/authoring/markdown.ts';
import { readHistory, readTransactions } from '../../grader/checkers/exports/formats.ts';
import { checkListAppend, describeTransactionResult } from '../../grader/checkers/index.ts';
import { ROOT } from '../../grader/os/root.ts';

export function historyBlock(): string {
  const text = readFileSync(join(ROOT, 'grader', 'checkers', 'testdata', 'write-skew.edn'), 'utf8');
  const result = checkListAppend(readTransactions(readHistory(text)), { level: 'serializable' });
  const command = 'npx lab check-history skew.edn --model list-append --consistency serializable';
  const [first, ...rest] = describeTransactionResult(result);
  // The package has no test data, so the page shows the file.
  return consoleBlock('cat skew.edn', [text.trimEnd(), `$ ${command}`, `✗ ${first}`, ...rest]);
}
