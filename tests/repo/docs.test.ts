import { relative } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { generatePages } from '../../scripts/docs/pages.ts';

test('generated parts of the documentation are up to date', {
  timeout: 0,
  tags: ['long'],
}, async () => {
  for (const [file, text] of await generatePages(process.env.PAGE)) {
    await expect(text, `${relative(ROOT, file)}: npm run docs`).toMatchFileSnapshot(file);
  }
});
