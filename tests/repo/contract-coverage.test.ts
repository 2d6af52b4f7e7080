import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { isOnServers } from '../../grader/lab/lab.ts';
import { ROOT } from '../../grader/os/paths.ts';

test('the contract of every lab that needs no servers is tested', { timeout: 0 }, async () => {
  for (const { slug, load } of course) {
    const hasTest = existsSync(join(ROOT, 'tests', 'contract', `${slug}.test.ts`));
    expect([slug, hasTest]).toEqual([slug, !isOnServers(await load())]);
  }
});
