/** Turns a learner's Markdown into an article of the site, and lists the code that it quotes. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { unescape as decodeUrl } from 'node:querystring';
import { type ResolveLink, renderMarkdown } from '../../grader/app/markdown.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { checkFacts, describeFact } from '../../grader/notes/facts.ts';
import type { Note } from '../../grader/notes/note.ts';
import { withoutComments } from '../../grader/questions/claims.ts';
import type { RunPageData } from '../../grader/viewer/run/data.ts';
import { readNotes, readStoredRun } from '../workspace/notes.ts';
import { findSecrets, type Secrets } from './secrets.ts';

export type Article = ReturnType<typeof articleOf>;

/** A block of code, a span of code, or a stretch of prose. The renderer has escaped all text. */
const PIECE = /<pre.*?<\/pre>|<code>.*?<\/code>|(?<=>|^)[^<]+/gs;
/** A block, also within HTML, or a span that is more than a name or a short command. */
const CODE = /^<pre|```|&lt;(?:pre|code)\b|^<code>(?:.*[=;{|$]|.{40}).*<\/code>/s;

const textOf = (html: string) =>
  html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(lt|gt|quot|amp);/g, (_, name) => '<>"&'.charAt('lgqa'.indexOf(name[0])));

/** What may be published, the newest first. `tell` hears of each note that is left out, and why. */
export async function readArticles(
  root: string,
  labs: readonly Lab[],
  withAnswers: boolean,
  tell: (path: string, text: string) => void,
) {
  const notes = readNotes(root).toSorted((a, b) => (b.date ?? '').localeCompare(a.date ?? ''));
  const runOf = (path: string) => readStoredRun(root, path);
  const runsOf = ({ figures }: Note) => figures.flatMap(({ runPath }) => runOf(runPath) ?? []);
  const secrets = await findSecrets(root, labs, notes.flatMap(runsOf));
  const whyLeftOut = async (note: Note) => {
    const isAnswer = note.kind === 'answer' || note.path.endsWith('-answer.md');
    if (isAnswer && !withAnswers) return 'answers need --answers';
    if (note.gaps.length > 0) return `it is a draft (line ${note.gaps[0]})`;
    if (withoutComments(note.markdown).trim() === '') return 'it is empty';
    if (secrets.isHidden(note, runsOf(note))) return 'it tells of a hidden scenario';
    const fact = (await checkFacts(note, runOf)).find(({ verdict }) => verdict === 'wrong');
    return fact && `a fact is wrong in ${describeFact(fact)}`;
  };
  const pages = new Map<string, string>();
  for (const note of notes) {
    const reason = await whyLeftOut(note);
    const stem = secrets.scrub(note.path).replaceAll(/^notes\/|\.md$/gi, '');
    let name = stem
      .normalize()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, '-');
    while (pages.values().some((page) => page === `${name}.html`)) name += '-2';
    if (reason === undefined) pages.set(note.path, `${name}.html`);
    else tell(note.path, `left out, as ${reason}`);
  }
  const published = notes.filter(({ path }) => pages.has(path));
  const articles = published.map((note) => articleOf(root, note, pages, secrets));
  for (const { note, deadTargets } of articles)
    for (const target of deadTargets)
      tell(note.path, `${target} is not on the site, so only its text is shown`);
  return articles;
}

/** `pages` has the name of the page of each note that is published, by its path. */
function articleOf(root: string, note: Note, pages: Map<string, string>, secrets: Secrets) {
  const page = pages.get(note.path) ?? '';
  const runsByPage = new Map<string, RunPageData>();
  const quotes: { text: string; refusal: string | undefined }[] = [];
  const admit = (text: string, refusal = secrets.whyNoQuotes) => {
    quotes.push({ text, refusal });
    return refusal === undefined;
  };
  const markdown = secrets.scrub(withLists(withoutComments(note.markdown)));
  const resolve: ResolveLink = (target, kind) => {
    const path = posix.join(posix.dirname(note.path), decodeUrl(target.replace(/#.*/, '')));
    if (kind === 'link')
      return /^(https?:|mailto:|#)/i.test(target)
        ? target
        : pages.get(path)?.concat(target.replace(/^[^#]*/, ''));
    const { runPath } = note.figures.find(({ imagePath }) => imagePath === path) ?? {};
    const run = runPath === undefined ? undefined : readStoredRun(root, runPath);
    const runPage = page.replace(/html$/, `run-${runsByPage.size + 1}.html`);
    if (kind === 'playback')
      return run && runsByPage.set(runPage, secrets.scrubRun(run)) && runPage;
    const type = /^(?:notes|postmortems)\/.*\.(svg|png|jpe?g|gif|webp)$/i.exec(path)?.[1];
    const file = join(realpathSync(root), path);
    if (type === undefined || !existsSync(file) || realpathSync(file) !== file) return undefined;
    // A picture that the grader has not drawn may be a screenshot of code.
    if (run === undefined && !admit(`the picture ${path}`)) return undefined;
    if (!/svg/i.test(type)) return `data:image/${type};base64,${readFileSync(file, 'base64')}`;
    const svg = secrets.scrub(readFileSync(file, 'utf8').replaceAll(/<!--.*?-->/gs, ''), false);
    return `data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`;
  };
  const deadTargets = new Set<string>();
  const rendered = renderMarkdown(markdown, (target, kind) => {
    const url = resolve(target, kind);
    if (url === undefined && kind !== 'playback') deadTargets.add(decodeUrl(target));
    return url;
  });
  const whole = rendered.html.replaceAll(PIECE, (piece) => {
    if (!CODE.test(piece) && !secrets.hasSourceLine(piece)) return piece;
    const isReference = secrets.isFromReference(piece, rendered.html);
    const refusal = isReference ? 'it has lines of a reference solution' : undefined;
    if (admit(textOf(piece).trimEnd(), refusal)) return piece;
    return piece.startsWith('<pre') ? '<p><em>The code is left out.</em></p>' : '[code]';
  });
  const [heading = ''] = /<h1.*?<\/h1>/s.exec(whole) ?? [];
  const html = whole.replace(heading, '').replaceAll(/(?<=<h\d )data-section=/g, 'id=');
  const title = textOf(heading) || secrets.scrub(note.title);
  return { note, page, title, html, runsByPage, quotes, deadTargets };
}

/** Sets the timeline and the causes of a postmortem as lists. What was typed stays code. */
function withLists(markdown: string): string {
  const inline = (text: string) =>
    text.startsWith('$ ') ? `\`\`\` ${text} \`\`\`` : text.replaceAll(/[<*_`[&]/g, '\\$&');
  const entries = /^ {4}(\d\d:\d\d:\d\d) {2}(.*(?:\n {14}.*)*)/gm;
  return markdown
    .replaceAll(entries, (_, time, text) => `- **${time}** ${inline(text.replace(/\s+/g, ' '))}`)
    .replaceAll(/(?<=^## Causes\n\n(?: {4}.*\n)*) {4}(.*)/gm, (_, cause) => `- ${inline(cause)}`);
}
