import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withTempFolder } from '../submission/temp-folder.ts';
import { extractUpload } from './extract.ts';

test.each<[Record<string, string>, string[]]>([
  [{ 'phase-1.go': 'func a() {}', 'phase-2.go': 'func b() {}' }, ['phase-1.go', 'phase-2.go']],
  [{ 'p.go': 'func (a *A) f() {}', 'p-2.go': 'func (B) f() {}' }, ['p-2.go', 'p.go']],
  [
    { 'p-1.go': 'type A int', 'p-2.go': 'const (\n\tb = 1\n)', 'p-1-1.go': 'type A bool' },
    ['p-1-1.go', 'p-2.go'],
  ],
  [{ 'log-1.go': 'func (l Log) f() {}', 'log-2.go': 'func (x *Log) f() {}' }, ['log.go']],
  [{ 'raft.go': '', 'raft-1.go': 'func main() {}' }, ['raft.go']],
  [{ 'util.go': 'func f() {}', 'util-1.go': '' }, ['util.go']],
  [
    { 'p-1.go': 'func a() {}', 'p-2.go': 'func b() {}', 'p-3.go': '' },
    ['p-1.go', 'p-2.go', 'p-3.go'],
  ],
])('Canvas: the Go files %j become %j', (uploads, names) =>
  withTempFolder(async (scratch) => {
    const files = Object.entries(uploads).map(([name, code], attachmentId) => {
      const path = join(scratch, name);
      writeFileSync(path, `package main\n${code}\n`);
      return { name, attachmentId, item: { name, path, type: 'file' as const } };
    });
    const { folder } = await extractUpload({ type: 'files', files }, scratch);
    expect(readdirSync(folder).sort()).toEqual(names);
  }),
);
