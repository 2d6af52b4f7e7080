/**
 * The format of a note: a Markdown file in which a learner explains one bug. A postmortem is read
 * as a note too. `docs/students/notes.md` describes the format.
 */
import MarkdownIt, { type Token } from 'markdown-it';
import { withoutComments } from '../questions/claims.ts';
import { POSTMORTEMS_FOLDER } from './files.ts';

const KINDS = ['bug', 'drill', 'outage', 'incident', 'answer'] as const;

export interface Note {
  /** Below the workspace, with `/`: `notes/payments-b1.md`. */
  readonly path: string;
  /** The Markdown of its first heading, or else its `title:` or the name of the file. */
  readonly title: string;
  readonly kind: (typeof KINDS)[number] | undefined;
  readonly lab: string | undefined;
  readonly scenario: string | undefined;
  /** `2027-01-09`. */
  readonly date: string | undefined;
  /** Each line of the front matter, by its name in lower case. */
  readonly fields: Readonly<Record<string, string>>;
  /** Without the front matter. Its lines keep their numbers, and it still has the comments. */
  readonly markdown: string;
  /** The lines with a gap, or with `draft: true`. A note is a draft for as long as it has any. */
  readonly gaps: readonly number[];
  readonly figures: readonly NoteFigure[];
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

/** It counts anywhere and in any usual spelling, because a missed one would publish the note. */
const DRAFT_LINE = /^[ \t]*["']?draft["']? *[:=] *["']?(?:true|yes|on|1)\b/gim;

const parser = new MarkdownIt({ html: true });

export function parseNote(path: string, source: string): Note {
  const text = source.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  const [head = ''] = /^\s*--- *\n(?:(?: *\w+ *:.*)?\n)+---/.exec(text) ?? [];
  const entries = head.matchAll(/^ *(\w+) *: *["']?(.*?)["']? *$/gm);
  const fields = Object.fromEntries(
    entries.map(([, key = '', value = '']) => [key.toLowerCase(), value]),
  );
  const field = (key: string) => /^[\w-]+/.exec(fields[key] ?? '')?.[0];
  const markdown = head.replaceAll(/./g, '') + text.slice(head.length);
  const tokens = parser.parse(markdown, {});
  const isPostmortem = path.startsWith(`${POSTMORTEMS_FOLDER}/`);
  const name = path.replaceAll(/.*\/|\.md$/gi, '');
  const title = tokens.find((_, i) => tokens[i - 1]?.tag === 'h1')?.content || fields.title || name;
  const [, lab, scenario] = /^Postmortem: (\S+) (\S+)$/.exec(title) ?? [];
  const prose = proseOf(markdown);
  return {
    path,
    title,
    kind: isPostmortem ? 'incident' : KINDS.find((kind) => kind === field('kind')?.toLowerCase()),
    lab: field('lab')?.toLowerCase() ?? lab,
    scenario: field('scenario')?.toUpperCase() ?? scenario,
    date: /^\d{4}-\d\d-\d\d/.exec(field('date') ?? name)?.[0],
    fields,
    markdown,
    gaps: [
      ...text.matchAll(DRAFT_LINE),
      ...prose.matchAll(/\[…\]/g),
      ...prose.matchAll(OPEN_QUESTION),
    ].map(({ input, index }) => input.slice(0, index).split('\n').length),
    figures: tokens.flatMap((token) => figuresIn(token, path.replace(/[^/]*$/, ''))),
  };
}

/** The answer to a lab's closing question is a note too, but has a command and a page of its own. */
export const isAbout = (note: Note, lab: string) => note.lab === lab && note.kind !== 'answer';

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
