/** Part B: changes keys, injects faults, and checks the submission's mirror of those keys. */
import { EtcdError } from 'faultlab';
import type { WatchEvent } from 'faultlab/etcd';
import { pickBySeed } from '../../kit/cases.ts';
import {
  allowOnly,
  type EtcdContext,
  type EtcdServer,
  otherNodes,
  READ_OPERATIONS,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import type { Copy } from '../contract.ts';
import { type CopyCall, checkCopyCalls, formatEvent, stateAfter } from './audit.ts';
import { clauses } from './clauses.ts';
import { ClientFaults } from './client-faults.ts';

/**
 * A key outside the prefix that every change compares and writes, so that a change that is sent
 * twice is applied once.
 */
const GUARD_KEY = 'turn';
const CATCH_UP_TIMEOUT_MS = 20_000;
/** Longer than any run. */
const MIRROR_TIMEOUT_MS = 600_000;

const FAULT_NOTES = {
  kill: 'is killed',
  'kill and compact': 'is killed',
  cut: 'is cut off',
  pause: 'hangs',
};

type Entry = Pick<WatchEvent, 'key' | 'value'>;

export class MirrorDriver {
  readonly #ctx: EtcdContext;
  readonly #prefix: string;
  readonly #changes: WatchEvent[] = [];
  readonly #calls: CopyCall[] = [];
  readonly #clientFaults = new ClientFaults();
  /**
   * The member that the scenario writes to, and the one on which the mirror last opened a watch.
   */
  #writer: EtcdServer;
  #watched: EtcdServer;
  /** The members on which the mirror may have a watch. */
  readonly #everWatched = new Set<string>();
  #revision = 0;
  #compactedAt = 0;
  /** While this is pending, no new read or watch of the mirror gets through. */
  #gate: Promise<unknown> = Promise.resolve();
  /** Rejects with the reason, once the mirror has ended. */
  #ended: Promise<never> | undefined;
  #isWatching = false;

  constructor(ctx: EtcdContext) {
    this.#ctx = ctx;
    this.#prefix = pickBySeed(ctx, ['pods/', 'jobs/', 'hosts/']);
    this.#writer = ctx.node('n1');
    this.#watched = this.#writer;
  }

  /**
   * Starts the mirror, and waits until it has caught up. If `isRaced`, keys change before each
   * request up to its first watch. If `isIdle`, that watch gets no change.
   */
  async start({ isRaced = false, isIdle = false } = {}): Promise<void> {
    const ctx = this.#ctx;
    await this.mutateKeys();
    // After a deletion, a listing's revision exceeds the mod revision of every key in it.
    const temporary = { key: `${this.#prefix}0`, value: 'temporary' };
    await this.#commit([temporary], []);
    await this.#commit([], [temporary]);
    const copy: Copy = {
      reset: async ({ revision, entries }) => {
        const listing = { revision, entries: entries.map((entry) => ({ ...entry })) };
        this.#calls.push({ type: 'reset', listing, compactedAt: this.#compactedAt });
      },
      apply: async (event) => void this.#calls.push({ type: 'apply', event: { ...event } }),
    };
    allowOnly(ctx, [...READ_OPERATIONS, ...Object.keys(copy)], async (request, send) => {
      const { node, op } = request;
      const perform = () => this.#clientFaults.intercept(request, send);
      // Wait for pending changes, so that the reply's revision covers the next watch's backlog.
      if (op === 'status' || op === 'get') await this.#gate.catch(() => {});
      if (op !== 'range' && op !== 'watch') return perform();
      if (op === 'watch') this.#everWatched.add(node);
      await (isRaced && !this.#isWatching ? this.mutateKeys() : this.#gate).catch(() => {});
      const reply = await perform();
      if (op === 'watch') [this.#watched, this.#isWatching] = [ctx.node(node), true];
      return reply;
    });
    // `lab up` stops here. An error in loading the submission is reported by the call below.
    await ctx.submission().catch(() => {});
    const running = ctx
      .call('mirror', [this.#prefix, ctx.createHandle('copy', { ...copy })], {
        withinMs: MIRROR_TIMEOUT_MS,
      })
      .then(() => ctx.violate(clauses.mirrorEnds, 'it has returned'));
    running.catch(() => {
      this.#ended = running;
    });
    await this.#expectEventually(
      () => this.#isWatching,
      () => 'it has begun no watch',
    );
    await (isIdle ? this.#expectCaughtUp() : this.expectReplicatesChanges());
  }

  /** Makes the first listing on each member fail. */
  failFirstListings(): void {
    this.#clientFaults.failNextListing(this.#ctx.cluster.nodes);
    this.#ctx.note('the first listing on each member fails');
  }

  refuseFirstMember(): void {
    this.#clientFaults.refuseFirstMember();
    this.#ctx.note('the member that is asked first refuses all connections');
  }

  /** Runs the scenario's steps one at a time, with no request of the mirror in between. */
  #exclusively<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#gate.then(step);
    this.#gate = done;
    return done;
  }

  mutateKeys(): Promise<void> {
    return this.#exclusively(() => this.#mutateKeys());
  }

  /** Makes three revisions. Each writes one key, and deletes another if there are several. */
  async #mutateKeys(): Promise<void> {
    const ctx = this.#ctx;
    for (let round = 0; round < 3; round++) {
      const key = `${this.#prefix}${ctx.rng.int(1, 9)}`;
      const value = `v${this.#changes.length + 1}`;
      const deleted = stateAfter(this.#changes)
        .filter((entry) => entry.key !== key)
        .slice(1, 2);
      await this.#commit([{ key, value }], deleted);
    }
  }

  /** Makes one revision. */
  async #commit(written: readonly Entry[], deleted: readonly Entry[]): Promise<void> {
    const compare = [{ key: GUARD_KEY, modRevision: this.#revision }];
    const success = [
      ...written.map(({ key, value }) => ({ put: key, value })),
      ...deleted.map(({ key }) => ({ delete: key })),
      { put: GUARD_KEY, value: `after ${this.#revision}` },
    ];
    await retryUntilAnswered(this.#ctx, 'a change of the keys', () =>
      this.#writer.client.txn({ compare, success }, SHORT_TIMEOUT),
    );
    const revision = (await read(this.#ctx, this.#writer, GUARD_KEY))?.modRevision ?? 0;
    this.#revision = revision;
    for (const { key, value } of written) this.#changes.push({ type: 'put', key, value, revision });
    for (const { key } of deleted) this.#changes.push({ type: 'delete', key, value: '', revision });
  }

  async #deleteAll(): Promise<void> {
    await this.#commit([], stateAfter(this.#changes));
    this.#ctx.note(`revision ${this.#revision} deletes all keys`);
  }

  /** Checks that the copy receives a revision that only deletes. */
  async expectDeletions(): Promise<void> {
    await this.#exclusively(() => this.#deleteAll());
    await this.#expectCaughtUp();
  }

  /** Ends the watches on these members, and checks that the mirror resumes without a reset. */
  async expectResumes(healthy: readonly EtcdServer[]): Promise<void> {
    await this.#exclusively(() => this.#mutateUnwatched(healthy));
    await this.#expectCaughtUp();
  }

  /** Checks that failures, in a row or over time, cause neither a reset nor ever longer pauses. */
  async expectResumesRepeatedly(): Promise<void> {
    this.#clientFaults.refuseWatches();
    this.#ctx.note('for a moment, no member takes a new watch');
    for (let round = 0; round < 10; round++) await this.expectResumes(this.#ctx.cluster.nodes);
  }

  /** Checks that the mirror loses nothing when watches break before they have caught up. */
  async expectResumesInBacklog(): Promise<void> {
    await this.#exclusively(async () => {
      const firstMissingRevision = this.#revision + 1;
      await this.#mutateUnwatched(this.#ctx.cluster.nodes);
      this.#clientFaults.interruptBacklog(firstMissingRevision);
      this.#ctx.note('the next watch breaks after one revision, and another before its first');
    });
    await this.expectReplicatesChanges();
  }

  /** Checks that the mirror keeps its revision when it fails over to a member behind the copy. */
  async expectResumesDespiteStaleMember(staleMember: EtcdServer): Promise<void> {
    const healthy = otherNodes(this.#ctx, staleMember);
    this.#clientFaults.failNextWatch(healthy);
    this.#ctx.note(`a new watch fails once on each member but ${staleMember.name}`);
    await this.expectResumes(healthy);
  }

  async #mutateUnwatched(members: readonly EtcdServer[]): Promise<void> {
    this.#clientFaults.breakWatches(members);
    this.#ctx.note(`the watches break at revision ${this.#revision}, and keys change`);
    await this.#mutateKeys();
  }

  /** Makes the mirror list again when no key is left, and checks that the copy becomes empty. */
  async expectEmptyListing(healthy: readonly EtcdServer[]): Promise<void> {
    await this.#exclusively(async () => {
      this.#clientFaults.breakWatches(healthy);
      this.#ctx.note(`the watches break at revision ${this.#revision}`);
      await this.#deleteAll();
      await this.#compact(healthy);
    });
    await this.#expectCaughtUp();
  }

  /**
   * Injects a fault into the member that the mirror watches, and changes keys before the mirror
   * reaches another one. Returns that member.
   */
  injectFault(fault: keyof typeof FAULT_NOTES): Promise<EtcdServer> {
    const ctx = this.#ctx;
    return this.#exclusively(async () => {
      const victim = this.#watched;
      const others = otherNodes(ctx, victim);
      [this.#writer] = others;
      if (fault === 'kill and compact') await this.#endWatches(others);
      if (fault === 'cut') ctx.cluster.links.isolate(victim.name);
      else if (fault === 'pause') await victim.pause();
      else await victim.crash();
      ctx.note(
        `${victim.name} ${FAULT_NOTES[fault]} at revision ${this.#revision}, and keys change`,
      );
      await this.#mutateKeys();
      if (fault === 'kill and compact') await this.#compact(others);
      return victim;
    });
  }

  /** Cuts off a follower that the mirror does not watch, and returns it. */
  async isolateUnwatchedFollower(): Promise<EtcdServer> {
    const ctx = this.#ctx;
    const leader = await ctx.cluster.leader();
    return this.#exclusively(async () => {
      const [first, second] = otherNodes(ctx, this.#watched);
      const follower = first === leader ? second : first;
      [this.#writer] = otherNodes(ctx, follower);
      ctx.cluster.links.isolate(follower.name);
      this.#clientFaults.failFast(follower);
      ctx.note(`${follower.name} is cut off at revision ${this.#revision}`);
      return follower;
    });
  }

  /**
   * Makes the mirror list again while one member is behind the copy. A listing fails on each of the
   * others, so the mirror gets to that member in whichever order it tries them.
   */
  compactWithout(staleMember: EtcdServer): Promise<void> {
    return this.#exclusively(async () => {
      const healthy = otherNodes(this.#ctx, staleMember);
      this.#clientFaults.failNextListing(healthy);
      await this.#mutateUnwatched(healthy);
      await this.#compact(healthy);
    });
  }

  /**
   * Restarts the watched members, because an open watch would deliver the changes before they are
   * compacted.
   */
  async #endWatches(members: readonly EtcdServer[]): Promise<void> {
    for (const member of members.filter(({ name }) => this.#everWatched.has(name))) {
      await member.crash();
      await member.start();
      await read(this.#ctx, member, GUARD_KEY);
      this.#ctx.note(`${member.name} is restarted, which ends its watches`);
    }
  }

  async #compact(members: readonly EtcdServer[]): Promise<void> {
    // A watch may still begin at the revision of a compaction, and old versions of etcd then omit
    // its deletions (etcd-io/etcd#18089). So that revision changes no key of the copy.
    await this.#commit([], []);
    this.#compactedAt = this.#revision;
    await retryUntilAnswered(this.#ctx, 'the compaction', () =>
      this.#writer.client.compact(this.#revision).catch((error) => {
        if (!(error instanceof EtcdError) || error.code !== 'compacted') throw error;
      }),
    );
    for (const member of members) await read(this.#ctx, member, GUARD_KEY);
    this.#ctx.note(`all before revision ${this.#revision} is compacted`);
  }

  /** Checks that the copy receives all changes so far, and some new ones. */
  async expectReplicatesChanges(): Promise<void> {
    for (let round = 0; round < 2; round++) {
      await this.mutateKeys();
      await this.#expectCaughtUp();
    }
  }

  #expectCaughtUp(): Promise<void> {
    return this.#expectEventually(
      () => this.#firstMissingChange() === undefined,
      () =>
        `the copy lacks ${formatEvent(this.#firstMissingChange())}; the last watch was on ${this.#watched.name}`,
    );
  }

  #firstMissingChange(): WatchEvent | undefined {
    const result = checkCopyCalls(this.#calls, this.#changes);
    return result.type === 'ok' ? result.next : this.#ctx.fail(result.violation);
  }

  #expectEventually(condition: () => boolean, evidence: () => string): Promise<void> {
    return this.#ctx.eventually(
      () => this.#ended ?? this.#exclusively(async () => condition()),
      clauses.copyFollows,
      evidence,
      { withinMs: CATCH_UP_TIMEOUT_MS },
    );
  }
}
