/**
 * Drives a real consumer group: runs the submission in one process per member, and produces orders
 * for them.
 */
import type { Heartbeat, KafkaRecord, TopicPartition } from 'faultlab/kafka';
import { GROUP, type Transaction } from '../contract.ts';
import { CheckedLedger } from './ledger.ts';
import {
  createTopic,
  errorOf,
  type KafkaDrill,
  LONG_TIMEOUT,
  refusingFirst,
  restrictToClient,
  retryStep,
  ScenarioProducer,
} from './steps.ts';

const PARTITIONS = [0, 1, 2, 3];
const ORDER_EVERY_MS = 500;

export interface Member {
  readonly name: string;
  readonly program: Awaited<ReturnType<KafkaDrill['open']>>;
  /** The partitions in the last answer to a heartbeat. */
  assigned: readonly number[];
  readonly everAssigned: Set<number>;
  /** How often it has booked an order of a partition that was assigned to it. */
  bookings: number;
  isDead: boolean;
  isFenced: boolean;
  /** Sees each transaction that would book an order, and may take it over. */
  intercept?: ((transaction: Transaction) => Promise<boolean> | undefined) | undefined;
}

/** A transaction on its way to the ledger. */
export interface HeldTransaction {
  readonly orders: readonly string[];
  /** Delivers it to the ledger, at most once. The member gets no answer yet. */
  arrive(): void;
  /** Delivers it, and answers the member. */
  answer(): void;
}

export class Group {
  readonly #drill: KafkaDrill;
  readonly #producer: ScenarioProducer;
  readonly #ledger: CheckedLedger;
  readonly #members: Member[] = [];
  readonly #shortened = new Set<number>();
  #crash: unknown;
  #nextOrderAtMs = 0;

  private constructor(drill: KafkaDrill) {
    this.#drill = drill;
    this.#producer = new ScenarioProducer(drill, drill.node('n1'));
    this.#ledger = new CheckedLedger(this.#producer.logs);
  }

  /** Creates a group without members, with the first orders already in the topic. */
  static async open(drill: KafkaDrill): Promise<Group> {
    await createTopic(
      drill,
      PARTITIONS.map(() => ['n1']),
    );
    await retryStep(drill, 'the group to have a coordinator', () =>
      drill.node('n1').client.coordinator(GROUP),
    );
    const group = new Group(drill);
    await group.#produceMore();
    restrictToClient(
      drill,
      refusingFirst(
        drill,
        ['coordinator', 'heartbeat', 'partitions', 'fetch', 'committed', 'commit'],
        {
          heartbeat: ({ args }, perform) => group.#heartbeat(args[0] as Heartbeat, perform),
          fetch: async ({ args }, perform) =>
            group.#shortenOnce(args[0] as TopicPartition, (await perform()) as KafkaRecord[]),
        },
      ),
    );
    return group;
  }

  /** A fetch need not give all records. For each partition, the first that has several gives one. */
  #shortenOnce({ partition }: TopicPartition, records: readonly KafkaRecord[]) {
    if (records.length < 2 || this.#shortened.has(partition)) return records;
    this.#shortened.add(partition);
    return records.slice(0, 1);
  }

  /** Refuses the heartbeats of a member until it joins again, as if it had missed an epoch. */
  fence(member: Member): void {
    member.isFenced = true;
    member.assigned = [];
    this.#note(`${member.name} has missed an epoch`);
  }

  async #heartbeat(sender: Heartbeat, perform: () => Promise<unknown>): Promise<unknown> {
    const member = this.#members.find(
      ({ name }) => sender.group === GROUP && sender.member === name,
    );
    if (member === undefined) return perform();
    if (member.isFenced && sender.epoch > 0)
      throw errorOf(
        'n1',
        'FENCED_MEMBER_EPOCH',
        'the member must give up its partitions and rejoin',
      );
    member.isFenced = false;
    const answer = await perform();
    if (member.isFenced) return answer;
    const { partitions } = answer as { partitions: number[] };
    if (partitions.join() !== member.assigned.join())
      this.#note(`${member.name} is given partitions [${partitions.join(', ')}]`);
    member.assigned = partitions;
    for (const partition of partitions) member.everAssigned.add(partition);
    return answer;
  }

  /** Annotates the story, which ends with the first violation. */
  #note(text: string): void {
    if (this.#ledger.violation === undefined) this.#drill.note(text);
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
      isFenced: false,
    };
    this.#members.push(member);
    const ledger = drill.createHandle(`ledger for ${name}`, {
      get: (key: string) => this.#ledger.get(key),
      transact: (transaction: Transaction) => {
        const wouldBook =
          this.#partitionsOf(transaction).length > 0 && this.#ledger.allows(transaction);
        return (
          (wouldBook ? member.intercept?.(transaction) : undefined) ??
          this.#transact(member, transaction)
        );
      },
    });
    const failOnReturn = () =>
      drill.fail({
        kind: 'contract',
        ruleId: 'member-ends',
        rule: 'consume runs until its process is ended (handout, The contract)',
        evidence: `consume of ${name} has returned`,
        lookAt: 'who books the orders that come later?',
      });
    drill
      .call('consume', [name, ledger], { program, withinMs: 3_600_000 })
      .then(failOnReturn)
      .catch((error) => {
        if (!member.isDead) this.#crash ??= error;
      });
    return member;
  }

  #partitionsOf({ book = [] }: Transaction): number[] {
    if (!Array.isArray(book))
      throw new Error(`book takes a list of orders, and got ${JSON.stringify(book)}`);
    return book.map((order) => this.#ledger.partitionOf(order));
  }

  #transact(member: Member, transaction: Transaction): boolean {
    if (!this.#ledger.allows(transaction)) return false;
    const partitions = this.#partitionsOf(transaction);
    const foreign = partitions.find((partition) => !member.everAssigned.has(partition));
    if (foreign !== undefined) {
      this.#ledger.violation ??= {
        ruleId: 'not-assigned',
        rule: 'A member books only for partitions that the group has given to it (handout, The contract)',
        evidence: `${member.name} booked for partition ${foreign}, which ${GROUP} has never given to a member of this name`,
        lookAt: 'under which names does it send heartbeats, and what do the answers say?',
      };
    }
    if (partitions.some((partition) => member.assigned.includes(partition))) member.bookings++;
    this.#ledger.apply(member.name, transaction);
    return true;
  }

  async kill(member: Member): Promise<void> {
    member.isDead = true;
    await member.program.close();
  }

  /** Freezes a member at its next booking, or at the booking of `order` if that is given. */
  async hold(member: Member, order?: string): Promise<HeldTransaction> {
    let held: HeldTransaction | undefined;
    member.intercept = (transaction) => {
      const orders = transaction.book ?? [];
      if (order !== undefined && !orders.includes(order)) return undefined;
      member.intercept = undefined;
      member.program.signal('SIGSTOP');
      let result: boolean | undefined;
      const arrive = () => {
        result ??= this.#transact(member, transaction);
        return result;
      };
      return new Promise((resolve) => {
        const answer = () => {
          resolve(arrive());
          // The assignment from before the pause may be out of date.
          member.assigned = [];
          member.program.signal('SIGCONT');
        };
        held = { orders, arrive, answer };
      });
    };
    await this.#produceUntil(
      `${member.name} has not booked ${order ?? 'anything new'}`,
      () => held !== undefined,
    );
    return held as HeldTransaction;
  }

  /** Checks that each member books a new order of a partition that is assigned to it. */
  async expectProgress(...members: readonly Member[]): Promise<void> {
    for (const member of members) {
      const before = member.bookings;
      await this.#produceUntil(
        `${member.name} has not booked anything new`,
        () => member.bookings > before,
      );
    }
  }

  /** A last order for each partition shows whether one before it was skipped. */
  async expectAllProcessed(): Promise<void> {
    await this.#produceMore();
    await this.#until('not all orders are booked', async () => this.#ledger.waiting.length === 0);
  }

  async #produceMore(): Promise<void> {
    for (const partition of PARTITIONS)
      await this.#producer.produce(this.#drill.draw.int(1, 2), partition);
    this.#nextOrderAtMs = this.#drill.nowMs + ORDER_EVERY_MS;
  }

  #produceUntil(failureEvidence: string, isDone: () => boolean): Promise<void> {
    return this.#until(failureEvidence, async () => {
      if (!isDone() && this.#drill.nowMs >= this.#nextOrderAtMs) await this.#produceMore();
      return isDone();
    });
  }

  #until(failureEvidence: string, isDone: () => Promise<boolean>): Promise<void> {
    const poll = async () => {
      const done = await isDone();
      if (this.#ledger.violation) this.#drill.fail(this.#ledger.violation);
      if (this.#crash) throw this.#crash;
      return done;
    };
    const describeAssignments = () =>
      this.#members
        .filter(({ isDead }) => !isDead)
        .map(({ name, assigned }) => `${name} has [${assigned.join(', ')}]`);
    const idle = {
      ruleId: 'member-idle',
      rule: 'Every member gets its share, and every order is booked (handout, The contract)',
      evidence: () =>
        `${failureEvidence}; ${describeAssignments().join(', ')}, and ${this.#ledger.waiting.length} orders wait`,
      lookAt: 'what does each member say in its heartbeats, and what does it do after a refusal?',
    };
    return this.#drill.eventually(poll, idle, LONG_TIMEOUT);
  }
}
