import { expect, test } from 'vitest';
import { linksOf, makeExistsPredicate, withoutDeadLinks } from './links.ts';

test('links are resolved from their page; code and other sites have none', () => {
  const text = [
    '[`a[0]`](../a.md#top), [two\nlines](#here), ![picture](b.png), [site](https://example.org)',
    '`calls[0](x)`',
    '```ts\ncalls[0](y)\n```',
    '[defined]: c.md',
  ].join('\n\n');
  expect(linksOf('docs/page.md', text)).toEqual([
    { path: 'a.md', anchor: 'top' },
    { path: 'docs/page.md', anchor: 'here' },
    { path: 'docs/b.png', anchor: '' },
    { path: 'docs/c.md', anchor: '' },
  ]);
});

test('a dead link becomes its text, and all else stays', () => {
  const liveLinks = '[file](a/b.ts), [folder](a/), [site](https://example.org), `x[0](y)`';
  const exists = makeExistsPredicate(['a/b.ts']);
  expect(withoutDeadLinks('README.md', `[\`gone\`](c.md#d), ${liveLinks}`, exists)).toBe(
    `\`gone\`, ${liveLinks}`,
  );
});
