/**
 * The content of the application: all that is the same for every student. It is plain JSON at fixed
 * paths, so the local server and a static site deliver the same files. `content.ts` makes them.
 */
import type { LegendEntry } from '../results/legend.ts';

export const CONTENT_PATHS = {
  course: 'content/course.json',
  search: 'content/search.json',
  lab: (slug: string) => `content/labs/${slug}.json`,
  /** A page of the manual, or a source file that a page links to, by its path in the course. */
  document: (path: string) => `content/documents/${path}.json`,
  image: (path: string) => `content/images/${path}`,
  /** The run behind a figure, as `RunPageData`. */
  playback: (slug: string, figure: string) => `content/playbacks/${slug}/${figure}.json`,
} as const;

/** Markup rendered from the course's Markdown. Text from a submission never has this type. */
export type Html = string & { readonly isHtml: true };

export interface Course {
  /** In the order of the syllabus. */
  readonly labs: readonly LabSummary[];
  readonly manual: readonly { readonly path: string; readonly title: string }[];
}

export interface LabSummary {
  readonly slug: string;
  readonly title: string;
  readonly kind: 'simulation' | 'specification' | 'servers';
  /** Whether `lab up` can run a submission of this simulated lab. */
  readonly isLive?: boolean;
  readonly isOutage: boolean;
  readonly isSteerable: boolean;
  /** The file that a student opens first. */
  readonly entry: string;
  /** The slugs of the labs to do first. */
  readonly buildsOn: readonly string[];
}

export interface LabContent {
  readonly handout: Page;
  /** The closing question. `title` and `text` are Markdown, for the note of the answer. */
  readonly question?:
    | (Page & { readonly text: string; readonly points: readonly Point[] })
    | undefined;
  /** The page to read once the lab is passed. */
  readonly debriefingHref?: string | undefined;
  /** The stages of each hint, keyed by scenario (`A1`) or by rule (`rule election-safety`). */
  readonly hints: Readonly<Record<string, readonly Html[]>>;
  /** The last hint of a failure compares failed and passed runs. */
  readonly hasLeads: boolean;
  readonly legend: readonly SerializedLegendEntry[];
}

type Point = Readonly<Record<'html' | 'targetsHtml', Html>>;

/** JSON has no regular expressions, so the pattern is stored as its source and flags. */
export interface SerializedLegendEntry extends Omit<LegendEntry, 'pattern'> {
  readonly source: string;
  readonly flags: string;
}

export interface Page {
  readonly title: string;
  readonly html: Html;
}

/** One section of a handout or of the manual. */
export interface SearchEntry {
  readonly href: string;
  readonly page: string;
  /** Empty for the text before the first heading. */
  readonly heading: string;
  readonly text: string;
}
