/** Makes the content files that `course.ts` describes, from labs and the Markdown of a course. */
import { posix } from 'node:path';
import { parseClosingQuestion, QUESTION_FILE, RUN_TARGET } from '../lab/closing-question.ts';
import {
  clauseHintsOf,
  type Hints,
  parseHints,
  withMistakes,
  withQuestions,
} from '../lab/hints.ts';
import { isServerLab, isSimulated, type Lab } from '../lab/lab.ts';
import { legendOf } from '../lab/load.ts';
import { prerequisitesOf } from '../lab/tracks.ts';
import { decodeText } from '../os/files.ts';
import { setupsOf } from '../steering/setups.ts';
import { isFromRun, parseFigurePath, playbackPathOf } from '../viewer/figure/files.ts';
import {
  CONTENT_PATHS,
  type Course,
  type LabContent,
  type LabSummary,
  type Page,
  type SearchEntry,
} from './course.ts';
import { type RenderedMarkdown, renderMarkdown, renderSource } from './markdown.ts';
import { hrefOf, type Route } from './routes.ts';

export interface CourseSource {
  readonly labs: readonly Lab[];
  /** The files of the course by their paths, with `/`. `keys` must name the pages of the manual. */
  readonly files: { keys(): Iterable<string>; get(path: string): Buffer | undefined };
  /** Changes the Markdown of a page or a hint before it is rendered. */
  readonly rewrite?: (path: string, text: string) => string;
}

const MANUAL_PAGE = /^docs\/.*\.md$/;
const HANDOUT = /^(?:labs|outages)\/([^/]+)\/README\.md$/;
const APPENDIX = /^(?:labs|outages)\/[^/]+\/(?:CONTRACT|debriefing)\.md$/;
/** A link to such a file gets a page. Solutions and hidden scenarios never do. */
const SOURCE_FILE = /^(?:labs|outages|grader|docs)\/(?!.*\bhidden\b).*\.(?:ts|tla|cfg|json|sql)$/;
const IMAGE = /\.(?:png|jpe?g|gif|webp|svg)$/;

/** Returns the contents of each file, by its path below the root of the application. */
export async function buildContentFiles(source: CourseSource): Promise<Map<string, Buffer>> {
  const content = new ContentBuilder(source);
  for (const lab of source.labs) await content.addLab(lab);
  const pages = [...source.files.keys()].filter((path) => MANUAL_PAGE.test(path)).sort();
  const slugs = source.labs.map(({ slug }) => slug);
  const course: Course = {
    labs: source.labs.map((lab) => summaryOf(lab, slugs, content.folderOf(lab))),
    manual: pages.map((path) => ({ path, title: content.addManualPage(path).title })),
  };
  content.addJson(CONTENT_PATHS.course, course);
  content.addJson(CONTENT_PATHS.search, content.searchEntries);
  return content.files;
}

function summaryOf(lab: Lab, slugs: readonly string[], folder: string): LabSummary {
  const { slug, title, entry } = lab;
  return {
    slug,
    title,
    entry,
    kind: isSimulated(lab) ? 'simulation' : isServerLab(lab) ? 'servers' : 'specification',
    isLive: isSimulated(lab) && lab.live !== undefined,
    isOutage: folder.startsWith('outages/'),
    isSteerable: isSimulated(lab) && setupsOf(lab).length > 0,
    buildsOn: prerequisitesOf(lab).filter((other) => slugs.includes(other)),
  };
}

/** Renders pages, and collects them with all that they link to. */
class ContentBuilder {
  readonly files = new Map<string, Buffer>();
  readonly searchEntries: SearchEntry[] = [];
  readonly #source: CourseSource;

  constructor(source: CourseSource) {
    this.#source = source;
  }

  addJson(path: string, value: Course | LabContent | Page | readonly SearchEntry[]): void {
    this.files.set(path, Buffer.from(JSON.stringify(value)));
  }

  folderOf({ slug }: Lab): string {
    return this.#source.files.get(`outages/${slug}/lab.ts`) ? `outages/${slug}` : `labs/${slug}`;
  }

  async addLab(lab: Lab): Promise<void> {
    const folder = this.folderOf(lab);
    const question = this.#renderQuestion(`${folder}/${QUESTION_FILE}`);
    const ending = `\n\n[Answer the closing question](${hrefOf({ page: 'answer', lab: lab.slug })})`;
    const handout = this.#render(
      `${folder}/README.md`,
      this.#readText(`${folder}/README.md`, lab.title) + (question ? ending : ''),
    );
    this.#addToSearchIndex(lab.title, handout, (section) => ({
      page: 'lab',
      lab: lab.slug,
      section,
    }));
    const renderHints = (path: string, hints: Hints) =>
      [...hints].map(([key, stages]) => [key, stages.map((text) => this.#render(path, text).html)]);
    const hints = [
      ...renderHints(`${folder}/hints.md`, clauseHintsOf(lab)),
      ...['labs/hints.md', `${folder}/hints.md`].flatMap((path) => {
        const mistakes = this.#readText(path.replace('hints.md', 'mistakes.md'));
        const stages = withQuestions(parseHints(this.#readText(path)), lab);
        return renderHints(path, withMistakes(stages, mistakes));
      }),
    ];
    const [contract, debriefing] = [`${folder}/CONTRACT.md`, `${folder}/debriefing.md`];
    if (this.#source.files.get(contract)) this.addManualPage(contract);
    // A search must not give the debriefing's answers away.
    if (this.#source.files.get(debriefing)) {
      const { title, html } = this.#render(debriefing, this.#readText(debriefing));
      this.addJson(CONTENT_PATHS.document(debriefing), { title, html });
    }
    const legend = await legendOf(lab);
    this.addJson(CONTENT_PATHS.lab(lab.slug), {
      handout: { title: lab.title, html: handout.html },
      question,
      debriefingHref: this.#hrefTo(`${folder}/debriefing.md`, undefined),
      hints: Object.fromEntries(hints),
      hasLeads: isSimulated(lab) && !lab.withholdsLeads,
      legend: legend.map(({ pattern: { source, flags }, text }) => ({ source, flags, text })),
    });
  }

  addManualPage(path: string): Page {
    const rendered = this.#render(path, this.#readText(path));
    const page = { title: rendered.title || path, html: rendered.html };
    this.#addToSearchIndex(page.title, rendered, (section) => ({
      page: 'document',
      path,
      section,
    }));
    this.addJson(CONTENT_PATHS.document(path), page);
    return page;
  }

  /** The search must not find the points, so they get no page of their own. */
  #renderQuestion(path: string): LabContent['question'] {
    if (!this.#source.files.get(path)) return undefined;
    const { title, text, points } = parseClosingQuestion(this.#readText(path));
    const render = (markdown: string) => this.#render(path, markdown).html;
    const rendered = points.map((point) => ({
      html: render(point.text),
      targetsHtml: render(point.targets.map((target) => `- ${asLink(target)}\n`).join('')),
    }));
    return { title, text, html: render(`# ${title}\n${text}`), points: rendered };
  }

  /** For a missing file, returns `title` as a heading, or '' without a title. */
  #readText(path: string, title?: string): string {
    const bytes = this.#source.files.get(path);
    if (bytes !== undefined) return decodeText(bytes);
    return title === undefined ? '' : `# ${title}`;
  }

  #addToSearchIndex(
    page: string,
    { sections }: RenderedMarkdown,
    routeTo: (section?: string) => Route,
  ): void {
    for (const { heading, anchor, text } of sections)
      this.searchEntries.push({ href: hrefOf(routeTo(anchor || undefined)), page, heading, text });
  }

  #render(sourcePath: string, text: string): RenderedMarkdown {
    return renderMarkdown(this.#source.rewrite?.(sourcePath, text) ?? text, (target, kind) => {
      // Drop external images, which would let another host track readers.
      if (/^[a-z]+:|^\/\//i.test(target)) return kind === 'link' ? target : undefined;
      if (kind === 'link' && target.startsWith('#/')) return target;
      const [relativePath = '', section] = target.split('#').map(decodeLeniently);
      const path =
        relativePath === '' ? sourcePath : posix.join(posix.dirname(sourcePath), relativePath);
      if (path.startsWith('..')) return undefined;
      if (kind === 'playback') return this.#hrefToPlayback(path);
      return kind === 'image' ? this.#addImage(path) : this.#hrefTo(path, section);
    });
  }

  #addImage(path: string): string | undefined {
    const bytes = IMAGE.test(path) ? this.#source.files.get(path) : undefined;
    if (bytes === undefined) return undefined;
    this.files.set(CONTENT_PATHS.image(path), bytes);
    return encodeURI(CONTENT_PATHS.image(path));
  }

  #hrefToPlayback(path: string): string | undefined {
    const figure = parseFigurePath(path);
    const svg = figure && this.#source.files.get(path);
    if (!svg || !isFromRun(svg)) return undefined;
    const playback = this.#source.files.get(playbackPathOf(path));
    if (playback) this.files.set(CONTENT_PATHS.playback(figure.slug, figure.name), playback);
    return hrefOf({ page: 'figure', lab: figure.slug, name: figure.name });
  }

  #hrefTo(path: string, section: string | undefined): string | undefined {
    const lab = this.#source.labs.find(({ slug }) => slug === HANDOUT.exec(path)?.[1]);
    if (lab !== undefined) return hrefOf({ page: 'lab', lab: lab.slug, section });
    const isSource = SOURCE_FILE.test(path);
    const hasPage = isSource || MANUAL_PAGE.test(path) || APPENDIX.test(path);
    if (!hasPage || !this.#source.files.get(path)) return undefined;
    if (isSource && !this.files.has(CONTENT_PATHS.document(path)))
      this.addJson(CONTENT_PATHS.document(path), {
        title: path,
        html: renderSource(path, this.#readText(path)),
      });
    return hrefOf({ page: 'document', path, section });
  }
}

/** Turns the command that shows a run into a link to its page. */
function asLink(target: string): string {
  const [, lab, scenario, title] = RUN_TARGET.exec(target) ?? [];
  if (lab === undefined) return target;
  if (scenario === undefined) return `[Steer](${hrefOf({ page: 'steer', lab })}): ${title}`;
  const run = { scenario, seed: 1, isShrunk: false };
  return `[Watch ${scenario}](${hrefOf({ page: 'run', lab, run })}): ${title}`;
}

function decodeLeniently(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
