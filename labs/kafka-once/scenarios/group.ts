/** Members of a real consumer group, each a process with the submission in it, and the orders that keep them busy. */
import { GROUP, type Transaction } from '../contract.ts';
import { Books } from './books.ts';
import {
  asApplication,
  Customers,
  errorOf,
  type KafkaDrill,
  makeTopic,
  PATIENTLY,
  surely,
} from './common.ts';

const PARTITIONS = [0, 1, 2, 3];
const ORDER_EVERY_MS = 500;

export interface Member {
  readonly name: string;
  readonly program: Awaited<ReturnType<KafkaDrill['open']>>;
  /** By the last answer to a heartbeat. */
  assigned: readonly number[];
  readonly everAssigned: Set<number>;
  /** How often it has booked for a partition that was its own. */
  bookings: number;
  isDead: boolean;
  /** Gets each transaction that would book something, and may take it over. */
  trap?: ((transaction: Transaction) => Promise<boolean> | undefined) | undefined;
}

/** A transaction on its way to the ledger. */
export interface Held {
  readonly orders: readonly string[];
  /** It reaches the ledger, unless it has already. The member hears nothing yet. */
  arrive(): void;
  /** It arrives, and the member hears of it. */
  answer(): void;
}

export class Group {
  readonly #drill: KafkaDrill;
  readonly #customers: Customers;
  readonly #books: Books;
  readonly #members: Member[] = [];
  readonly #refused = new Set<string>();
  #crash: unknown;
  #orderAtMs = 0;

  private constructor(drill: KafkaDrill) {
    this.#drill = drill;
    this.#customers = new Customers(drill, drill.node('n1'));
    this.#books = new Books(this.#customers.logs);
  }

  /** No member yet, and the first orders wait. */
  static async open(drill: KafkaDrill): Promise<Group> {
    await makeTopic(
      drill,
      PARTITIONS.map(() => ['n1']),
    );
    await surely(drill, 'the group to have a coordinator', () =>
      drill.node('n1').client.coordinator(GROUP),
    );
    const group = new Group(drill);
    await group.#orderMore();
    asApplication(drill, {
      async heartbeat({ args }, perform) {
        group.#refuseFirst('heartbeat', 'COORDINATOR_LOAD_IN_PROGRESS');
        return group.#overhear(args[0], await perform());
      },
      async fetch(_, perform) {
        group.#refuseFirst('fetch', 'NOT_LEADER_OR_FOLLOWER');
        return perform();
      },
    });
    return group;
  }

  /** A young broker does this now and then. Here it always does, so that no verdict depends on luck. */
  #refuseFirst(request: string, code: string): void {
    if (this.#refused.has(request)) return;
    this.#refused.add(request);
    this.#note(`n1 refuses the first ${request}`);
    throw errorOf('n1', code, 'the broker is still loading');
  }

  #overhear(beat: unknown, answer: unknown): unknown {
    const sender = beat as { group: string; member: string };
    const member = this.#members.find(
      ({ name }) => sender.group === GROUP && sender.member === name,
    );
    if (member === undefined) return answer;
    const { partitions } = answer as { partitions: number[] };
    if (partitions.join() !== member.assigned.join())
      this.#note(`${member.name} is given partitions [${partitions.join(', ')}]`);
    member.assigned = partitions;
    for (const partition of partitions) member.everAssigned.add(partition);
    return answer;
  }

  /** The story ends with the first broken rule. */
  #note(text: string): void {
    if (this.#books.broken === undefined) this.#drill.note(text);
  }

  async join(): Promise<Member> {
    const drill = this.#drill;
    const name = `c${this.#members.length + 1}`;
    const program = await drill.open();
    const member: Member = {
      name,
      program,
      assigned: [],
      everAssigned: new Set(),
      bookings: 0,
      isDead: false,
    };
    this.#members.push(member);
    const ledger = drill.lend(`ledger for ${name}`, {
      get: (key: string) => this.#books.get(key),
      transact: (transaction: Transaction) => {
        const books = this.#partitionsOf(transaction).length > 0 && this.#books.allows(transaction);
        return (
          (books ? member.trap?.(transaction) : undefined) ?? this.#transact(member, transaction)
        );
      },
    });
    const ended = () =>
      drill.fail({
        kind: 'contract',
        ruleId: 'member-ends',
        rule: 'consume runs until its process is ended (handout, The contract)',
        evidence: `consume of ${name} has returned`,
        lookAt: 'who books the orders that come later?',
      });
    drill
      .call('consume', [name, ledger], { program, withinMs: 3_600_000 })
      .then(ended)
      .catch((error) => {
        if (!member.isDead) this.#crash ??= error;
      });
    return member;
  }

  #partitionsOf({ book = [] }: Transaction): number[] {
    if (!Array.isArray(book))
      throw new Error(`book takes a list of orders, and got ${JSON.stringify(book)}`);
    return book.map((order) => this.#books.partitionOf(order));
  }

  #transact(member: Member, transaction: Transaction): boolean {
    if (!this.#books.allows(transaction)) return false;
    const partitions = this.#partitionsOf(transaction);
    const foreign = partitions.find((partition) => !member.everAssigned.has(partition));
    if (foreign !== undefined) {
      this.#books.broken ??= {
        ruleId: 'not-assigned',
        rule: 'A member books only for partitions that the group has given to it (handout, The contract)',
        evidence: `${member.name} booked for partition ${foreign}, which ${GROUP} has never given to a member of this name`,
        lookAt: 'under which names does it send heartbeats, and what do the answers say?',
      };
    }
    if (partitions.some((partition) => member.assigned.includes(partition))) member.bookings++;
    this.#books.apply(member.name, transaction);
    return true;
  }

  async kill(member: Member): Promise<void> {
    member.isDead = true;
    await member.program.close();
  }

  /** Freezes a member at its next booking; at that of this order, if one is named. */
  async hold(member: Member, order?: string): Promise<Held> {
    let held: Held | undefined;
    member.trap = (transaction) => {
      const orders = transaction.book ?? [];
      if (order !== undefined && !orders.includes(order)) return undefined;
      member.trap = undefined;
      member.program.signal('SIGSTOP');
      let result: boolean | undefined;
      const arrive = () => {
        result ??= this.#transact(member, transaction);
        return result;
      };
      return new Promise((resolve) => {
        const answer = () => {
          resolve(arrive());
          // What it had before it stood still proves nothing.
          member.assigned = [];
          member.program.signal('SIGCONT');
        };
        held = { orders, arrive, answer };
      });
    };
    await this.#busyUntil(
      `${member.name} has not booked ${order ?? 'anything new'}`,
      () => held !== undefined,
    );
    return held as Held;
  }

  /** Each of them books something new, for a partition of its own. */
  async expectAtWork(...members: readonly Member[]): Promise<void> {
    for (const member of members) {
      const before = member.bookings;
      await this.#busyUntil(
        `${member.name} has not booked anything new`,
        () => member.bookings > before,
      );
    }
  }

  /** A last order for each partition shows whether one before it was skipped. */
  async expectAllBooked(): Promise<void> {
    await this.#orderMore();
    await this.#until('not all orders are booked', async () => this.#books.waiting.length === 0);
  }

  async #orderMore(): Promise<void> {
    for (const partition of PARTITIONS)
      await this.#customers.order(this.#drill.draw.int(1, 2), partition);
    this.#orderAtMs = this.#drill.nowMs + ORDER_EVERY_MS;
  }

  #busyUntil(otherwise: string, isDone: () => boolean): Promise<void> {
    return this.#until(otherwise, async () => {
      if (!isDone() && this.#drill.nowMs >= this.#orderAtMs) await this.#orderMore();
      return isDone();
    });
  }

  #until(otherwise: string, isDone: () => Promise<boolean>): Promise<void> {
    const ask = async () => {
      const done = await isDone();
      if (this.#books.broken) this.#drill.fail(this.#books.broken);
      if (this.#crash) throw this.#crash;
      return done;
    };
    const shares = () =>
      this.#members
        .filter(({ isDead }) => !isDead)
        .map(({ name, assigned }) => `${name} has [${assigned.join(', ')}]`);
    const idle = {
      ruleId: 'member-idle',
      rule: 'Every member gets its share, and every order is booked (handout, The contract)',
      evidence: () =>
        `${otherwise}; ${shares().join(', ')}, and ${this.#books.waiting.length} orders wait`,
      lookAt: 'what does each member say in its heartbeats, and what does it do after a refusal?',
    };
    return this.#drill.eventually(ask, idle, PATIENTLY);
  }
}
