/**
 * Records the events of each replay. After an edit, the first event that differs from the recording
 * shows what the edit changed.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { TraceLine } from '../../grader/grading/replay.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { formatBareSeconds, plural, seconds } from '../../grader/results/text.ts';
import { differencesOf } from '../../grader/text/difference.ts';
import { trySave } from '../workspace/file-warnings.ts';

/** With its label, an event then fills a row of the terminal. */
const EVENT_CHARS_MAX = 73;

const formatEvent = ({ atMs, node = '', kind, text }: TraceLine) =>
  `${formatBareSeconds(atMs)}  ${node.padEnd(3)} ${kind.padEnd(8)} ${text}`;

function recordingFile(root: string, runName: string): string {
  return join(root, '.lab', 'runs', `${runName}.txt.gz`);
}

export function saveRecording(root: string, runName: string, trace: readonly TraceLine[]): void {
  const bytes = gzipSync(trace.map(formatEvent).join('\n'));
  trySave('this run', () => writeAtomically(recordingFile(root, runName), bytes));
}

/** Describes where `trace` diverges from the recording; undefined if it matches or none exists. */
export function describeDivergence(
  root: string,
  runName: string,
  trace: readonly TraceLine[],
): readonly string[] | undefined {
  const recordedLines = readRecording(recordingFile(root, runName));
  if (recordedLines === undefined) return undefined;
  const currentLines = trace.map(formatEvent);
  const length = Math.max(recordedLines.length, currentLines.length);
  for (let i = 0; i < length; i++)
    if (recordedLines[i] !== currentLines[i])
      return [
        `Since the last replay the run has changed, first ${i < currentLines.length ? `at ${seconds(trace[i]?.atMs ?? 0)}` : `where it ends now, after ${plural(currentLines.length, 'event')}`}:`,
        ...formatDifference(recordedLines[i] ?? 'over', currentLines[i] ?? 'over'),
      ];
  return undefined;
}

function formatDifference(was: string, is: string): string[] {
  const [wasText, isText] = differencesOf([was, is], EVENT_CHARS_MAX);
  return [`  was  ${wasText}`, `  is   ${isText}`];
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
