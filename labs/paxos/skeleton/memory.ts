/** Stable storage for one value, replaced atomically. This file is given. You do not change it. */
import type { Disk } from 'faultlab/node';
import type { StableStorage } from './contract.ts';

export async function openMemory<Saved>(disk: Disk): Promise<StableStorage<Saved>> {
  const text = await disk.read('memory');
  let lastWrite = Promise.resolve();
  /** The value for the next write. Saves made during a write are batched into the next. */
  let pendingJson: string | undefined;

  async function write(): Promise<void> {
    const data = pendingJson as string;
    pendingJson = undefined;
    await disk.write('memory.next', data);
    await disk.fsync('memory.next');
    await disk.rename('memory.next', 'memory');
    await disk.fsyncDirectory();
  }

  return {
    found: text === undefined ? undefined : JSON.parse(text),
    save(value) {
      if (pendingJson === undefined) lastWrite = lastWrite.then(write);
      pendingJson = JSON.stringify(value);
      return lastWrite;
    },
    synced: () => lastWrite,
  };
}
