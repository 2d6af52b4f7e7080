import { expect, test } from 'vitest';
import { SimDisk } from './disk.ts';
import { applyDiskRequest, DISK_BYTES_MAX } from './disk-request.ts';

test('the limit of a disk counts what its files hold after a request', () => {
  const disk = new SimDisk();
  const data = 'x'.repeat(DISK_BYTES_MAX / 2 + 1);
  const errorOf = (kind: string, file: string) =>
    applyDiskRequest(disk, { operation: 1, kind, file, data, size: 0 }).error;
  expect([errorOf('write', 'a'), errorOf('write', 'a')]).toEqual(['', '']);
  expect([errorOf('append', 'a'), errorOf('write', 'b')]).toEqual(['ENOSPC', 'ENOSPC']);
});
