import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { watchSaves } from './save-watcher.ts';

test.each([
  { place: 'the lab', edited: 'kv-raft', existing: ['kv-raft', 'raft'] },
  { place: 'a lab that it uses', edited: 'raft', existing: ['kv-raft', 'raft'] },
  {
    place: 'the lab, while the one that it uses is missing',
    edited: 'kv-raft',
    existing: ['kv-raft'],
  },
  { place: 'a used lab that is started later', edited: 'raft', existing: ['kv-raft'] },
])('a save in $place is reported', ({ edited, existing }) =>
  withTempFolder(async (work) => {
    for (const slug of existing) mkdirSync(join(work, slug));
    const watcher = await watchSaves({ uses: ['raft'] }, { submission: join(work, 'kv-raft') });
    try {
      const onSave = vi.fn();
      watcher.listen(onSave);
      mkdirSync(join(work, edited), { recursive: true });
      writeFileSync(join(work, edited, 'server.ts'), 'export {};');
      await expect.poll(() => onSave, { timeout: 20_000 }).toHaveBeenCalled();
    } finally {
      await watcher.close();
    }
  }),
);
