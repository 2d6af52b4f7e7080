/**
 * Bundles a submission with the given files of its lab, and with the submissions of the labs that
 * it builds on.
 */

import type { BundleResult, DependencyFolder, LoadOptions } from '../bundler/loaded-bundle.ts';
import { load } from '../bundler/loader.ts';
import { isServerLab, isSimulated, isSpecification, type Lab } from '../lab/lab.ts';
import { type ForeignLanguage, isForeign, languageOf, skeletonFolder } from '../lab/language.ts';
import { loadLab } from '../lab/load.ts';
import { givenFile } from '../os/paths.ts';
import type { BuildProblem } from '../results/report.ts';
import { sanitizeLine, sanitizeProblem } from '../results/sanitize.ts';
import { buildModule, type ModuleOptions, readModule } from './foreign.ts';
import { loadSimulated } from './simulated.ts';
import { readSpecification } from './specification.ts';
import { findUsedLabs } from './used-labs.ts';

export interface SubmissionLoadOptions {
  /** The folders of the labs that this one builds on, if they are not next to it. */
  readonly uses?: Readonly<Record<string, string>>;
  /** Text edits to apply to the loaded files, for mutants. */
  readonly edits?: readonly {
    readonly file: string;
    readonly find: string;
    readonly replace: string;
  }[];
  /** Whether the code is untrusted, and must be bundled in isolation. See {@link LoadOptions}. */
  readonly isUntrusted?: boolean;
  /** A command that speaks the line protocol, and runs instead of the folder. It is trusted. */
  readonly program?: string | undefined;
  readonly target?: LoadOptions['target'];
}

/** Bundles a submission as `grade` does. */
export async function loadSubmission(
  lab: Lab,
  folder: string,
  { edits = [], uses = {}, isUntrusted = false, target, program }: SubmissionLoadOptions = {},
): Promise<BundleResult> {
  if (program !== undefined)
    return (await import('../languages/process/node.ts')).loadProgram(program);
  const language = languageOf(lab, folder) ?? 'typescript';
  const usedFolders = await findUsedLabs(lab, language, folder, uses);
  if (Array.isArray(usedFolders)) return { problems: usedFolders };
  if (isForeign(language))
    return loadForeign(language, lab, { folder, uses: usedFolders, edits, isUntrusted });
  const dependencies: Record<string, DependencyFolder> = {};
  for (const [slug, usedFolder] of Object.entries(usedFolders))
    dependencies[slug] = { folder: usedFolder, given: givenFiles(await loadLab(slug)) };
  const options = { folder, uses: dependencies, edits, isUntrusted, target };
  if (isSimulated(lab))
    return loadSimulated(lab, { ...options, load, givenFile: (name) => givenFile(lab.slug, name) });
  const given = givenFiles(lab);
  if (isSpecification(lab)) return { loaded: readSpecification(folder, given, edits) };
  const submission = await load({ ...options, entry: lab.entry, api: `faultlab/${lab.on}`, given });
  if (isServerLab(lab) && lab.store !== undefined && !('problems' in submission)) {
    const storeFolder = usedFolders[lab.store] as string;
    const store = await loadSubmission(await loadLab(lab.store), storeFolder, {
      uses: usedFolders,
      isUntrusted,
    });
    if ('problems' in store) {
      const problems = store.problems.map((problem) => {
        return { ...problem, where: `../${lab.store}/${problem.where}` };
      });
      return { problems };
    }
    return { loaded: { ...submission.loaded, store: store.loaded } };
  }
  return submission;
}

function givenFiles({ slug, given }: Pick<Lab, 'slug' | 'given'>): Record<string, string> {
  return Object.fromEntries(given.map((name) => [name, givenFile(slug, name)]));
}

async function loadForeign(
  language: ForeignLanguage,
  lab: Lab,
  options: ModuleOptions & { readonly isUntrusted: boolean },
): Promise<BundleResult> {
  const files = await readModule(language, lab, options);
  const built = await buildModule(language, files, options.isUntrusted);
  if ('problems' in built) {
    // The package of another lab is made from that lab's folder.
    const isInUsedLab = (where: string) => lab.uses?.some((slug) => where.startsWith(`${slug}/`));
    const problems = built.problems.map((problem) =>
      isInUsedLab(problem.where) ? { ...problem, where: `../${problem.where}` } : problem,
    );
    return { problems };
  }
  if (!isSimulated(lab) || lab.givenNodes === undefined) return built;
  const { kinds, program } = lab.givenNodes;
  const folder = skeletonFolder(lab.slug);
  const given = await load({ folder, entry: program, given: givenFiles(lab) });
  if ('problems' in given) throw new SubmissionBuildError(given.problems);
  return { loaded: { ...built.loaded, givenNodes: { kinds, loaded: given.loaded } } };
}

/** The submission does not build. */
export class SubmissionBuildError extends Error {
  override readonly name = 'SubmissionBuildError';
  readonly problems: readonly BuildProblem[];

  constructor(problems: readonly BuildProblem[]) {
    super(problems.map((p) => sanitizeLine(`${p.where}: ${p.text}`)).join('\n'));
    this.problems = problems.map(sanitizeProblem);
  }
}
