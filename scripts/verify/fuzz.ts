/**
 * Runs the property-based tests with many more cases: the checkers against brute force on 100,000
 * small histories of each kind (`HISTORIES`), and the roster reader on 400 damaged files
 * (`ROSTERS`). `npm run fuzz`
 */
import { execa } from 'execa';

const { HISTORIES = '100000', ROSTERS = '400' } = process.env;
const { exitCode } = await execa({
  stdio: 'inherit',
  env: { HISTORIES, ROSTERS },
  reject: false,
})`npx vitest run --maxWorkers=100% grader/checkers grader/course/damaged`;
process.exitCode = exitCode ?? 1;
