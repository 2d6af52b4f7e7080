/**
 * Groups the items of a download into uploads, and parses each owner from the file names:
 *
 *     Canvas            lovelaceada_LATE_101_9001_server-1.ts     user 101, attachment 9001
 *     Moodle            Ada Lovelace_7001_assignsubmission_file   a folder, or a prefix of files
 *     Gradescope        submission_9                              the metadata names its submitters
 *     Classroom 50      ds26-raft-ada                             class, assignment, login or team
 *     anybody           ada, ada.zip
 */
import { isSource } from '../submission/collect.ts';
import { isArchive } from '../submission/zip.ts';
import type { DownloadItem } from './download.ts';
import type { GradescopeSubmission } from './gradescope-metadata.ts';
import { groupBy } from './group-by.ts';
import { foldCase, normalizeName, type Platform, type QualifiedId, teamIdOf } from './keys.ts';
import type { Upload, UploadedFile } from './student.ts';

/** An upload with the owner information parsed from its file names. */
export interface ParsedUpload {
  /** The folder name, or else the owner prefix of the file names. */
  readonly name: string;
  readonly upload: Upload;
  readonly items: readonly DownloadItem[];
  readonly platform?: Platform;
  readonly ids: readonly QualifiedId[];
  readonly aliases: readonly string[];
  readonly isGroup?: boolean;
  readonly platformTime?: string;
  readonly isMarkedLate?: boolean;
  /** Archives that are skipped in favour of a folder with the same name. */
  readonly ignoredArchives?: readonly string[];
}

export interface NamingContext {
  /** The ids of all students. Group and repository names are recognised only if listed here. */
  readonly rosterIds: ReadonlySet<QualifiedId>;
  readonly gradescope: ReadonlyMap<string, GradescopeSubmission>;
}

export const MOODLE_FILE_NAME = /^(.+?)_(\d+)_assignsubmission_([a-z]+)(?:_(.*))?$/s;
export const CANVAS_FILE_NAME = /^(.+?)(_LATE|_late)?_(\d+)_(?:(\d+)_)?(.*)$/s;
const GRADESCOPE_FOLDER_NAME = /^submission_(\d+)$/;

interface ParsedItem extends UploadedFile, Omit<ParsedUpload, 'name' | 'upload' | 'items'> {
  /** Equal for all items of one upload. */
  readonly owner: string;
  /** Set for text that was typed into the platform, rather than uploaded as a file. */
  readonly isComment?: boolean;
}

export function groupIntoUploads(
  items: readonly DownloadItem[],
  context: NamingContext,
): ParsedUpload[] {
  const parsedItems = items.flatMap((item) => parseItem(item, context) ?? []);
  const uploads = [...groupBy(parsedItems, ({ owner }) => [owner]).values()].flatMap(
    uploadsOfOwner,
  );
  return withClassroomIds(uploads, context.rosterIds);
}

function parseItem(
  item: DownloadItem,
  { rosterIds, gradescope }: NamingContext,
): ParsedItem | undefined {
  const groupIdsOf = (name: string): QualifiedId[] => {
    const id = teamIdOf(name);
    return id && rosterIds.has(id) ? [id] : [];
  };
  const [, person, moodleId, plugin, fileName = ''] = MOODLE_FILE_NAME.exec(item.name) ?? [];
  if (person !== undefined) {
    // A team folder's name contains the team id, which may collide with a participant id.
    const [group] = groupIdsOf(person);
    const keys = {
      platform: 'moodle',
      ids: [group ?? `moodle:${moodleId}`],
      aliases: [person],
    } as const;
    const owner = `${person}_${moodleId}`;
    return { ...keys, item, owner, name: fileName, isComment: plugin !== 'file' };
  }
  const [, user, lateMarker, userId, attachment, rest = ''] =
    CANVAS_FILE_NAME.exec(item.name) ?? [];
  const isComment = attachment === undefined && /^(text|link)\.html$/.test(rest);
  if (user !== undefined && (item.type !== 'file' || attachment !== undefined || isComment)) {
    const ids = [...groupIdsOf(user), `canvas:${userId}` as const];
    const keys = {
      platform: 'canvas',
      ids,
      aliases: [user],
      isMarkedLate: lateMarker !== undefined,
    } as const;
    const file = { item, name: rest, attachmentId: Number(attachment ?? 0) };
    return { ...keys, ...file, owner: `${user}_${userId}`, isComment };
  }
  if (item.type === 'file' && !isArchive(item.name)) return undefined;
  const owner = item.type === 'file' ? stemOf(item.name) : item.name;
  const file = { item, owner, name: item.name };
  const [, submissionId] = GRADESCOPE_FOLDER_NAME.exec(owner) ?? [];
  if (submissionId === undefined) {
    const ids = [...groupIdsOf(owner), `personal:${owner}`, `repository:${owner}`] as const;
    return { ...file, ids, aliases: [owner] };
  }
  const { submitters = [], createdAt } = gradescope.get(owner) ?? {};
  const personalIds = submitters.flatMap(({ sid, email }) => [sid, email].filter(Boolean));
  return {
    ...file,
    platform: 'gradescope',
    ids: [`submission:${submissionId}`, ...personalIds.map((id): QualifiedId => `personal:${id}`)],
    aliases: submitters.map(({ name }) => name),
    isGroup: submitters.length > 1,
    ...(createdAt ? { platformTime: createdAt } : {}),
  };
}

/** Combines the files of one owner. Each folder is an upload of its own. */
function uploadsOfOwner(ownerItems: readonly ParsedItem[]): ParsedUpload[] {
  const parts = ownerItems.some(({ isComment }) => !isComment)
    ? ownerItems.filter((part) => !part.isComment)
    : ownerItems;
  const toParsedUpload = (
    part: ParsedItem,
    rest: Pick<ParsedUpload, 'name' | 'upload' | 'items' | 'ignoredArchives'>,
  ) => {
    const { item, name, attachmentId, owner, isComment, ...keys } = part;
    return { ...keys, ...rest };
  };
  const folders = parts.filter(({ item }) => item.type !== 'file');
  // Assume that a folder was unpacked from the archive of the same name.
  const files = parts.filter(
    ({ item }) =>
      item.type === 'file' && !folders.some((folder) => folder.item.name === stemOf(item.name)),
  );
  const uploads = folders.map((part) => {
    const { item } = part;
    const reason = `${item.name} is a link, which is not followed`;
    const upload: Upload =
      item.type === 'link' ? { type: 'unclear', reason } : { type: 'folder', item };
    const archives = parts.filter(
      (candidate) => isArchive(candidate.item.name) && stemOf(candidate.item.name) === item.name,
    );
    return toParsedUpload(part, {
      name: item.name,
      upload,
      items: [item, ...archives.map((candidate) => candidate.item)],
      ignoredArchives: archives.map((candidate) => candidate.item.name),
    });
  });
  const [latest] = files.toSorted((a, b) => (b.attachmentId ?? 0) - (a.attachmentId ?? 0));
  const hasCode = files.some(({ name }) => isSource(name) || isArchive(name));
  if (latest === undefined || (folders.length > 0 && !hasCode)) return uploads;
  const uploadedFiles = files.map(({ item, name, attachmentId }) => ({ item, name, attachmentId }));
  const items = files.map(({ item }) => item);
  return [
    ...uploads,
    toParsedUpload(latest, {
      name: latest.owner,
      upload: { type: 'files', files: uploadedFiles },
      items,
    }),
  ];
}

const stemOf = (fileName: string) => fileName.replace(/(\.tar)?\.\w+$/, '');

/**
 * Recognises repositories that end in a GitHub login. Logins contain hyphens too, so `lab-1-mary-ann`
 * could belong to `mary-ann` or `ann`. All repositories share the assignment prefix, so a prefix
 * that extends a more common one is rejected, and so is one no more common than bare logins.
 */
function withClassroomIds(uploads: readonly ParsedUpload[], rosterIds: ReadonlySet<QualifiedId>) {
  const parsesOf = ({ name, platform }: ParsedUpload) =>
    [...(platform === undefined ? name.matchAll(/-/g) : [])].flatMap(({ index }) => {
      const rest = name.slice(index + 1);
      const ids: QualifiedId[] = [`github:${foldCase(rest)}`, `group:${normalizeName(rest)}`];
      const id = ids.find((candidate) => rosterIds.has(candidate));
      return id === undefined ? [] : { prefix: name.slice(0, index + 1), id };
    });
  const hasSuffixes = [...rosterIds].some((id) => /^(github|group):/.test(id));
  const parses = hasSuffixes ? uploads.flatMap(parsesOf) : [];
  const bareCount = uploads.filter(({ name }) => rosterIds.has(`github:${foldCase(name)}`)).length;
  const byPrefix = [...groupBy(parses, ({ prefix }) => [prefix])].filter(
    ([, matches]) => matches.length > bareCount,
  );
  const assignments = byPrefix.filter(([prefix, matches]) =>
    byPrefix.every(([otherPrefix, otherMatches]) => {
      if (otherPrefix === prefix) return true;
      if (prefix.startsWith(otherPrefix)) return matches.length > otherMatches.length;
      return !otherPrefix.startsWith(prefix) || matches.length >= otherMatches.length;
    }),
  );
  return uploads.map((upload): ParsedUpload => {
    const parsed = parsesOf(upload).find(({ prefix }) =>
      assignments.some(([assignmentPrefix]) => assignmentPrefix === prefix),
    );
    return parsed ? { ...upload, ids: [parsed.id, ...upload.ids] } : upload;
  });
}
