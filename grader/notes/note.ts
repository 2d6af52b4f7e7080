/**
 * The format of a note: a Markdown file in which a learner explains one bug. A postmortem is read
 * as a note too. `docs/students/notes.md` describes the format.
 */
import MarkdownIt, { type Token } from 'markdown-it';
import { withoutComments } from '../questions/claims.ts';

export const NOTES_FOLDER = 'notes';
export const POSTMORTEMS_FOLDER = 'postmortems';
/** Stands where the learner has yet to write. */
export const GAP = '[…]';

const KINDS = ['bug', 'drill', 'outage', 'incident'] as const;

export interface Note {
  /** Below the workspace, with `/`: `notes/payments-b1.md`. */
  readonly path: string;
  /** The Markdown of its first heading, or else the name of the file. */
  readonly title: string;
  readonly kind: (typeof KINDS)[number] | undefined;
  readonly lab: string | undefined;
  readonly scenario: string | undefined;
  /** `2027-01-09`. */
  readonly date: string | undefined;
  /** Without the front matter. Its lines keep their numbers, and it still has the comments. */
  readonly markdown: string;
  /** The lines that have yet to be written. A note is a draft for as long as it has any. */
  readonly gaps: readonly number[];
  /** Its blocks of code. The indented blocks of a postmortem are its timeline and causes instead. */
  readonly quotes: readonly Quote[];
  readonly figures: readonly NoteFigure[];
}

export interface Quote {
  readonly line: number;
  /** The two words after the fence, as in "```diff payments.ts". Either may be ''. */
  readonly language: string;
  readonly file: string;
  readonly text: string;
}

/** An image such as `payments-b1/failing.svg`. Its run, if it has one, is `failing.json`. */
export interface NoteFigure {
  readonly line: number;
  /** As the Markdown has it. */
  readonly target: string;
  /** Both are below the workspace, and inside the folder of the note. */
  readonly imagePath: string;
  readonly runPath: string;
}

/** Postmortems once had no gaps. One of their questions is open if nothing follows it. */
const OPEN_QUESTION =
  /^(?:Which conditions had|Which command first|What keeps this from).*(?:not people\.|\?)(?=\s*(?:^#|$(?![\s\S])))/gm;

const parser = new MarkdownIt({ html: true });

export function parseNote(path: string, source: string): Note {
  const text = source.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  const [head = ''] = /^--- *\n(?:(?:\w+ *:.*)?\n)+---/.exec(text) ?? [];
  const field = (name: string) => new RegExp(`^${name} *: *["']?([\\w-]+)`, 'im').exec(head)?.[1];
  const markdown = head.replaceAll(/./g, '') + text.slice(head.length);
  const tokens = parser.parse(markdown, {});
  const isPostmortem = path.startsWith(`${POSTMORTEMS_FOLDER}/`);
  const name = path.replaceAll(/.*\/|\.md$/gi, '');
  const title = tokens.find((_, i) => tokens[i - 1]?.tag === 'h1')?.content || name;
  const [, lab, scenario] = /^Postmortem: (\S+) (\S+)$/.exec(title) ?? [];
  const isQuote = ({ type }: Token) => type === 'fence' || (type === 'code_block' && !isPostmortem);
  const prose = proseOf(markdown);
  return {
    path,
    title,
    kind: isPostmortem ? 'incident' : KINDS.find((kind) => kind === field('kind')?.toLowerCase()),
    lab: field('lab')?.toLowerCase() ?? lab,
    scenario: field('scenario')?.toUpperCase() ?? scenario,
    date: /^\d{4}-\d\d-\d\d/.exec(field('date') ?? name)?.[0],
    markdown,
    gaps: [...prose.matchAll(/\[…\]/g), ...markdown.matchAll(OPEN_QUESTION)].map(
      ({ input, index }) => input.slice(0, index).split('\n').length,
    ),
    quotes: tokens.filter(isQuote).map((token) => {
      const [language = '', file = ''] = token.info.trim().split(/\s+/);
      return { line: lineOf(token), language, file, text: token.content };
    }),
    figures: tokens.flatMap((token) => figuresIn(token, path.replace(/[^/]*$/, ''))),
  };
}

/** The learner's own words. Code and comments are blanked, so that lines keep their numbers. */
export function proseOf(markdown: string): string {
  const lines = markdown.split('\n');
  for (const { type, map } of parser.parse(markdown, {}))
    if (map && (type === 'fence' || type === 'code_block')) lines.fill('', ...map);
  return withoutComments(lines.join('\n').replaceAll(/`[^`\n]+`/g, '``'));
}

const lineOf = ({ map }: Token) => (map?.[0] ?? 0) + 1;

function figuresIn(block: Token, folder: string): NoteFigure[] {
  return (block.children ?? []).flatMap((token) => {
    const target = token.type === 'image' ? String(token.attrGet('src')) : '';
    const [, stem] = /^(?:\.\/)?((?:[\w-]+\/)*[\w-]+)\.svg$/.exec(target) ?? [];
    if (stem === undefined) return [];
    const [imagePath, runPath] = [`${folder}${stem}.svg`, `${folder}${stem}.json`];
    return { line: lineOf(block), target, imagePath, runPath };
  });
}
