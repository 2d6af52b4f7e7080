/** What is unfinished after an event: messages in flight, and disk changes that a crash may undo. */
import { plural } from '../../../results/text.ts';
import { changesContent } from '../../../sim/disk-request.ts';
import type { PageEvent } from '../data.ts';
import type { RunModel } from './run.ts';

/**
 * The send of each message that has neither arrived nor been lost, once for each of its copies. A
 * message that waits for a paused node is among them. None follows a node into its shadow.
 */
export function inFlightAt({ events, data }: RunModel, selected: number): number[] {
  const flights = new Map<number, { readonly send: number; count: number }>();
  const count = (messageId: number, change: number) => {
    const flight = flights.get(messageId);
    if (flight !== undefined) flight.count += change;
  };
  for (let i = 0; i <= selected; i++) {
    const { kind, messageId, copies = [] } = events[i] ?? {};
    if (i === data.shadow?.event) flights.clear();
    if (messageId !== undefined && kind === 'send') flights.set(messageId, { send: i, count: 1 });
    else if (messageId !== undefined) count(messageId, -1);
    for (const copy of copies) count(copy, 1);
  }
  return [...flights.values()].flatMap(({ send, count }) =>
    Array.from({ length: count }, () => send),
  );
}

export interface UnsyncedChange {
  readonly lane: number;
  /** Undefined for a change of the directory. */
  readonly file?: string;
  readonly text: string;
  /** The first event that it is about. */
  readonly event: number;
}

/** The writes to a file since its last fsync, and the failed fsync that has dropped earlier ones. */
interface FileChanges {
  events: number[];
  failedFsync?: number | undefined;
}

/** What one disk has not saved yet, by the rules of `sim/disk.ts`. */
class DiskChanges {
  /** The writes that have begun and not ended. A disk does them in order. */
  readonly queue: { readonly file: string; readonly event: number }[] = [];
  readonly #files = new Map<string, FileChanges>();
  #names: Omit<UnsyncedChange, 'lane'>[] = [];

  complete(
    event: number,
    { kind, file: name, to = '', isFailed }: NonNullable<PageEvent['disk']>,
  ): void {
    const file = this.#files.get(name) ?? { events: [] };
    if (changesContent({ kind })) this.queue.shift();
    if (kind === 'fsync') {
      if (isFailed && file.events.length > 0) file.failedFsync ??= event;
      file.events = [];
    } else if (isFailed) return;
    else if (kind === 'fsyncDirectory') this.#names = [];
    else if (kind === 'rename') {
      this.#files.delete(name);
      this.#files.set(to, file);
      this.#names.push({ event, text: `the rename of ${name} to ${to}` });
    } else if (kind === 'remove') {
      this.#files.delete(name);
      this.#names.push({ event, text: `the removal of ${name}` });
    } else {
      // Only an append builds on what a failed fsync has dropped.
      if (kind !== 'append') file.failedFsync = undefined;
      file.events.push(event);
      this.#files.set(name, file);
    }
  }

  *list(): Generator<Omit<UnsyncedChange, 'lane'>> {
    for (const [file, { events, failedFsync }] of this.#files) {
      if (failedFsync !== undefined)
        yield { file, event: failedFsync, text: `what a failed fsync of ${file} dropped` };
      if (events[0] !== undefined)
        yield {
          file,
          event: events[0],
          text: `${plural(events.length, 'write')} to ${file} without an fsync`,
        };
    }
    for (const [file, writes] of Map.groupBy(this.queue, (write) => write.file))
      yield {
        file,
        event: writes[0]?.event ?? 0,
        text: `${plural(writes.length, 'write')} to ${file} under way`,
      };
    yield* this.#names;
  }
}

/** After a crash, whatever is left is durable. */
export function unsyncedAt(run: RunModel, selected: number): UnsyncedChange[] {
  const { events, data } = run;
  const disks = data.nodes.map(() => new DiskChanges());
  for (let event = 0; event <= selected; event++) {
    const { lane = -1, kind, disk, begunWrites = [] } = events[event] ?? {};
    if (kind === 'crash') disks[lane] = new DiskChanges();
    if (disk !== undefined) disks[lane]?.complete(event, disk);
    for (const write of begunWrites) disks[write.lane]?.queue.push({ file: write.file, event });
  }
  return disks.flatMap((disk, lane) =>
    run.isStandIn(lane, selected) ? [] : [...disk.list()].map((change) => ({ ...change, lane })),
  );
}
