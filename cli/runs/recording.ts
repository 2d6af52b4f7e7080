/**
 * Records the events of each replay. After an edit, the first event that differs from the recording
 * shows what the edit changed.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { TraceLine } from '../../grader/grading/replay.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { formatBareSeconds, plural } from '../../grader/results/text.ts';
import { trySave } from '../workspace/file-warnings.ts';

const formatEvent = ({ atMs, node = '', kind, text }: TraceLine) =>
  `${formatBareSeconds(atMs)}  ${node.padEnd(3)} ${kind.padEnd(8)} ${text}`;

function recordingFile(root: string, run: string): string {
  return join(root, '.lab', 'runs', `${run}.txt.gz`);
}

export function saveRecording(root: string, run: string, trace: readonly TraceLine[]): void {
  const bytes = gzipSync(trace.map(formatEvent).join('\n'));
  trySave('this run', () => writeAtomically(recordingFile(root, run), bytes));
}

/** Says where `trace` departs from the recording; undefined when it does not, or there is none. */
export function describeDifference(
  root: string,
  run: string,
  trace: readonly TraceLine[],
): readonly string[] | undefined {
  const before = readRecording(recordingFile(root, run));
  if (before === undefined) return undefined;
  const now = trace.map(formatEvent);
  const length = Math.max(before.length, now.length);
  for (let i = 0; i < length; i++)
    if (before[i] !== now[i])
      return [
        `Since the last replay the run has changed, first ${i < now.length ? `at event ${i + 1} of ${now.length}` : `where it ends now, after ${plural(now.length, 'event')}`}:`,
        `  was  ${before[i] ?? 'over'}`,
        `  is   ${now[i] ?? 'over'}`,
      ];
  return undefined;
}

/**
 * Returns undefined if the file is missing or damaged. That is harmless, as each replay writes a
 * new one.
 */
function readRecording(file: string): readonly string[] | undefined {
  try {
    return gunzipSync(readFileSync(file)).toString('utf8').split('\n');
  } catch {
    return undefined;
  }
}
