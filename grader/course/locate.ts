/**
 * Finds the download of a class: the folder that was named, or else the one folder or zip file in
 * it that has hand-ins of these students. If there are several, the user has to choose.
 */
import { ZipError } from '../submission/zip.ts';
import { canList, type DownloadItem, isUnpackedFrom, itemsIn } from './download.ts';
import { readGradescopeMetadata } from './gradescope-metadata.ts';
import { handInsOf } from './hand-ins.ts';
import type { QualifiedId, StudentKeys } from './keys.ts';
import { type Matches, matchStudents } from './matching.ts';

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
      readonly place: SearchedFolder;
      readonly redundantZips: readonly string[];
    }
  | { readonly type: 'several'; readonly places: readonly SearchedFolder[] }
  | { readonly type: 'nowhere'; readonly places: readonly SearchedFolder[] };

/** Archives and `gh classroom clone` wrap the hand-ins in a folder, and file managers add one. */
const WRAPPERS_MAX = 3;

export async function listHandIns(
  items: readonly DownloadItem[],
  rosterIds: ReadonlySet<QualifiedId> = new Set(),
) {
  return handInsOf(items, { rosterIds, gradescope: await readGradescopeMetadata(items) });
}

export interface LocateOptions {
  /** Whether the user has named `base`, so that hand-ins in it are the ones that are meant. */
  readonly isExplicit: boolean;
  /** The path of the roster, whose name may resemble a hand-in's. */
  readonly roster: string;
}

/** @throws {ZipError | RosterError} if `base` itself cannot be read */
export async function locateClass(
  students: readonly StudentKeys[],
  base: DownloadItem,
  { isExplicit, roster }: LocateOptions,
): Promise<LocateResult> {
  const rosterIds = new Set(students.flatMap(({ ids }) => ids));
  const search = async (parent: DownloadItem): Promise<SearchedFolder> => {
    const items = (await itemsIn(parent)).filter(({ path }) => path !== roster);
    const matches = matchStudents(students, await listHandIns(items, rosterIds));
    return { ...matches, path: parent.path, items };
  };
  const direct = await search(base);
  if (hasMatches(direct) && isExplicit) return { type: 'found', place: direct, redundantZips: [] };
  // A stray file beside the roster must not hide the download, but folders there are the class.
  const hasFolders = [...direct.byStudent.values()].some(({ handIn }) => handIn.type === 'folder');
  const inner: { place: SearchedFolder; item: DownloadItem }[] = [];
  for (const item of containersIn(direct)) {
    if (!hasFolders || item.type === 'file')
      inner.push({ item, place: await searchWrapped(item, search) });
  }
  const all = [{ item: base, place: direct }, ...inner];
  const found = all.filter(({ place }) => hasMatches(place));
  const unpacked = found.filter(({ item }) => item.type === 'folder').map(({ place }) => place);
  const redundantZips = found.filter(
    ({ item, place }) => item.type === 'file' && unpacked.some((other) => hasAllOf(other, place)),
  );
  const places = found.filter((each) => !redundantZips.includes(each)).map(({ place }) => place);
  const [place] = places;
  if (place === undefined) return { type: 'nowhere', places: all.map((each) => each.place) };
  if (places.length > 1) return { type: 'several', places };
  return { type: 'found', place, redundantZips: redundantZips.map(({ item }) => item.name) };
}

const hasMatches = ({ byStudent }: SearchedFolder) => byStudent.size > 0;

/**
 * Comparing names is not enough: a second download from Moodle has the same ones, with newer work.
 */
function hasAllOf(place: SearchedFolder, other: SearchedFolder): boolean {
  const byName = new Map(place.items.map((item) => [item.name.normalize('NFC'), item]));
  return other.items.every((item) => {
    const copy = byName.get(item.name.normalize('NFC'));
    return copy !== undefined && isUnpackedFrom(copy, item);
  });
}

/** The folders and zip files that match none of these students. */
const containersIn = ({ unmatched }: SearchedFolder): DownloadItem[] =>
  unmatched.flatMap(({ items }) => items.filter(canList));

async function searchWrapped(
  item: DownloadItem,
  search: (item: DownloadItem) => Promise<SearchedFolder>,
): Promise<SearchedFolder> {
  try {
    const outermost = await search(item);
    let place = outermost;
    for (let depth = 0; depth < WRAPPERS_MAX && !hasMatches(place); depth++) {
      const [only, ...others] = place.items.filter(({ type }) => type === 'folder');
      if (only === undefined || others.length > 0) break;
      place = await search(only);
    }
    return hasMatches(place) ? place : outermost;
  } catch (error) {
    if (!(error instanceof ZipError)) throw error;
    const nothing = { byStudent: new Map(), unmatched: [], items: [] };
    return { ...nothing, path: error.file, openError: error.message };
  }
}
