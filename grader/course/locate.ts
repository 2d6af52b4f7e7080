/**
 * Finds the download of a class: the folder that was named, or else the one folder or zip file in
 * it that has uploads of these students. If there are several, the user has to choose.
 */
import { ZipError } from '../submission/zip.ts';
import { canList, type DownloadItem, isUnpackedFrom, listItems } from './download.ts';
import { readGradescopeMetadata } from './gradescope-metadata.ts';
import type { QualifiedId, StudentKeys } from './keys.ts';
import { idsIn, type Matches, matchStudents } from './matching.ts';
import { groupIntoUploads } from './uploads.ts';

/** A folder or zip file that was searched. */
export interface SearchedFolder extends Matches {
  readonly path: string;
  readonly items: readonly DownloadItem[];
  /** Why it could not be opened, worded to follow its name. */
  readonly openError?: string;
}

export type LocateResult =
  /** `redundantZips` are zip files that were skipped, since the folder has all their files. */
  | {
      readonly type: 'found';
      readonly folder: SearchedFolder;
      readonly redundantZips: readonly string[];
    }
  | { readonly type: 'ambiguous'; readonly folders: readonly SearchedFolder[] }
  | { readonly type: 'not-found'; readonly folders: readonly SearchedFolder[] };

/** Archives and the tools of platforms wrap the uploads in a folder, and file managers add one. */
const WRAPPER_DEPTH_MAX = 3;

export async function listUploads(
  items: readonly DownloadItem[],
  rosterIds: ReadonlySet<QualifiedId> = new Set(),
) {
  return groupIntoUploads(items, { rosterIds, gradescope: await readGradescopeMetadata(items) });
}

export interface LocateOptions {
  /** Whether the user specified `base`. Uploads directly in it then take precedence. */
  readonly isExplicit: boolean;
  /** The path of the roster, whose name may resemble an upload's. */
  readonly roster: string;
}

/** @throws {ZipError | RosterError} if `base` itself cannot be read */
export async function locateUploads(
  students: readonly StudentKeys[],
  base: DownloadItem,
  { isExplicit, roster }: LocateOptions,
): Promise<LocateResult> {
  const rosterIds = idsIn(students);
  const search = async (parent: DownloadItem): Promise<SearchedFolder> => {
    const items = (await listItems(parent)).filter(({ path }) => path !== roster);
    const matches = matchStudents(students, await listUploads(items, rosterIds));
    return { ...matches, path: parent.path, items };
  };
  const topLevel = await search(base);
  if (hasMatches(topLevel) && isExplicit)
    return { type: 'found', folder: topLevel, redundantZips: [] };
  // A stray matching file must not hide the download. If folders match, search only zip files.
  const hasFolders = [...topLevel.byStudent.values()].some(
    ({ upload }) => upload.type === 'folder',
  );
  const nestedFolders: { folder: SearchedFolder; item: DownloadItem }[] = [];
  for (const item of containersIn(topLevel)) {
    if (!hasFolders || item.type === 'file')
      nestedFolders.push({ item, folder: await searchThroughWrappers(item, search) });
  }
  const searchedFolders = [{ item: base, folder: topLevel }, ...nestedFolders];
  const matchingFolders = searchedFolders.filter(({ folder }) => hasMatches(folder));
  const unpackedFolders = matchingFolders
    .filter(({ item }) => item.type === 'folder')
    .map(({ folder }) => folder);
  const redundantZips = matchingFolders.filter(
    ({ item, folder }) =>
      item.type === 'file' && unpackedFolders.some((other) => containsAllItems(other, folder)),
  );
  const folders = matchingFolders
    .filter((candidate) => !redundantZips.includes(candidate))
    .map(({ folder }) => folder);
  const [folder] = folders;
  if (folder === undefined)
    return { type: 'not-found', folders: searchedFolders.map((candidate) => candidate.folder) };
  if (folders.length > 1) return { type: 'ambiguous', folders };
  return { type: 'found', folder, redundantZips: redundantZips.map(({ item }) => item.name) };
}

const hasMatches = ({ byStudent }: SearchedFolder) => byStudent.size > 0;

/** Comparing names is not enough: a later Moodle download has the same names but newer work. */
function containsAllItems(folder: SearchedFolder, other: SearchedFolder): boolean {
  const byName = new Map(folder.items.map((item) => [item.name.normalize('NFC'), item]));
  return other.items.every((item) => {
    const copy = byName.get(item.name.normalize('NFC'));
    return copy !== undefined && isUnpackedFrom(copy, item);
  });
}

/** The folders and zip files that match none of these students. */
const containersIn = ({ unmatched }: SearchedFolder): DownloadItem[] =>
  unmatched.flatMap(({ items }) => items.filter(canList));

async function searchThroughWrappers(
  item: DownloadItem,
  search: (item: DownloadItem) => Promise<SearchedFolder>,
): Promise<SearchedFolder> {
  try {
    const outermost = await search(item);
    let folder = outermost;
    for (let depth = 0; depth < WRAPPER_DEPTH_MAX && !hasMatches(folder); depth++) {
      const [subfolder, ...others] = folder.items.filter(({ type }) => type === 'folder');
      if (subfolder === undefined || others.length > 0) break;
      folder = await search(subfolder);
    }
    return hasMatches(folder) ? folder : outermost;
  } catch (error) {
    if (!(error instanceof ZipError)) throw error;
    const emptyResult = { byStudent: new Map(), byTeam: new Map(), unmatched: [], items: [] };
    return { ...emptyResult, path: error.file, openError: error.message };
  }
}
