/** Calls the submission's lock, tracks who holds it, and checks each answer. */
import { LOCK, type LockHandle } from '../contract.ts';
import { violation } from './clauses.ts';
import type { Client, Session, ZooKeeperDrill } from './client.ts';

export class LockMonitor {
  readonly #drill: ZooKeeperDrill;
  readonly #admin: Session;
  #holder: { client: Client; hold: LockHandle } | undefined;
  #lastToken = 0;
  /** The length of the record when the last round ended. */
  #roundStart = 0;

  constructor(drill: ZooKeeperDrill, admin: Session) {
    this.#drill = drill;
    this.#admin = admin;
  }

  async tryAcquire(client: Client): Promise<LockHandle | undefined> {
    const drill = this.#drill;
    const hold = await client.call<LockHandle>('acquire');
    drill.note(
      `${client.name} ${hold ? `gets the lock, with token ${hold.token}` : 'does not get the lock'}`,
    );
    if (!hold) return undefined;
    drill.expect(
      this.#holder === undefined,
      violation(
        'one-holder',
        `${this.#holder?.client.name} holds the lock with ${this.#holder?.hold.path}, and ${client.name} got it with ${hold.path}`,
        'what decides which of two znodes holds the lock, and can one client delete that of another?',
      ),
    );
    drill.expect(
      Number.isSafeInteger(hold.token) && hold.token > this.#lastToken,
      violation(
        'tokens-grow',
        `${client.name} got the token ${JSON.stringify(hold.token)}, which is no integer above ${this.#lastToken}`,
        `which number grows with every write, whatever happens to ${LOCK} and to the clocks?`,
      ),
    );
    this.#dropPastRoundsFromStory();
    this.#lastToken = hold.token;
    this.#holder = { client, hold };
    return hold;
  }

  /** A run has dozens of rounds, which would bury the one that fails. The record keeps them. */
  #dropPastRoundsFromStory(): void {
    const { record } = this.#drill;
    for (const [i, line] of record.slice(0, this.#roundStart).entries())
      record[i] = { ...line, isTold: false };
  }

  /** Acquires a lock that is free. */
  async acquire(client: Client): Promise<LockHandle> {
    return (await this.tryAcquire(client)) ?? this.expectHeld();
  }

  async expectHeld(): Promise<LockHandle> {
    if (this.#holder) return this.#holder.hold;
    this.#dropPastRoundsFromStory();
    const children = (await this.#admin.children(LOCK)).join(', ') || 'no children';
    return this.#drill.fail(
      violation(
        'free-is-granted',
        `nobody holds the lock, and acquire gave undefined; ${LOCK} has ${children}`,
        'which znode made acquire give up, and whose is it?',
      ),
    );
  }

  /** Lets the holder release the lock, if there is one. */
  async release(): Promise<void> {
    if (this.#holder === undefined) return;
    const { client, hold } = this.#holder;
    this.#holder = undefined;
    this.#drill.note(`${client.name} releases the lock`);
    await client.call('release', hold);
  }

  /** Ends a client's session. */
  async expire(client: Client, end = () => client.session.close()): Promise<void> {
    await end();
    if (this.#holder?.client === client) this.#holder = undefined;
    this.#drill.note(`the session of ${client.name} expires`);
  }

  /** Releases the lock, and checks that nothing is left of it. */
  async endRound(): Promise<void> {
    await this.release();
    await this.expectNoOrphans();
    this.#roundStart = this.#drill.record.length;
  }

  /** Checks that a free lock has no znodes. No call of the submission may be under way. */
  async expectNoOrphans(): Promise<void> {
    if (this.#holder) return;
    const children = await this.#admin.children(LOCK);
    this.#drill.expect(
      children.length === 0,
      violation(
        'no-orphans',
        `nobody holds the lock or asks for it, and ${LOCK} still has ${children.join(', ')}`,
        'which request created that znode, and who was to delete it?',
      ),
    );
  }
}
