/**
 * The files that only a static site has. `build.ts` writes them, and `browser/site/` reads them.
 */
import type { SpecificationSubmission } from '../../runners/specification/check.ts';
import type { LabLayout } from '../../submission/simulated.ts';
import { hashOf } from '../../trace/hash.ts';

export const SITE_PATHS = {
  /** The `CourseOutline`. */
  outline: 'site/outline.json',
  lab: (slug: string) => `site/labs/${slug}.json`,
  /** The skeleton as a bundle, so that the first test does not wait for the compiler. */
  skeleton: (slug: string) => `site/skeletons/${slug}.json`,
  compilerWorker: 'site/compiler-worker.js',
  esbuild: 'site/esbuild.wasm',
  typesWorker: 'site/types-worker.js',
  /** The declarations of the language and of `faultlab/node`, as {@link TextFiles}. */
  declarations: 'site/declarations.json',
} as const;

/** File contents by `/`-separated path. */
export type TextFiles = Readonly<Record<string, string>>;

/** The parts of a lab that the editor and compiler need. */
export interface SiteLab {
  readonly slug: string;
  readonly layout: LabLayout;
  /** The slugs of the labs that it imports from. */
  readonly uses: readonly string[];
  readonly scenarioIds: readonly string[];
  /** What `lab start` would copy. */
  readonly skeleton: TextFiles;
  /** Only for a lab in TLA+, whose whole definition is data. */
  readonly specification?: Omit<SpecificationSubmission, 'submittedFiles'>;
}

/** A student's work on one lab. */
export interface LabWork {
  readonly lab: SiteLab;
  /** The skeleton with the student's changes. */
  readonly files: TextFiles;
}

/** The work on a lab, and on the labs that it uses. */
export interface SubmissionSources extends LabWork {
  readonly dependencies: readonly LabWork[];
}

/** Tells versions of a text apart, in a form that is short enough to store. */
export const hashText = (text: string): string => `${text.length}:${hashOf(text) >>> 0}`;

/** The hash of all code that a build reads. */
export function hashCode(sources: SubmissionSources): string {
  const code = [sources, ...sources.dependencies].map(({ lab, files }) => [
    lab.slug,
    Object.entries(files).filter(([name]) => /\.(ts|tla|cfg)$/.test(name)),
  ]);
  return hashText(JSON.stringify(code));
}

/** The name of `faultlab/node` among the declarations. */
export const NODE_API_FILE = 'node.ts';
