/**
 * Drives a real consumer group: runs the submission in one process per member, and produces orders
 * for them.
 */
import { failureOf, sleep } from 'faultlab';
import type { Heartbeat, KafkaRecord, TopicPartition } from 'faultlab/kafka';
import { GROUP, type Transaction } from '../contract.ts';
import { clauses } from './clauses.ts';
import { CheckedLedger } from './ledger.ts';
import {
  createKafkaError,
  createNoAnswerError,
  createTopic,
  type KafkaContext,
  LONG_TIMEOUT,
  rejectFirstRequests,
  restrictToClient,
  retryStep,
  ScenarioProducer,
} from './steps.ts';

const PARTITIONS = [0, 1, 2, 3];
const PRODUCE_INTERVAL_MS = 500;
/** Longer than 5 s, the default of `auto.commit.interval.ms` in Kafka's own consumer. */
const BACKGROUND_COMMIT_WINDOW_MS = 6000;

export interface Member {
  readonly name: string;
  readonly program: Awaited<ReturnType<KafkaContext['open']>>;
  /** The partitions in the last answer to a heartbeat. */
  assigned: readonly number[];
  readonly everAssigned: Set<number>;
  /** The number of times that the member has booked an order from one of its own partitions. */
  bookings: number;
  isDead: boolean;
  isFenced: boolean;
  /** Runs after the ledger has read a key for the member, and before it answers. */
  onRead?: ((key: string) => void) | undefined;
  /** Sees each transaction that would book an order, and may take it over. */
  intercept?: ((transaction: Transaction) => Promise<boolean> | undefined) | undefined;
}

/** A transaction on its way to the ledger. */
export interface InFlightTransaction {
  readonly orders: readonly string[];
  /** The keys that it sets. */
  readonly keys: readonly string[];
  /** Delivers it to the ledger, at most once. The member gets no answer yet. */
  deliver(): void;
  /** Delivers it, replies to the member, and resumes its process. */
  resume(): void;
}

export class ConsumerGroup {
  readonly #ctx: KafkaContext;
  readonly #producer: ScenarioProducer;
  readonly #ledger: CheckedLedger;
  readonly #members: Member[] = [];
  readonly #truncatedPartitions = new Set<number>();
  #hasLostHeartbeat = false;
  #memberError: unknown;
  #nextOrderAtMs = 0;

  private constructor(ctx: KafkaContext) {
    this.#ctx = ctx;
    this.#producer = new ScenarioProducer(ctx, ctx.node('n1'));
    this.#ledger = new CheckedLedger(this.#producer.logs);
  }

  /** Creates a group without members, with the first orders already in the topic. */
  static async open(ctx: KafkaContext): Promise<ConsumerGroup> {
    await createTopic(
      ctx,
      PARTITIONS.map(() => ['n1']),
    );
    await retryStep(ctx, 'the group to have a coordinator', () =>
      ctx.node('n1').client.coordinator(GROUP),
    );
    const group = new ConsumerGroup(ctx);
    await group.#produceMore();
    restrictToClient(
      ctx,
      rejectFirstRequests(
        ctx,
        ['coordinator', 'heartbeat', 'partitions', 'fetch', 'committed', 'commit'],
        {
          heartbeat: ({ args }, perform) => group.#heartbeat(args[0] as Heartbeat, perform),
          fetch: async ({ args }, perform) =>
            group.#truncateFetchOnce(args[0] as TopicPartition, (await perform()) as KafkaRecord[]),
        },
      ),
    );
    return group;
  }

  /** Simulates a partial fetch: cuts each partition's first multi-record batch to one record. */
  #truncateFetchOnce({ partition }: TopicPartition, records: readonly KafkaRecord[]) {
    if (records.length < 2 || this.#truncatedPartitions.has(partition)) return records;
    this.#truncatedPartitions.add(partition);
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
      throw createKafkaError(
        'n1',
        'FENCED_MEMBER_EPOCH',
        'the member must give up its partitions and rejoin',
      );
    member.isFenced = false;
    if (sender.epoch > 0 && !this.#hasLostHeartbeat) {
      this.#hasLostHeartbeat = true;
      this.#note(`a heartbeat of ${member.name} is lost`);
      throw createNoAnswerError('n1');
    }
    const answer = await perform();
    if (member.isFenced) return answer;
    const { partitions } = answer as { partitions: number[] };
    if (partitions.join() !== member.assigned.join())
      this.#note(`${member.name} is given partitions [${partitions.join(', ')}]`);
    member.assigned = partitions;
    for (const partition of partitions) member.everAssigned.add(partition);
    return answer;
  }

  /** Adds a note to the timeline, unless a violation has already occurred. */
  #note(text: string): void {
    if (this.#ledger.violation === undefined) this.#ctx.note(text);
  }

  async join(): Promise<Member> {
    const ctx = this.#ctx;
    const name = `c${this.#members.length + 1}`;
    const program = await ctx.open();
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
    const ledger = ctx.createHandle(`ledger for ${name}`, {
      get: (key: string) => {
        const value = this.#ledger.get(key);
        member.onRead?.(String(key));
        return value;
      },
      transact: (transaction: Transaction) => {
        const wouldBook =
          this.#partitionsOf(transaction).length > 0 && this.#ledger.preconditionHolds(transaction);
        return (
          (wouldBook ? member.intercept?.(transaction) : undefined) ??
          this.#transact(member, transaction)
        );
      },
    });
    const failOnReturn = () =>
      ctx.violate(clauses.memberEnds, `consume of ${name} has returned`, {
        hint: 'who books the orders that come later?',
      });
    ctx
      .call('consume', [name, ledger], { program, withinMs: 3_600_000 })
      .then(failOnReturn)
      .catch((error) => {
        if (!member.isDead) this.#memberError ??= error;
      });
    return member;
  }

  #partitionsOf({ book = [] }: Transaction): number[] {
    if (!Array.isArray(book))
      throw new Error(`book takes a list of orders, and got ${JSON.stringify(book)}`);
    return book.map((order) => this.#ledger.partitionOf(order));
  }

  #transact(member: Member, transaction: Transaction): boolean {
    if (!this.#ledger.preconditionHolds(transaction)) return false;
    const partitions = this.#partitionsOf(transaction);
    const unassigned = partitions.find((partition) => !member.everAssigned.has(partition));
    if (unassigned !== undefined) {
      this.#ledger.violation ??= failureOf(
        clauses.notAssigned,
        `${member.name} booked for partition ${unassigned}, which ${GROUP} has never given to a member of this name`,
      );
    }
    if (partitions.some((partition) => member.assigned.includes(partition))) member.bookings++;
    this.#ledger.apply(member.name, transaction);
    return true;
  }

  async kill(member: Member): Promise<void> {
    member.isDead = true;
    await member.program.close();
  }

  /** Pauses a member at its next booking, or at the booking of `order` if that is given. */
  async pauseAtBooking(member: Member, order?: string): Promise<InFlightTransaction> {
    let inFlight: InFlightTransaction | undefined;
    member.intercept = (transaction) => {
      const orders = transaction.book ?? [];
      if (order !== undefined && !orders.includes(order)) return undefined;
      member.intercept = undefined;
      member.program.signal('SIGSTOP');
      let result: boolean | undefined;
      const deliver = () => {
        result ??= this.#transact(member, transaction);
        return result;
      };
      return new Promise((resolve) => {
        const resume = () => {
          resolve(deliver());
          // The assignment from before the pause may be out of date.
          member.assigned = [];
          member.program.signal('SIGCONT');
        };
        inFlight = { orders, keys: Object.keys(transaction.set ?? {}), deliver, resume };
      });
    };
    await this.#produceUntil(
      `${member.name} has not booked ${order ?? 'anything new'}`,
      () => inFlight !== undefined,
    );
    return inFlight as InFlightTransaction;
  }

  /**
   * Drops all further bookings of a member, and returns the orders in the first one dropped.
   * The member runs on for a while, so a commit that does not wait for the ledger gets through.
   * That wait needs a timer, as a correct member may send nothing more.
   */
  async loseBookings(member: Member): Promise<readonly string[]> {
    let orders: readonly string[] | undefined;
    member.intercept = ({ book }) => {
      orders ??= book;
      return new Promise(() => {});
    };
    await this.#produceUntil(
      `${member.name} has not booked anything new`,
      () => orders !== undefined,
    );
    await sleep(BACKGROUND_COMMIT_WINDOW_MS);
    return orders ?? [];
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

  /** Produces final orders on every partition, so that a skipped order shows up as a gap. */
  async expectAllProcessed(): Promise<void> {
    await this.#produceMore();
    await this.#waitUntil(
      'not all orders are booked',
      async () => this.#ledger.unprocessed.length === 0,
    );
  }

  async #produceMore(): Promise<void> {
    for (const partition of PARTITIONS)
      await this.#producer.produce(this.#ctx.rng.int(1, 2), partition);
    this.#nextOrderAtMs = this.#ctx.nowMs + PRODUCE_INTERVAL_MS;
  }

  #produceUntil(failureEvidence: string, isDone: () => boolean): Promise<void> {
    return this.#waitUntil(failureEvidence, async () => {
      if (!isDone() && this.#ctx.nowMs >= this.#nextOrderAtMs) await this.#produceMore();
      return isDone();
    });
  }

  #waitUntil(failureEvidence: string, isDone: () => Promise<boolean>): Promise<void> {
    const poll = async () => {
      const done = await isDone();
      if (this.#ledger.violation) this.#ctx.fail(this.#ledger.violation);
      if (this.#memberError) throw this.#memberError;
      return done;
    };
    const describeAssignments = () =>
      this.#members
        .filter(({ isDead }) => !isDead)
        .map(({ name, assigned }) => `${name} has [${assigned.join(', ')}]`);
    const evidence = () =>
      `${failureEvidence}; ${describeAssignments().join(', ')}, and ${this.#ledger.unprocessed.length} orders wait`;
    return this.#ctx.eventually(poll, clauses.memberIdle, evidence, LONG_TIMEOUT);
  }
}
