/** Writes the file of `--dump-dot` in pieces, because a graph can be longer than any string. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { dotLinesOf, type StateGraphData } from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';

const CHUNK_LINES = 1000;

/**
 * Call this before the search, so that a bad path fails early.
 * @throws {UsageError} if the file cannot be written
 */
export function dotWriterFor(path: string): (graph: StateGraphData) => void {
  const withFile = (flags: 'a' | 'w', write: (fd: number) => void) => {
    try {
      const fd = openSync(path, flags);
      try {
        write(fd);
      } finally {
        closeSync(fd);
      }
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error;
      throw new UsageError({
        problem: `${JSON.stringify(path)} cannot be written (${error.code})`,
        advice: 'give --dump-dot a file in a folder of yours, on a disk with room',
      });
    }
  };
  withFile('a', () => {});
  return (graph) =>
    withFile('w', (fd) => {
      const lines: string[] = [];
      const flush = () => writeFileSync(fd, lines.splice(0).join(''));
      for (const line of dotLinesOf(graph)) if (lines.push(`${line}\n`) === CHUNK_LINES) flush();
      flush();
    });
}
