/** Calls the submission's lock, tracks who holds it, and checks each answer. */
import { LOCK, type LockHandle } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type Client, restartAndElect, type Session, type ZooKeeperContext } from './client.ts';

export class LockMonitor {
  readonly #ctx: ZooKeeperContext;
  #admin: Session;
  #holder: { client: Client; handle: LockHandle } | undefined;
  #lastToken = 0;
  /** The length of the record when the last round ended. */
  #roundStart = 0;

  constructor(ctx: ZooKeeperContext, admin: Session) {
    this.#ctx = ctx;
    this.#admin = admin;
  }

  async tryAcquire(client: Client): Promise<LockHandle | undefined> {
    const ctx = this.#ctx;
    const handle = await client.call<LockHandle>('acquire');
    ctx.note(
      `${client.name} ${handle ? `gets the lock, with token ${handle.token}` : 'does not get the lock'}`,
    );
    if (!handle) return undefined;
    ctx.check(
      this.#holder === undefined,
      clauses.oneHolder,
      `${this.#holder?.client.name} holds the lock with ${this.#holder?.handle.path}, and ${client.name} got it with ${handle.path}`,
    );
    ctx.check(
      Number.isSafeInteger(handle.token) && handle.token > this.#lastToken,
      clauses.tokensGrow,
      `${client.name} got the token ${JSON.stringify(handle.token)}, which is no integer above ${this.#lastToken}`,
      {
        hint: `which number grows with every write, whatever happens to ${LOCK}, the leader and the clocks?`,
      },
    );
    this.#dropPastRoundsFromStory();
    this.#lastToken = handle.token;
    this.#holder = { client, handle };
    return handle;
  }

  /** A run has dozens of rounds, which would bury the one that fails. The record keeps them. */
  #dropPastRoundsFromStory(): void {
    const { record } = this.#ctx;
    for (const [i, line] of record.slice(0, this.#roundStart).entries())
      record[i] = { ...line, isStoryCandidate: false };
  }

  /** Acquires a lock that is free. */
  async acquire(client: Client): Promise<LockHandle> {
    return (await this.tryAcquire(client)) ?? this.expectHeld();
  }

  async expectHeld(): Promise<LockHandle> {
    if (this.#holder) return this.#holder.handle;
    this.#dropPastRoundsFromStory();
    const children = (await this.#admin.children(LOCK)).join(', ') || 'no children';
    return this.#ctx.violate(
      clauses.freeIsGranted,
      `nobody holds the lock, and acquire gave undefined; ${LOCK} has ${children}`,
    );
  }

  /** Lets the holder release the lock, if there is one. */
  async release(): Promise<void> {
    if (this.#holder === undefined) return;
    const { client, handle } = this.#holder;
    this.#holder = undefined;
    this.#ctx.note(`${client.name} releases the lock`);
    await client.call('release', handle);
  }

  /** Ends a client's session. */
  async expire(client: Client, end = () => client.session.close()): Promise<void> {
    await end();
    if (this.#holder?.client === client) this.#holder = undefined;
    this.#ctx.note(`the session of ${client.name} expires`);
  }

  /** Restarts all servers, which breaks the connections of all clients. */
  async beginNewEpoch(): Promise<void> {
    const leader = await restartAndElect(this.#ctx, this.#ctx.cluster.nodes);
    this.#admin = await leader.connect();
    this.#ctx.note(`after a restart, ${leader.name} leads in a new epoch`);
  }

  /** Releases the lock, and checks that nothing is left of it. */
  async endRound(): Promise<void> {
    await this.release();
    await this.expectNoOrphans();
    this.#roundStart = this.#ctx.record.length;
  }

  /** Checks that a free lock has no znodes. No call of the submission may be under way. */
  async expectNoOrphans(): Promise<void> {
    if (this.#holder) return;
    // Without a write first, the read could miss a delete that another server has confirmed.
    await this.#admin.set('/', '');
    const children = await this.#admin.children(LOCK);
    const evidence = `nobody holds the lock or asks for it, and ${LOCK} still has ${children.join(', ')}`;
    this.#ctx.check(children.length === 0, clauses.noOrphans, evidence);
  }
}
