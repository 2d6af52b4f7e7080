/** Turns a learner's Markdown into an article of the site, and lists the code that it quotes. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { renderMarkdown } from '../../grader/app/markdown.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Note } from '../../grader/notes/note.ts';
import { withoutComments } from '../../grader/questions/claims.ts';
import { isFromRun } from '../../grader/viewer/figure/files.ts';
import type { RunPageData } from '../../grader/viewer/run/data.ts';
import { readNotes, readStoredRun } from '../workspace/notes.ts';
import { findSecrets, type Secrets } from './secrets.ts';

export interface Article {
  readonly note: Note;
  readonly page: string;
  readonly title: string;
  /** Without the title. */
  readonly html: string;
  /** The runs that it links to, by the names of their pages. */
  readonly runs: ReadonlyMap<string, RunPageData>;
  /** `withheld` says why the site does not have a quote. */
  readonly quotes: readonly { readonly text: string; readonly withheld: string | undefined }[];
}

/** A block of code, a span of code, or a stretch of prose. The renderer has escaped all text. */
const PIECE = /<pre.*?<\/pre>|<code>.*?<\/code>|(?<=>|^)[^<]+/gs;
/** A block, also within HTML, or a span that is more than a name or a short command. */
const CODE = /^<pre|```|&lt;(?:pre|code)\b|^<code>(?:.*[=;{|$]|.{40}).*<\/code>/s;
const NO_LEAVE = 'the course does not allow quoting code';

const textOf = (html: string) =>
  html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(lt|gt|quot|amp);/g, (_, name) => '<>"&'.charAt('lgqa'.indexOf(name[0])));

interface ReadOptions {
  readonly withAnswers: boolean | undefined;
  /** Is told of each note that is left out, and why. */
  readonly tell: (path: string, text: string) => void;
}

/** The notes and postmortems that may be published, the newest first. */
export async function readArticles(root: string, labs: readonly Lab[], options: ReadOptions) {
  const notes = readNotes(root).toSorted((a, b) => (b.date ?? '').localeCompare(a.date ?? ''));
  const runsOf = ({ figures }: Note) =>
    figures.flatMap(({ runPath }) => readStoredRun(root, runPath) ?? []);
  const secrets = await findSecrets(root, labs, notes.flatMap(runsOf));
  const whyLeftOut = (note: Note) => {
    if (note.gaps.length > 0) return `it is a draft: line ${note.gaps[0]} has yet to be written`;
    if (secrets.isHidden(note, runsOf(note))) return 'it tells of a hidden scenario';
    return undefined;
  };
  const pages = new Map<string, string>();
  for (const note of notes) {
    const reason = whyLeftOut(note);
    let name = secrets
      .scrub(note.path)
      .toLowerCase()
      .replaceAll(/^notes\/|\.md$/g, '')
      .replaceAll(/[^a-z\d]+/g, '-');
    while (pages.values().some((page) => page === `${name}.html`)) name += '-2';
    if (reason === undefined) pages.set(note.path, `${name}.html`);
    else options.tell(note.path, `left out, as ${reason}`);
  }
  return notes.flatMap((note) =>
    pages.has(note.path) ? articleOf(root, note, pages, secrets) : [],
  );
}

/** `pages` has the name of the page of each note that is published, by its path. */
function articleOf(
  root: string,
  note: Note,
  pages: ReadonlyMap<string, string>,
  secrets: Secrets,
): Article {
  const page = pages.get(note.path) ?? '';
  const runs = new Map<string, RunPageData>();
  const quotes: Article['quotes'][number][] = [];
  const markdown = secrets.scrub(withLists(withoutComments(note.markdown)));
  const rendered = renderMarkdown(markdown, (target, kind) => {
    const path = posix.join(posix.dirname(note.path), URL.parse(target) ? '' : decodePath(target));
    if (kind === 'link') return /^(https?:|mailto:|#)/i.test(target) ? target : pages.get(path);
    const { runPath } = note.figures.find(({ imagePath }) => imagePath === path) ?? {};
    const run = runPath === undefined ? undefined : readStoredRun(root, runPath);
    if (kind === 'playback') {
      const name = page.replace(/html$/, `run-${runs.size + 1}.html`);
      return run && runs.set(name, secrets.scrubRun(run)) ? name : undefined;
    }
    const type = /^(?:notes|postmortems)\/.*\.(svg|png|jpe?g|gif|webp)$/i.exec(path)?.[1];
    const file = join(realpathSync(root), path);
    if (type === undefined || !existsSync(file) || realpathSync(file) !== file) return undefined;
    const [bytes, isSvg] = [readFileSync(file), /svg/i.test(type)];
    // A picture that the grader has not drawn may be a screenshot of code.
    if (run === undefined && !isFromRun(bytes)) {
      quotes.push({
        text: `the picture ${path}`,
        withheld: secrets.mayQuote ? undefined : NO_LEAVE,
      });
      if (!secrets.mayQuote) return undefined;
    }
    const image = isSvg ? Buffer.from(secrets.scrub(String(bytes), false)) : bytes;
    return `data:image/${isSvg ? 'svg+xml' : type};base64,${image.toString('base64')}`;
  });
  const html = rendered.html.replaceAll(PIECE, (piece) => {
    if (!CODE.test(piece) && !secrets.hasSourceLine(piece)) return piece;
    const isReference = secrets.isFromReference(piece, rendered.html);
    const refusal = secrets.mayQuote ? undefined : NO_LEAVE;
    const withheld = isReference ? 'it has lines of a reference solution' : refusal;
    quotes.push({ text: textOf(piece).trimEnd(), withheld });
    if (withheld === undefined) return piece;
    return piece.startsWith('<pre') ? '<p class="withheld">The code is left out.</p>' : '[code]';
  });
  const [heading = ''] = /<h1.*?<\/h1>/s.exec(html) ?? [];
  const body = html.replace(heading, '').replaceAll(/(?<=<h\d )data-section=/g, 'id=');
  return {
    note,
    page,
    title: textOf(heading) || secrets.scrub(note.title),
    html: body,
    runs,
    quotes,
  };
}

const decodePath = (target: string) =>
  new URLSearchParams(`p=${target.split('#')[0]}`).get('p') ?? '';

/** Sets the timeline and the causes of a postmortem as lists. What was typed stays code. */
function withLists(markdown: string): string {
  const inline = (text: string) =>
    text.startsWith('$ ') ? `\`\`\` ${text} \`\`\`` : text.replaceAll(/[<*_`[&]/g, '\\$&');
  const entries = /^ {4}(\d\d:\d\d:\d\d) {2}(.*(?:\n {14}.*)*)/gm;
  return markdown
    .replaceAll(entries, (_, time, text) => `- **${time}** ${inline(text.replace(/\s+/g, ' '))}`)
    .replaceAll(/(?<=^## Causes\n\n(?: {4}.*\n)*) {4}(.*)/gm, (_, cause) => `- ${inline(cause)}`);
}
