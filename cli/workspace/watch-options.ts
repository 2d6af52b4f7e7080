/** How `lab test --watch` and `lab open` watch a student's files. */
import { basename } from 'node:path';
import type { ChokidarOptions } from 'chokidar';

/**
 * Editors write a file in several steps. chokidar reports the first and drops those of the next
 * 50 ms, so a shorter delay could test a half-written file and never hear of the rest.
 */
export const DEBOUNCE_MS = 75;

export const WATCH_OPTIONS: ChokidarOptions = {
  ignoreInitial: true,
  ignored: (path) => basename(path) === 'node_modules',
};
