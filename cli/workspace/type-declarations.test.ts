import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { hasCurrentDeclarations } from './type-declarations.ts';

const SOURCES = ['grader/cluster/interface.ts', 'labs/kit/index.ts'];
const DECLARATIONS = 'dist/types/grader/index.d.ts';

let checkout: string;

function touch(name: string, atSeconds: number): void {
  const file = join(checkout, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  utimesSync(file, atSeconds, atSeconds);
}

beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'faultlab-declarations-'));
  for (const source of SOURCES) touch(source, 1);
});
afterEach(() => rmSync(checkout, { recursive: true }));

it('declarations are current once emitted, whatever a student edits', () => {
  expect(hasCurrentDeclarations(checkout)).toBe(false);
  touch(DECLARATIONS, 2);
  touch('work/raft/raft.ts', 3);
  expect(hasCurrentDeclarations(checkout)).toBe(true);
});

it.each(SOURCES)('an update of %s makes them stale', (source) => {
  touch(DECLARATIONS, 2);
  touch(source, 3);
  expect(hasCurrentDeclarations(checkout)).toBe(false);
});
