/** The ledger of part C, and the rules for what may be booked in it. */
import { type Failure, failureOf } from 'faultlab';
import type { Transaction } from '../contract.ts';
import { clauses } from './clauses.ts';

export class CheckedLedger {
  /** The first rule that was broken. */
  violation: Failure | undefined;
  readonly #values = new Map<string, number>();
  readonly #processedBy = new Map<string, string>();
  readonly #logs: readonly (readonly string[])[];

  /** `logs` holds the orders of each partition, and may grow later. */
  constructor(logs: readonly (readonly string[])[]) {
    this.#logs = logs;
  }

  get unprocessed(): string[] {
    return this.#logs.flat().filter((order) => !this.#processedBy.has(order));
  }

  get(key: string): number {
    return this.#values.get(String(key)) ?? 0;
  }

  /** @throws {Error} to the submission, if the string is not an order */
  partitionOf(order: string): number {
    const partition = this.#logs.findIndex((log) => log.includes(order));
    if (partition >= 0) return partition;
    throw new Error(
      `${JSON.stringify(order)} is no order: book takes a list of the values of records`,
    );
  }

  preconditionHolds({ onlyIf = {} }: Transaction): boolean {
    return Object.entries(onlyIf).every(([key, value]) => this.get(key) === value);
  }

  apply(member: string, { book = [], set = {} }: Transaction): void {
    for (const order of book) {
      this.violation ??= this.#violationOf(member, order);
      this.#processedBy.set(order, member);
    }
    for (const [key, value] of Object.entries(set)) this.#values.set(key, value);
  }

  #violationOf(member: string, order: string): Failure | undefined {
    const partition = this.partitionOf(order);
    const booking = `${member} booked ${order} of partition ${partition}`;
    if (this.#processedBy.has(order)) {
      return failureOf(
        clauses.bookedTwice,
        `${booking}, which ${this.#processedBy.get(order)} had booked`,
      );
    }
    const nextExpected = this.#logs[partition]?.find((other) => !this.#processedBy.has(other));
    if (nextExpected === order) return undefined;
    return failureOf(
      clauses.orderSkipped,
      `${booking}, and nobody has booked ${nextExpected} before it`,
    );
  }
}
