/**
 * Opens the memory of a student's runs, in `.lab/cache/`. The name of a shelf is a hash of everything
 * that its values depend on, so nothing is ever invalidated. Only a student's own commands open it.
 */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Memory } from '../../grader/grading/memory.ts';
import type { SubmissionSessionOptions } from '../../grader/grading/replay.ts';
import {
  findScenario,
  isServerLab,
  isSimulated,
  type Lab,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import { isForeign, type Language, languageOf } from '../../grader/lab/language.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { TOOLCHAINS } from '../../grader/languages/toolchains.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { ANSWERS_FILE } from '../../grader/questions/answers.ts';
import { WRITE_UP_FILE } from '../../grader/questions/write-up.ts';
import { openShelf } from './cache.ts';
import { foldersOf } from './source-hashes.ts';

/** No build reads these. Any other file may be imported, even one that grading leaves out. */
const NO_SOURCE = /^(node_modules|\.git|__pycache__|\.?venv)$|^\.#|(\.sw.|~)$/;
const NO_DEFINITION = /\.(md|svg|png)$|\.test\.ts$|^(testdata|testing)$/;
/** A folder with more than this has no memory, as reading it would take longer than a test. */
const ENTRIES_MAX = 2000;
const FILE_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Undefined if the runs are not a function of the files: on real servers, and for a program that
 * speaks the line protocol.
 */
export async function openMemory(
  root: string,
  slug: string,
  work: Omit<SubmissionSessionOptions, 'lab'>,
): Promise<Memory | undefined> {
  const lab = await loadLab(slug);
  if (isServerLab(lab) || work.program !== undefined || work.edits?.length) return undefined;
  const isSource = (name: string) =>
    !NO_SOURCE.test(name) && name !== ANSWERS_FILE && name !== WRITE_UP_FILE;
  const folders = foldersOf(lab, work);
  const readSources = () => folders.flatMap((folder) => filesIn(folder, isSource));
  try {
    const grader = await describeGrader(lab, languageOf(lab, work.submission));
    const sources = readSources();
    const shelfOf = (...key: unknown[]) =>
      openShelf(join(root, '.lab', 'cache'), hash('sha256', JSON.stringify([grader, key])));
    return {
      ofSources: shelfOf(
        folders.map((folder) => resolve(folder)),
        sources.map(contentOf),
        work.ownScenarios,
        scenariosOf(lab).map(({ id }) => id),
      ),
      ofCode: shelfOf,
      covers: (scenario) => !isSimulated(lab) || findScenario(lab, scenario) !== undefined,
      isCurrent() {
        try {
          return JSON.stringify(readSources()) === JSON.stringify(sources);
        } catch {
          return false;
        }
      },
    };
  } catch {
    // The test itself reports a missing folder or compiler.
    return undefined;
  }
}

/** Everything but the student's files that a run depends on. */
async function describeGrader(lab: Lab, language: Language | undefined) {
  const folders = [lab.slug, ...(lab.uses ?? [])].map(labFolder);
  if (isForeign(language)) folders.push(join(ROOT, 'grader', 'languages', language));
  const files = folders.flatMap((folder) => filesIn(folder, (name) => !NO_DEFINITION.test(name)));
  return [
    [process.version, process.platform, process.arch],
    readFileSync(join(ROOT, 'dist', '.hash'), 'utf8'),
    isForeign(language) && (await TOOLCHAINS[language].version()),
    lab.slug,
    lab.compiledFile && hash('sha256', readFileSync(lab.compiledFile)),
    files.map(contentOf),
  ];
}

interface FileVersion {
  readonly name: string;
  readonly isLink: boolean;
  readonly sha256: string;
  /** Tells of an edit that has been undone. */
  readonly changedMs: number;
}

const contentOf = ({ name, isLink, sha256 }: FileVersion) => [name, isLink, sha256];

/** Follows links. @throws {Error} if the folder cannot be read, or is too large */
function filesIn(folder: string, isWanted: (name: string) => boolean): FileVersion[] {
  const files: FileVersion[] = [];
  const prefixes = [{ prefix: '', isInLink: false }];
  for (const { prefix, isInLink } of prefixes)
    for (const entry of readdirSync(join(folder, prefix), { withFileTypes: true })) {
      if (!isWanted(entry.name)) continue;
      const [name, isLink] = [prefix + entry.name, isInLink || entry.isSymbolicLink()];
      const stats = statSync(join(folder, name), { throwIfNoEntry: false });
      if (files.length + prefixes.length > ENTRIES_MAX || Number(stats?.size) > FILE_BYTES_MAX)
        throw new Error(`${folder} is too large`);
      if (stats?.isDirectory()) prefixes.push({ prefix: `${name}/`, isInLink: isLink });
      if (!stats?.isFile()) continue;
      const sha256 = hash('sha256', readFileSync(join(folder, name)));
      files.push({ name, isLink, sha256, changedMs: stats.ctimeMs });
    }
  return files.sort((a, b) => (a.name < b.name ? -1 : 1));
}
