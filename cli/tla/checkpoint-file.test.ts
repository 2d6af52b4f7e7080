/** Checkpoint files after a crash, after damage, and when the path names some other file. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Checkpoint } from '../../grader/tla/index.ts';
import { CheckpointFile } from './checkpoint-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'tla-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Appends checkpoints with these numbers. Returns the numbers that the file had before. */
function extend(path: string, numbers: readonly number[], model = 'a model'): number[] {
  const file = new CheckpointFile(path, () => model);
  const existing = [...file.saved()].map(({ counts }) => counts.distinct);
  for (const distinct of numbers) file.save({ counts: { distinct } } as Checkpoint);
  return existing;
}

test('a last checkpoint that is cut or damaged at any byte is dropped, and appending still works', () => {
  const path = join(folder, 'torn');
  extend(path, [1]);
  const firstBytes = readFileSync(path).length;
  extend(path, [2]);
  const bytes = readFileSync(path);
  for (let at = firstBytes; at < bytes.length; at++)
    for (const damaged of [
      bytes.subarray(0, at),
      Buffer.concat([bytes.with(at, 0xff ^ bytes.readUInt8(at)), bytes]),
    ]) {
      writeFileSync(path, damaged);
      expect(extend(path, [3])).toEqual([1]);
      expect(extend(path, [])).toEqual([1, 3]);
    }
});

test('another file is refused, and stays as it is', () => {
  const [other, notes] = [join(folder, 'other'), join(folder, 'notes')];
  extend(other, [1]);
  writeFileSync(notes, 'my notes');
  expect(() => extend(other, [2], 'changed')).toThrow(
    'is the checkpoint of another specification, configuration or seed\n  do: delete it',
  );
  expect(() => extend(notes, [2])).toThrow(
    'is no checkpoint\n  do: give --checkpoint the name of a new file',
  );
  writeFileSync(join(folder, 'old'), 'faultlab tla checkpoint 1\n');
  expect(() => extend(join(folder, 'old'), [2])).toThrow(
    'is a checkpoint of another version of faultlab\n  do: go on with that version',
  );
  expect(() => extend(folder, [2])).toThrow('cannot be written');
  new CheckpointFile(notes, () => '').discard();
  expect(extend(other, [])).toEqual([1]);
  expect(readFileSync(notes, 'utf8')).toBe('my notes');
});
