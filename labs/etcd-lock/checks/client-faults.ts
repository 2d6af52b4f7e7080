/**
 * Part B: faults between the mirror and the members. They end watches and fail listings while the
 * members keep running, so that a majority stays healthy although one member is cut off.
 */
import { EtcdError } from 'faultlab';
import type { WatchEvent } from 'faultlab/etcd';
import { type EtcdServer, errorOf, type Interceptor } from '../../kit/etcd.ts';

const REFUSED_WATCHES_MAX = 12;
const OUTAGE_MAX_MS = 4000;

const isSerializable = (options: unknown) =>
  typeof options === 'object' &&
  options !== null &&
  'serializable' in options &&
  Boolean(options.serializable);

export class ClientFaults {
  readonly #withBrokenWatches = new Set<string>();
  readonly #failingNextListing = new Set<string>();
  readonly #failingNextWatch = new Set<string>();
  /** For each upcoming batch of events, the last revision to deliver before the watch breaks. */
  #batchLimits: number[] = [];
  #refusedWatches = { count: 0, untilMs: 0 };
  #leaderlessNode: string | undefined;
  #refusesFirstMember = false;
  #firstMember: string | undefined;

  /** Refuses all connections to the member that the mirror asks first. */
  refuseFirstMember(): void {
    this.#refusesFirstMember = true;
  }

  /**
   * Breaks the next two watches that return events, dropping all events after
   * `firstMissingRevision`.
   * A watch may begin earlier than it has to, so its first event need not be a new one.
   */
  interruptBacklog(firstMissingRevision: number): void {
    this.#batchLimits = [firstMissingRevision, firstMissingRevision];
  }

  /** Fails one new watch on each of these members, unless another watch gets through first. */
  failNextWatch(members: readonly EtcdServer[]): void {
    for (const { name } of members) this.#failingNextWatch.add(name);
  }

  /**
   * Fails many new watches in a row. The outage is limited in time, to allow for a mirror that
   * backs off.
   */
  refuseWatches(): void {
    this.#refusedWatches = {
      count: REFUSED_WATCHES_MAX,
      untilMs: performance.now() + OUTAGE_MAX_MS,
    };
  }

  /** Ends the watches that are open on these members. */
  breakWatches(members: readonly EtcdServer[]): void {
    for (const { name } of members) this.#withBrokenWatches.add(name);
  }

  /** Fails one listing on each of these members, as an election does. */
  failNextListing(members: readonly EtcdServer[]): void {
    for (const { name } of members) this.#failingNextListing.add(name);
  }

  /** Makes linearizable reads on an isolated member fail immediately instead of timing out. */
  failFast({ name }: EtcdServer): void {
    this.#leaderlessNode = name;
  }

  readonly intercept: Interceptor = async ({ node, op, args }, perform) => {
    const isRead = op === 'get' || op === 'range';
    if (isRead || op === 'watch' || op === 'status') this.#firstMember ??= node;
    if (this.#refusesFirstMember && node === this.#firstMember) throw errorOf(node, 'unreachable');
    if (isRead && node === this.#leaderlessNode && !isSerializable(args[1]))
      throw new EtcdError({ code: 'unavailable', message: `${node}: no leader` });
    if (op === 'range' && this.#failingNextListing.delete(node))
      throw new EtcdError({ code: 'unavailable', message: `${node}: leader changed` });
    if (op === 'watch') return this.#watch(node, perform);
    return op === 'next' ? this.#next(node, perform) : perform();
  };

  async #watch(node: string, perform: () => Promise<unknown>): Promise<unknown> {
    if (this.#refusedWatches.count-- > 0 && performance.now() < this.#refusedWatches.untilMs)
      throw errorOf(node, 'unreachable');
    if (this.#failingNextWatch.delete(node)) throw errorOf(node, 'unreachable');
    this.#failingNextWatch.clear();
    const watch = await perform();
    this.#withBrokenWatches.delete(node);
    return watch;
  }

  async #next(node: string, perform: () => Promise<unknown>): Promise<WatchEvent[]> {
    this.#throwIfBroken(node);
    const events = (await perform()) as WatchEvent[];
    this.#throwIfBroken(node);
    const limit = events.length > 0 ? this.#batchLimits.shift() : undefined;
    if (limit === undefined) return events;
    this.#withBrokenWatches.add(node);
    return events.filter(({ revision }) => revision <= limit);
  }

  #throwIfBroken(node: string): void {
    if (this.#withBrokenWatches.has(node))
      throw new EtcdError({ code: 'no-answer', message: `${node}: the connection broke` });
  }
}
