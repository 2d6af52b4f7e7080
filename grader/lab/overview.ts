/**
 * What a list of labs shows of each. Loading all labs takes several times as long as the rest of
 * such a command, so the build stores the overviews of those that are the same for every user.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_COMPILED, ROOT } from '../os/root.ts';
import { LAB_PARENT_FOLDERS, labsIn } from '../os/workspace.ts';
import { loadCourse } from './course-file.ts';
import type { LabOverview } from './lab.ts';
import { loadDefinition, loadLab } from './load.ts';

const STORED_FIELDS = 'slug title summary hours on uses parts id scenarios points explain';

export const OVERVIEWS_FILE = join(ROOT, 'dist', 'cli', 'overviews.json');

let stored: readonly LabOverview[] | undefined;

/** @throws {LabLoadError} as `loadLab` does */
export async function loadOverview(slug: string): Promise<LabOverview> {
  stored ??= IS_COMPILED ? JSON.parse(readFileSync(OVERVIEWS_FILE, 'utf8')) : [];
  const isAssigned = (await loadCourse())?.assignments.some(({ lab }) => lab === slug);
  return (!isAssigned && stored?.find((lab) => lab.slug === slug)) || loadLab(slug);
}

/**
 * The text of `OVERVIEWS_FILE`. It leaves out labs with hidden parts, which a package lacks, and
 * labs that do not load, so that they fail when they are asked for.
 */
export async function formatOverviews(): Promise<string> {
  const slugs = LAB_PARENT_FOLDERS.flatMap((folder) =>
    labsIn(join(ROOT, folder)).filter((slug) => !existsSync(join(ROOT, folder, slug, 'hidden.ts'))),
  );
  const labs = await Promise.all(slugs.map((slug) => loadDefinition(slug).catch(() => [])));
  return JSON.stringify(labs.flat(), STORED_FIELDS.split(' '));
}
