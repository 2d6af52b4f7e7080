import { describe, expect, test } from 'vitest';
import type { Lab } from '../lab/lab.ts';
import { buildContentFiles } from './content.ts';
import { renderMarkdown } from './markdown.ts';

describe('Markdown', () => {
  const render = (text: string) => renderMarkdown(text, (target) => target);

  test.each([
    '<script>alert(1)</script>',
    'a <img src=x onerror=alert(1)> b',
    '<!-- x --><script>alert(1)</script>',
    '[a](javascript:alert(1))',
    '```ts\nconst a = "<script>"; // <img src=x>\n```',
    '```"><script>\na\n```',
  ])('%j stays text', (text) => {
    expect(render(text).html).not.toMatch(/<script|<img|href="javascript/);
  });

  test('comments are dropped, and a table keeps its line breaks', () => {
    const { html } = render('<!-- generated: x -->\n\n| a |\n| - |\n| b<br>c |\n\n<!-- end -->');
    expect(html).toContain('<td>b<br>c</td>');
    expect(html).not.toContain('generated');
  });

  test('headings get the anchors of GitHub, and the text below them', () => {
    const { title, sections } = render(
      '# T\nintro\n## A `b`, c?\none\ntwo\n## Twice\n## Twice\n`x`',
    );
    expect(title).toBe('T');
    expect(sections.map(({ anchor, text }) => [anchor, text])).toEqual([
      ['', 'intro'],
      ['a-b-c', 'one two'],
      ['twice', ''],
      ['twice-1', 'x'],
    ]);
  });
});

describe('content', async () => {
  const lab: Lab = {
    slug: 'echo',
    title: 'Echo',
    summary: '',
    entry: 'echo.ts',
    given: [],
    hours: '1',
    on: 'specification',
    parts: [],
    clauses: [{ id: 'echoes', text: '', hint: 'what came *in*?' }],
  };
  const links = [
    '[manual](../../docs/students/a.md#part) [here](#top) [source](contract.ts)',
    '[absent](../raft/README.md) [solution](../../solutions/echo/echo.ts) [secret](hidden.ts)',
    '[outside](../../../x.md) ![remote](https://example.org/a.png) ![local](a.png)',
  ];
  const sources = {
    'labs/echo/README.md': Buffer.from(`\ufeff# Größe\r\n\r\n${links.join('\r\n')}`),
    'labs/echo/hints.md': Buffer.from('## A1\n### 1\nfirst\n### 2\n*second*'),
    'labs/hints.md': Buffer.from('## rule crash\nread the stack'),
    'labs/echo/contract.ts': Buffer.from('type A = B<C>;'),
    'labs/echo/hidden.ts': Buffer.from(''),
    'labs/echo/a.png': Buffer.from(''),
    'solutions/echo/echo.ts': Buffer.from(''),
    'docs/students/a.md': Buffer.from('# A\n## Part\n[lab](../../labs/echo/README.md)'),
  };
  const files = await buildContentFiles({ labs: [lab], files: new Map(Object.entries(sources)) });
  const read = (path: string) => JSON.parse(String(files.get(`content/${path}.json`)));

  test('has what pages link to, but no solution and nothing hidden', () => {
    expect([...files.keys()].sort()).toEqual([
      'content/course.json',
      'content/documents/docs/students/a.md.json',
      'content/documents/labs/echo/contract.ts.json',
      'content/images/labs/echo/a.png',
      'content/labs/echo.json',
      'content/search.json',
    ]);
  });

  test('links lead to routes, and any other target leaves only its text', () => {
    const { html } = read('labs/echo').handout;
    expect(html.match(/(?<=(?:href|src)=")[^"]*/g)).toEqual([
      '#/read/docs/students/a.md?section=part',
      '#/labs/echo?section=top',
      '#/read/labs/echo/contract.ts',
      'content/images/labs/echo/a.png',
    ]);
    expect(html).toMatch(/Größe[\s\S]*absent solution secret\s+outside remote/);
  });

  test('a lab has its own hints, those of its clauses, and those on the rules of the grader', () => {
    expect(read('labs/echo').hints).toEqual({
      'rule echoes': ['<p>what came <em>in</em>?</p>\n'],
      'rule crash': ['<p>read the stack</p>\n'],
      A1: ['<p>first</p>\n', '<p><em>second</em></p>\n'],
    });
  });
});
