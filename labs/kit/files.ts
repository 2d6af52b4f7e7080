/** For diagnoses: finds disk operations before a crash that are unsafe in any file format. */
import type { Trace } from './exchanges.ts';

export type DiskRequest = NonNullable<Trace[number]['facts']['request']>;

/**
 * A question about the last replacement of a file, if a crash can corrupt it. `undoneNames` are the
 * file names whose change was rolled back by the crash that followed `requests`.
 */
export function unsafeReplacement(
  requests: readonly DiskRequest[],
  undoneNames: readonly string[],
): string | undefined {
  const written = requests.findLastIndex(({ kind }) => kind === 'write');
  const file = requests[written]?.file;
  if (file === undefined) return undefined;
  const since = requests.slice(written + 1);
  const renamed = since.findIndex(
    (exchange) => exchange.kind === 'rename' && exchange.file === file,
  );
  const isSynced = (request: DiskRequest) => request.kind === 'fsync' && request.file === file;
  if (renamed < 0) {
    const removed = since.find((exchange) => exchange.kind === 'remove' && exchange.file !== file);
    if (removed !== undefined)
      return `${removed.file} was removed before ${file} had its name: what does a crash in between leave?`;
    const isInUse =
      requests.slice(0, written).some(isSynced) &&
      !requests.some((request) => request.kind === 'rename' && request.file === file);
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
