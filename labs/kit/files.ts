/** For close-ups: what a node did to its files before a crash, as far as that is unsafe in any format. */
import type { Trace } from './exchanges.ts';

export type DiskRequest = NonNullable<Trace[number]['facts']['request']>;

/**
 * A question about the last time that a file was replaced, if a crash can spoil it.
 * `undoneNames` are those that the crash after `requests` has put back.
 */
export function unsafeReplacement(
  requests: readonly DiskRequest[],
  undoneNames: readonly string[],
): string | undefined {
  const written = requests.findLastIndex(({ kind }) => kind === 'write');
  const file = requests[written]?.file;
  if (file === undefined) return undefined;
  const since = requests.slice(written + 1);
  const renamed = since.findIndex((one) => one.kind === 'rename' && one.file === file);
  const isSynced = (one: DiskRequest) => one.kind === 'fsync' && one.file === file;
  if (renamed < 0) {
    const removed = since.find((one) => one.kind === 'remove' && one.file !== file);
    if (removed !== undefined)
      return `${removed.file} was removed before ${file} had its name: what does a crash in between leave?`;
    const isInUse =
      requests.slice(0, written).some(isSynced) &&
      !requests.some((one) => one.kind === 'rename' && one.file === file);
    return isInUse && !since.some(isSynced)
      ? `${file} was written anew in place: what does a crash leave of its old content, and of the new?`
      : undefined;
  }
  if (!since.slice(0, renamed).some(isSynced))
    return `${file} was renamed before an fsync of it: what is under the new name after a crash?`;
  const later = since.slice(renamed + 1);
  return undoneNames.includes(file) && later.length > 0 && later[0]?.kind !== 'fsyncDirectory'
    ? `the rename of ${file} was undone by the crash: what makes a rename durable, and who went on without it?`
    : undefined;
}
