/** Part B: changes keys, injects faults, and checks the submission's mirror of those keys. */
import { EtcdError } from 'faultlab';
import type { WatchEvent } from 'faultlab/etcd';
import {
  allowOnly,
  type EtcdDrill,
  type EtcdServer,
  otherNodes,
  pickBySeed,
  READ_OPERATIONS,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import type { Copy } from '../contract.ts';
import { audit, type CopyCall, formatEvent, stateAfter } from './audit.ts';
import { ClientFaults } from './client-faults.ts';

/**
 * A key outside the prefix that every change compares and writes, so that a change that is sent
 * twice is applied once.
 */
const GUARD_KEY = 'turn';
const CATCHES_UP_WITHIN_MS = 20_000;
/** Longer than any run. */
const MIRROR_WITHIN_MS = 600_000;

type Entry = Pick<WatchEvent, 'key' | 'value'>;

export class MirrorDriver {
  readonly #drill: EtcdDrill;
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
  /** While this is pending, no new listing or watch of the mirror gets through. */
  #gate: Promise<unknown> = Promise.resolve();
  /** Rejects with the reason, once the mirror has ended. */
  #ended: Promise<never> | undefined;
  #isWatching = false;

  constructor(drill: EtcdDrill) {
    this.#drill = drill;
    this.#prefix = pickBySeed(drill, ['pods/', 'jobs/', 'hosts/']);
    this.#writer = drill.node('n1');
    this.#watched = this.#writer;
  }

  /**
   * Starts the mirror, and waits until it follows. If `isRaced`, keys change before each request up
   * to its first watch.
   */
  async start({ isRaced = false } = {}): Promise<void> {
    const drill = this.#drill;
    await this.change();
    const copy: Copy = {
      reset: async ({ revision, entries }) => {
        const listing = { revision, entries: entries.map((entry) => ({ ...entry })) };
        this.#calls.push({ type: 'reset', listing, compactedAt: this.#compactedAt });
      },
      apply: async (event) => void this.#calls.push({ type: 'apply', event: { ...event } }),
    };
    allowOnly(drill, [...READ_OPERATIONS, ...Object.keys(copy)], async (request, send) => {
      const { node, op } = request;
      const perform = () => this.#clientFaults.intercept(request, send);
      if (op !== 'range' && op !== 'watch') return perform();
      if (op === 'watch') this.#everWatched.add(node);
      await (isRaced && !this.#isWatching ? this.change() : this.#gate).catch(() => {});
      const answer = await perform();
      if (op === 'watch') [this.#watched, this.#isWatching] = [drill.node(node), true];
      return answer;
    });
    // `lab up` stops here. An error in loading the submission is reported by the call below.
    await drill.submission().catch(() => {});
    const running = drill
      .call('mirror', [this.#prefix, drill.createHandle('copy', { ...copy })], {
        withinMs: MIRROR_WITHIN_MS,
      })
      .then(() =>
        drill.fail({
          ruleId: 'mirror-ends',
          rule: 'mirror never returns (handout, The contract)',
          evidence: 'it has returned',
          lookAt: 'what should happen when a watch is silent, or over?',
        }),
      );
    running.catch(() => {
      this.#ended = running;
    });
    await this.#until(
      () => this.#isWatching,
      () => 'it has begun no watch',
    );
    await this.expectFollows();
  }

  /** Makes the first listing on each member fail. */
  failFirstListings(): void {
    this.#clientFaults.failNextListing(this.#drill.cluster.nodes);
    this.#drill.note('the first listing on each member fails');
  }

  /** Runs the scenario's steps one at a time, with no request of the mirror in between. */
  #exclusively<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#gate.then(step);
    this.#gate = done;
    return done;
  }

  change(): Promise<void> {
    return this.#exclusively(() => this.#change());
  }

  /** Makes three revisions. Each writes one key, and deletes another if there are several. */
  async #change(): Promise<void> {
    const drill = this.#drill;
    for (let round = 0; round < 3; round++) {
      const key = `${this.#prefix}${drill.draw.int(1, 9)}`;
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
    await retryUntilAnswered(this.#drill, 'a change of the keys', () =>
      this.#writer.client.txn({ compare, success }, SHORT_TIMEOUT),
    );
    const revision = (await read(this.#drill, this.#writer, GUARD_KEY))?.modRevision ?? 0;
    this.#revision = revision;
    for (const { key, value } of written) this.#changes.push({ type: 'put', key, value, revision });
    for (const { key } of deleted) this.#changes.push({ type: 'delete', key, value: '', revision });
  }

  async #deleteAll(): Promise<void> {
    await this.#commit([], stateAfter(this.#changes));
    this.#drill.note(`revision ${this.#revision} deletes all keys`);
  }

  /** Checks that the copy receives a revision that only deletes. */
  async expectDeletions(): Promise<void> {
    await this.#exclusively(() => this.#deleteAll());
    await this.#expectCaughtUp();
  }

  /** Makes the mirror list again when no key is left, and checks that the copy becomes empty. */
  async expectEmptyListing(healthy: readonly EtcdServer[]): Promise<void> {
    await this.#exclusively(async () => {
      this.#clientFaults.breakWatches(healthy);
      this.#drill.note(`the watches break at revision ${this.#revision}`);
      await this.#deleteAll();
      // A watch may still begin at the revision of a compaction, so that has to be a later one.
      await this.#commit([], []);
      await this.#compact(healthy);
    });
    await this.#expectCaughtUp();
  }

  /**
   * Injects a fault into the member that the mirror watches, and changes keys before the mirror
   * reaches another one. Returns that member.
   */
  injectFault(fault: 'kill' | 'cut' | 'kill and compact'): Promise<EtcdServer> {
    const drill = this.#drill;
    return this.#exclusively(async () => {
      const victim = this.#watched;
      const others = otherNodes(drill, victim);
      [this.#writer] = others;
      if (fault === 'kill and compact') await this.#endWatches(others);
      if (fault === 'cut') drill.cluster.links.isolate(victim.name);
      else await victim.crash();
      drill.note(
        `${victim.name} is ${fault === 'cut' ? 'cut off' : 'killed'} at revision ${this.#revision}, and keys change`,
      );
      await this.#change();
      if (fault === 'kill and compact') await this.#compact(others);
      return victim;
    });
  }

  /** Cuts off a follower that the mirror does not watch, and returns it. */
  async cutOffBystander(): Promise<EtcdServer> {
    const drill = this.#drill;
    const leader = await drill.cluster.leader();
    return this.#exclusively(async () => {
      const [first, second] = otherNodes(drill, this.#watched);
      const bystander = first === leader ? second : first;
      [this.#writer] = otherNodes(drill, bystander);
      drill.cluster.links.isolate(bystander.name);
      this.#clientFaults.failFast(bystander);
      drill.note(`${bystander.name} is cut off at revision ${this.#revision}`);
      return bystander;
    });
  }

  /**
   * Makes the mirror list again while one member is behind the copy. A listing fails on each of the
   * others, so the mirror gets to that member in whichever order it tries them.
   */
  compactWithout(behind: EtcdServer): Promise<void> {
    return this.#exclusively(async () => {
      const healthy = otherNodes(this.#drill, behind);
      this.#clientFaults.breakWatches(healthy);
      this.#clientFaults.failNextListing(healthy);
      this.#drill.note(`the watches break at revision ${this.#revision}, and keys change`);
      await this.#change();
      await this.#compact(healthy);
    });
  }

  /** A watch that stayed open would carry the mirror past the compaction. */
  async #endWatches(members: readonly EtcdServer[]): Promise<void> {
    for (const member of members.filter(({ name }) => this.#everWatched.has(name))) {
      await member.crash();
      await member.start();
      await read(this.#drill, member, GUARD_KEY);
      this.#drill.note(`${member.name} is restarted, which ends its watches`);
    }
  }

  async #compact(members: readonly EtcdServer[]): Promise<void> {
    this.#compactedAt = this.#revision;
    await retryUntilAnswered(this.#drill, 'the compaction', () =>
      this.#writer.client.compact(this.#revision).catch((error) => {
        if (!(error instanceof EtcdError) || error.code !== 'compacted') throw error;
      }),
    );
    for (const member of members) await read(this.#drill, member, GUARD_KEY);
    this.#drill.note(`all before revision ${this.#revision} is compacted`);
  }

  /** Checks that the copy receives all changes so far, and some new ones. */
  async expectFollows(): Promise<void> {
    for (let round = 0; round < 2; round++) {
      await this.change();
      await this.#expectCaughtUp();
    }
  }

  #expectCaughtUp(): Promise<void> {
    return this.#until(
      () => this.#firstMissingChange() === undefined,
      () =>
        `the copy lacks ${formatEvent(this.#firstMissingChange())}; the last watch was on ${this.#watched.name}`,
    );
  }

  #firstMissingChange(): WatchEvent | undefined {
    const found = audit(this.#calls, this.#changes);
    return found.type === 'ok' ? found.next : this.#drill.fail(found.violation);
  }

  #until(holds: () => boolean, evidence: () => string): Promise<void> {
    return this.#drill.eventually(
      () => this.#ended ?? this.#exclusively(async () => holds()),
      {
        ruleId: 'copy-follows',
        rule: 'While a majority is healthy, each change reaches the copy within 20 s (handout, The contract)',
        evidence,
        lookAt: 'what has your watch last said, and can that member still tell you what you lack?',
      },
      { withinMs: CATCHES_UP_WITHIN_MS },
    );
  }
}
