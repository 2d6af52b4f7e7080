/** The sample output of `lab check-history`, from a real run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { consoleBlock } from '../../cli/authoring/markdown.ts';
import { readHistory } from '../../grader/checkers/formats/read.ts';
import { readTransactions } from '../../grader/checkers/formats/transactions.ts';
import { checkListAppend } from '../../grader/checkers/transactions/check.ts';
import { describeTransactionResult } from '../../grader/checkers/transactions/describe.ts';
import { ROOT } from '../../grader/os/root.ts';

export function historyBlock(): string {
  const text = readFileSync(join(ROOT, 'grader', 'checkers', 'testdata', 'write-skew.edn'), 'utf8');
  const result = checkListAppend(readTransactions(readHistory(text)), { level: 'serializable' });
  const command = 'npx lab check-history skew.edn --model list-append --consistency serializable';
  const [first, ...rest] = describeTransactionResult(result);
  // The package has no test data, so the page shows the file.
  return consoleBlock('cat skew.edn', [text.trimEnd(), `$ ${command}`, `✗ ${first}`, ...rest]);
}
