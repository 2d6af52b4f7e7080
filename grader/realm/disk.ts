/** The `Disk` of a node: promises for operations that the host numbers, delays and may fail. */
import { DiskError, type DiskErrorCode } from '../node.ts';
import { binaryToBytes, bytesToBinary, fromBinary, toBinary } from './binary-string.ts';

export interface PendingDiskOperation {
  readonly file: string;
  resolve(data: string | undefined): void;
  reject(error: object): void;
}

/** Passes an operation to the host. Data travels as a binary string, one character per byte. */
type BeginOperation = (
  pending: PendingDiskOperation,
  kind: string,
  data: string,
  size: number,
) => void;

/** Creates the disk API. `begin` must store the operation for {@link settleDiskOperation}. */
export function createDisk(refusal: (text: string) => Error, begin: BeginOperation) {
  function startOperation(
    kind: string,
    file: unknown,
    data = '',
    size = 0,
  ): Promise<string | undefined> {
    if (typeof file !== 'string' || file === '') {
      throw refusal(`disk.${kind}: the file name must be a string that is not empty`);
    }
    return new Promise((resolve, reject) => begin({ file, resolve, reject }, kind, data, size));
  }

  function encodeData(kind: string, data: unknown): string {
    if (typeof data === 'string') return toBinary(data);
    if (data instanceof Uint8Array) return bytesToBinary(data);
    throw refusal(`disk.${kind}: the data must be a string or a Uint8Array, not ${typeof data}`);
  }

  return Object.freeze({
    read: (file: string) =>
      startOperation('read', file).then((data) =>
        data === undefined ? undefined : fromBinary(data),
      ),
    readBytes: (file: string) =>
      startOperation('read', file).then((data) =>
        data === undefined ? undefined : binaryToBytes(data),
      ),
    write: (file: string, data: unknown) =>
      startOperation('write', file, encodeData('write', data)),
    append: (file: string, data: unknown) =>
      startOperation('append', file, encodeData('append', data)),
    fsync: (file: string) => startOperation('fsync', file),
    fsyncDirectory: () => startOperation('fsyncDirectory', '.'),
    rename: (from: string, to: string) => startOperation('rename', from, String(to)),
    truncate: (file: string, sizeBytes: number) => {
      if (!Number.isInteger(sizeBytes) || sizeBytes < 0) {
        throw refusal(`disk.truncate: ${String(sizeBytes)} is not a size in bytes`);
      }
      return startOperation('truncate', file, '', sizeBytes);
    },
    remove: (file: string) => startOperation('remove', file),
    list: () => startOperation('list', '.').then((names) => (names ? names.split('\n') : [])),
  });
}

/** Completes an operation. `error` is '' on success. */
export function settleDiskOperation(
  pending: PendingDiskOperation,
  error: string,
  data: string | undefined,
): void {
  const { file, resolve, reject } = pending;
  if (error === '') resolve(data);
  else reject(new DiskError(error as DiskErrorCode, file, messageOf(error, file)));
}

function messageOf(error: string, file: string): string {
  if (error === 'ENOSPC') return `ENOSPC: no space left on the disk for ${file}`;
  if (error === 'ENOENT') return `ENOENT: there is no file ${file}`;
  return `${error}: the disk failed on ${file}; what was not yet durable may be lost`;
}
