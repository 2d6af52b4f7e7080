/** Sets the Markdown of handouts, hints and the manual for a terminal of 80 columns. */
import { stripVTControlCharacters } from 'node:util';
import MarkdownIt, { type Token } from 'markdown-it';
import { wrap } from '../../grader/results/text.ts';
import type { Colours } from '../../grader/text/colours.ts';

export interface MarkdownStyle {
  readonly colours: Colours;
  /** What leads to the target of a link, such as a command. Undefined leaves only the link's text. */
  readonly describeLink?: (target: string) => string | undefined;
}

interface Node {
  readonly token: Token;
  readonly children: Node[];
}

const COLUMNS = 80;
/** Code up to this length is not broken at its spaces, so that a command can be copied. */
const UNBROKEN_CODE_MAX = 44;
const NO_BREAK_SPACE = '\u00a0';
const TRAILING_COMMENT = /^(\s*)(.*?)\s*(?<!\S)(#|\/\/|\\\*) (.*)$/;

const parser = new MarkdownIt({ html: true });
const measure = (text: string) => stripVTControlCharacters(text).length;

/** Links become numbered notes below the text, and a figure becomes its description. */
export function formatMarkdown(text: string, { colours, describeLink }: MarkdownStyle): string[] {
  const notes: string[] = [];

  function noteOn(target: string): string {
    const note = /^https?:/.test(target) ? target : describeLink?.(target);
    if (note === undefined) return '';
    if (!notes.includes(note)) notes.push(note);
    return colours.dim(`${NO_BREAK_SPACE}[${notes.indexOf(note) + 1}]`);
  }

  const textOf = (nodes: readonly Node[]): string => nodes.map(inline).join('');

  function inline({ token, children }: Node): string {
    const { type, content } = token;
    if (type === 'inline') return textOf(treeOf(token.children ?? []));
    if (type === 'softbreak' || type === 'hardbreak') return ' ';
    if (type === 'html_inline') return content.replace(/^<br>$/, ' ').replace(/^<!--.*/s, '');
    if (type === 'image') return colours.dim(`[Figure: ${content}]`);
    if (type === 'link_open') return textOf(children) + noteOn(String(token.attrGet('href')));
    if (type === 'strong_open' || type === 'em_open') return colours.bold(textOf(children));
    if (type !== 'code_inline') return content + textOf(children);
    const isShort = content.length <= UNBROKEN_CODE_MAX;
    return colours.cyan(`\`${isShort ? content.replaceAll(' ', NO_BREAK_SPACE) : content}\``);
  }

  function blocks(nodes: readonly Node[], width: number): string[] {
    const parts = nodes.map((node) => block(node, width)).filter((lines) => lines.length > 0);
    // The paragraphs of a tight list are marked as hidden.
    const gap = nodes[0]?.token.hidden ? [] : [''];
    return parts.flatMap((lines, i) => (i === 0 ? lines : [...gap, ...lines]));
  }

  function block({ token, children }: Node, width: number): string[] {
    switch (token.type) {
      case 'heading_open': {
        const lines = fill(textOf(children), width);
        const rule = (token.tag > 'h2' ? '─' : '═').repeat(Math.max(...lines.map(measure)));
        return [...lines.map(colours.bold), colours.dim(rule)];
      }
      case 'bullet_list_open':
      case 'ordered_list_open':
        return children.flatMap((item) => {
          const marker = item.token.info ? `${item.token.info}. ` : '• ';
          return hang(marker, blocks(item.children, width - marker.length));
        });
      case 'blockquote_open':
        return blocks(children, width - 2).map((line) => `│ ${line}`);
      case 'fence':
      case 'code_block':
        return hang('  ', codeLines(token.content, width - 2).map(colours.cyan));
      case 'table_open': {
        const rows = children.flatMap((group) => group.children);
        const cells = rows.map((row) => row.children.map((cell) => textOf(cell.children)));
        return tableLines(cells, width, colours);
      }
      case 'html_block':
        return token.content.startsWith('<!--') ? [] : fill(token.content.trim(), width);
      default:
        return fill(textOf(children), width);
    }
  }

  const lines = blocks(treeOf(parser.parse(text, {})), COLUMNS);
  if (notes.length > 0) lines.push('', ...notes.map((note, i) => `[${i + 1}] ${note}`));
  return lines.map((line) => line.replaceAll(NO_BREAK_SPACE, ' ').trimEnd());
}

/** The parser gives a flat list, in which tokens open and close. */
function treeOf(tokens: readonly Token[]): Node[] {
  const roots: Node[] = [];
  const open: Node[] = [];
  for (const token of tokens) {
    if (token.nesting < 0) open.pop();
    else {
      const node = { token, children: [] };
      (open.at(-1)?.children ?? roots).push(node);
      if (token.nesting > 0) open.push(node);
    }
  }
  return roots;
}

const fill = (text: string, width: number) => wrap(text, width, { measure });

const hang = (marker: string, lines: readonly string[]) =>
  lines.map((line, i) => (i === 0 ? marker : ' '.repeat(marker.length)) + line);

/** If a line is too long, all comments move above their lines. Code is never broken. */
function codeLines(code: string, width: number): string[] {
  const lines = code.trimEnd().split('\n');
  if (lines.every(({ length }) => length <= width)) return lines;
  return lines.flatMap((line) => {
    const [, indent, statement, marker, comment] = TRAILING_COMMENT.exec(line) ?? [];
    if (comment === undefined) return line;
    const prefix = `${indent}${marker} `;
    const above = wrap(comment, width - prefix.length).map((text) => prefix + text);
    return statement ? [...above, `${indent}${statement}`] : above;
  });
}

/** Columns that are too wide share the room that the others leave, and wrap. */
function tableLines(rows: readonly string[][], width: number, colours: Colours): string[] {
  const widths = (rows[0] ?? []).map((_, i) =>
    Math.max(...rows.map((row) => measure(row[i] ?? ''))),
  );
  const room = width - 2 * (widths.length - 1);
  while (widths.reduce((sum, each) => sum + each) > room) {
    const widest = Math.max(...widths);
    widths[widths.indexOf(widest)] = widest - 1;
  }
  const [head = [], ...body] = rows.map((row) => {
    const cells = widths.map((each, i) => {
      const text = (row[i] ?? '').replaceAll(NO_BREAK_SPACE, ' ');
      // A word that has to be broken loses its colour, which would otherwise be cut too.
      const isBroken = text.split(' ').some((word) => measure(word) > each);
      return fill(isBroken ? stripVTControlCharacters(text) : text, each);
    });
    return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
      cells
        .map(({ [line]: text = '' }, i) => text + ' '.repeat((widths[i] ?? 0) - measure(text)))
        .join('  '),
    );
  });
  const gap = body.some(({ length }) => length > 1) ? [''] : [];
  return [
    ...head.map(colours.bold),
    colours.dim(widths.map((each) => '─'.repeat(each)).join('  ')),
    ...body.flatMap((lines, i) => (i === 0 ? lines : [...gap, ...lines])),
  ];
}
