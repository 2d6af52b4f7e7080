/**
 * Groups the items of a download into hand-ins, and parses each owner from the file names:
 *
 *     Canvas            lovelaceada_LATE_101_9001_server-1.ts     user 101, attachment 9001
 *     Moodle            Ada Lovelace_7001_assignsubmission_file   a folder, or a prefix of files
 *     Gradescope        submission_9                              the metadata names its submitters
 *     GitHub Classroom  lab-1-ada                                 the assignment, then a login or team
 *     anybody           ada, ada.zip
 */
import { isSource } from '../submission/collect.ts';
import { isArchive } from '../submission/zip.ts';
import type { DownloadItem } from './download.ts';
import type { GradescopeSubmission } from './gradescope-metadata.ts';
import { groupBy } from './group-by.ts';
import { foldCase, lettersOf, type Platform, type QualifiedId } from './keys.ts';
import type { HandIn, UploadedFile } from './student.ts';

/** A hand-in with the owner information parsed from its file names. */
export interface NamedHandIn {
  /** The name of its folder, or else the part of its files' names that names the owner. */
  readonly name: string;
  readonly handIn: HandIn;
  readonly items: readonly DownloadItem[];
  readonly platform?: Platform;
  readonly ids: readonly QualifiedId[];
  readonly aliases: readonly string[];
  readonly isGroup?: boolean;
  readonly platformTime?: string;
  readonly isMarkedLate?: boolean;
  /** The archives that are not read, because the folder has their name. */
  readonly passedOver?: readonly string[];
}

export interface NamingContext {
  /** The ids of all students. Names of groups and repositories are recognised only by them. */
  readonly rosterIds: ReadonlySet<QualifiedId>;
  readonly gradescope: ReadonlyMap<string, GradescopeSubmission>;
}

const MOODLE = /^(.+?)_(\d+)_assignsubmission_([a-z]+)(?:_(.*))?$/s;
const CANVAS = /^(.+?)(_LATE|_late)?_(\d+)_(?:(\d+)_)?(.*)$/s;
const GRADESCOPE = /^submission_(\d+)$/;

interface NamedItem extends UploadedFile, Omit<NamedHandIn, 'name' | 'handIn' | 'items'> {
  /** Equal for all items of one hand-in. */
  readonly owner: string;
  /** Set for text that was typed into the platform, rather than uploaded as a file. */
  readonly isComment?: boolean;
}

export function handInsOf(items: readonly DownloadItem[], context: NamingContext): NamedHandIn[] {
  const named = items.flatMap((item) => nameItem(item, context) ?? []);
  const handIns = [...groupBy(named, ({ owner }) => [owner]).values()].flatMap(handInsOfOwner);
  return withClassroomIds(handIns, context.rosterIds);
}

function nameItem(
  item: DownloadItem,
  { rosterIds, gradescope }: NamingContext,
): NamedItem | undefined {
  const asGroup = (name: string): QualifiedId[] => {
    const id: QualifiedId = `group:${lettersOf(name)}`;
    return rosterIds.has(id) ? [id] : [];
  };
  const [, person, number, plugin, fileName = ''] = MOODLE.exec(item.name) ?? [];
  if (person !== undefined) {
    // In the name of a team's folder the number is the team's, and may equal a participant's.
    const [group] = asGroup(person);
    const keys = {
      platform: 'moodle',
      ids: [group ?? `moodle:${number}`],
      aliases: [person],
    } as const;
    const owner = `${person}_${number}`;
    return { ...keys, item, owner, name: fileName, isComment: plugin !== 'file' };
  }
  const [, user, late, userId, attachment, rest = ''] = CANVAS.exec(item.name) ?? [];
  const isComment = attachment === undefined && /^(text|link)\.html$/.test(rest);
  if (user !== undefined && (item.type !== 'file' || attachment !== undefined || isComment)) {
    const ids = [...asGroup(user), `canvas:${userId}` as const];
    const keys = {
      platform: 'canvas',
      ids,
      aliases: [user],
      isMarkedLate: late !== undefined,
    } as const;
    const file = { item, name: rest, attachmentId: Number(attachment ?? 0) };
    return { ...keys, ...file, owner: `${user}_${userId}`, isComment };
  }
  if (item.type === 'file' && !isArchive(item.name)) return undefined;
  const owner = item.type === 'file' ? stemOf(item.name) : item.name;
  const file = { item, owner, name: item.name };
  const [, submissionId] = GRADESCOPE.exec(owner) ?? [];
  if (submissionId === undefined) {
    return { ...file, ids: [`own:${owner}`, `repository:${owner}`], aliases: [owner] };
  }
  const { submitters = [], createdAt } = gradescope.get(owner) ?? {};
  const ownIds = submitters.flatMap(({ sid, email }) => [sid, email].filter(Boolean));
  return {
    ...file,
    platform: 'gradescope',
    ids: [`submission:${submissionId}`, ...ownIds.map((id): QualifiedId => `own:${id}`)],
    aliases: submitters.map(({ name }) => name),
    isGroup: submitters.length > 1,
    ...(createdAt ? { platformTime: createdAt } : {}),
  };
}

/** Combines the files of one owner. Each folder is a hand-in of its own. */
function handInsOfOwner(all: readonly NamedItem[]): NamedHandIn[] {
  const parts = all.some(({ isComment }) => !isComment)
    ? all.filter((part) => !part.isComment)
    : all;
  const named = (
    part: NamedItem,
    rest: Pick<NamedHandIn, 'name' | 'handIn' | 'items' | 'passedOver'>,
  ) => {
    const { item, name, attachmentId, owner, isComment, ...keys } = part;
    return { ...keys, ...rest };
  };
  const folders = parts.filter(({ item }) => item.type !== 'file');
  // An archive with the name of a folder is what that folder was unpacked from.
  const files = parts.filter(
    ({ item }) =>
      item.type === 'file' && !folders.some((folder) => folder.item.name === stemOf(item.name)),
  );
  const handIns = folders.map((part) => {
    const { item } = part;
    const why = `${item.name} is a link, which is not followed`;
    const handIn: HandIn =
      item.type === 'link' ? { type: 'unclear', why } : { type: 'folder', item };
    const archives = parts.filter(
      (each) => isArchive(each.item.name) && stemOf(each.item.name) === item.name,
    );
    return named(part, {
      name: item.name,
      handIn,
      items: [item, ...archives.map((each) => each.item)],
      passedOver: archives.map((each) => each.item.name),
    });
  });
  const [latest] = files.toSorted((a, b) => (b.attachmentId ?? 0) - (a.attachmentId ?? 0));
  const hasCode = files.some(({ name }) => isSource(name) || isArchive(name));
  if (latest === undefined || (folders.length > 0 && !hasCode)) return handIns;
  const uploads = files.map(({ item, name, attachmentId }) => ({ item, name, attachmentId }));
  const items = files.map(({ item }) => item);
  return [
    ...handIns,
    named(latest, { name: latest.owner, handIn: { type: 'files', files: uploads }, items }),
  ];
}

const stemOf = (fileName: string) => fileName.replace(/(\.tar)?\.\w+$/, '');

/**
 * Recognises the repositories of GitHub Classroom. Logins contain hyphens too, so `lab-1-mary-ann`
 * may be Ann's by its name alone. But the name of the assignment is the same for all, and a prefix
 * that only extends a more common one is not an assignment name.
 */
function withClassroomIds(handIns: readonly NamedHandIn[], rosterIds: ReadonlySet<QualifiedId>) {
  const parsesOf = ({ name, platform }: NamedHandIn) =>
    [...(platform === undefined ? name.matchAll(/-/g) : [])].flatMap(({ index }) => {
      const rest = name.slice(index + 1);
      const ids: QualifiedId[] = [`github:${foldCase(rest)}`, `group:${lettersOf(rest)}`];
      const id = ids.find((candidate) => rosterIds.has(candidate));
      return id === undefined ? [] : { prefix: name.slice(0, index + 1), id };
    });
  const hasGitHubLogins = [...rosterIds].some((id) => id.startsWith('github:'));
  const parses = hasGitHubLogins ? handIns.flatMap(parsesOf) : [];
  const byPrefix = [...groupBy(parses, ({ prefix }) => [prefix])];
  const assignments = byPrefix.filter(([prefix, own]) =>
    byPrefix.every(([other, theirs]) => {
      if (other === prefix) return true;
      if (prefix.startsWith(other)) return own.length > theirs.length;
      return !other.startsWith(prefix) || own.length >= theirs.length;
    }),
  );
  return handIns.map((handIn): NamedHandIn => {
    const parsed = parsesOf(handIn).find(({ prefix }) =>
      assignments.some(([known]) => known === prefix),
    );
    return parsed ? { ...handIn, ids: [parsed.id, ...handIn.ids] } : handIn;
  });
}
