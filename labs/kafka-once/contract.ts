/** The shop's topic, consumer group and ledger. Given; the grader uses its own copy. */

export const TOPIC = 'orders';
/** In parts A and B, the only partition. */
export const ORDERS = { topic: TOPIC, partition: 0 };
/** The consumer group of part C. */
export const GROUP = 'accounting';

/** A ledger transaction, which is applied atomically. */
export interface Transaction {
  /** A precondition: nothing happens unless each of these keys holds the given number. */
  readonly onlyIf?: Readonly<Record<string, number>>;
  /** Orders to charge for, given as record values. A booking cannot be undone. */
  readonly book?: readonly string[];
  readonly set?: Readonly<Record<string, number>>;
}

/**
 * A database outside of Kafka, the same for all members. It also keeps numbers, under keys of your
 * choice.
 */
export interface Ledger {
  /** 0 for a key that was never set. */
  get(key: string): Promise<number>;
  /** Resolves to whether the transaction committed. */
  transact(transaction: Transaction): Promise<boolean>;
}
