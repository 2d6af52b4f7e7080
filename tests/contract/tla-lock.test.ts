import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labFolder } from '../../grader/os/paths.ts';
import { check, formatResult } from '../../grader/tla/index.ts';
import { specificationContract } from './specification.ts';

await specificationContract('tla-lock', { isCostly: true });

test('the handout shows what the checker says about the skeleton', () => {
  const folder = labFolder('tla-lock');
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  const lines = new Set(read('README.md').split('\n'));
  const checkOutput = (specification: string, config: string) => {
    const result = check({
      specification: { name: 'Lock.tla', text: specification },
      config: { name: 'Lock.cfg', text: config },
      read: () => undefined,
    });
    // Drop the counts at the end, because they contain a time.
    return formatResult(result).filter((line) => !line.endsWith(' s') && line !== '');
  };
  const [lock, config] = [read('skeleton/Lock.tla'), read('skeleton/Lock.cfg')];
  const withInvariant = lock.replace(/^\\\* TODO\(B1\)/m, 'OneLease == granted < 2\n$&');
  const [headline = '', , , , ...steps] = checkOutput(withInvariant, `${config}  OneLease\n`);
  const expected = [...checkOutput(lock, config), headline, ...steps];
  expect(expected.filter((line) => !lines.has(line))).toEqual([]);
});
