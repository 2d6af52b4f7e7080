/**
 * The audit makes payments, and compares them with the ledger on the bank's disk. It counts by
 * customer and amount, because the keys are the submission's own.
 */
import { type Client, type Cluster, driverOf, type NodeId, type Sequence, seconds } from 'faultlab';
import { BANK, type Payment } from '../contract.ts';
import { LEDGER_FILE, parseLedger } from '../skeleton/ledger.ts';
import { COMPLETION_TIMEOUT_MS, clauses } from './clauses.ts';
import { formatPayment, formatTimes } from './format.ts';
import type { PaymentsContract } from './types.ts';

const DESTRUCTIVE_DISK_CALLS = new Set(['write', 'truncate', 'rename', 'remove']);

interface Call {
  readonly shop: NodeId;
  /** The customer and the amount, as text. */
  readonly paymentText: string;
  readonly atMs: number;
  isResolved: boolean;
}

class Audit {
  readonly #cluster: Cluster<PaymentsContract>;
  readonly #calls: Call[] = [];
  readonly #callsByPayment = new Map<string, readonly Call[]>();
  readonly #chargeCounts = new Map<string, number>();
  /** The ledger as it was when `#chargeCounts` was last brought up to date. */
  #countedText = '';

  constructor(cluster: Cluster<PaymentsContract>) {
    this.#cluster = cluster;
    cluster.onEmit(() => this.#checkLedger());
    // A bank may leave out `charged`. It gains nothing by that if it cannot take an entry back.
    cluster.onDiskCall((node, call, file) => {
      if (node !== BANK || !DESTRUCTIVE_DISK_CALLS.has(call)) return;
      const evidence = `${BANK} called ${call} for the file ${file}; a bank only appends`;
      cluster.violate(clauses.atLeastOnce, evidence);
    });
  }

  /** Begins a payment. */
  pay(shop: NodeId, payment: Payment): void {
    const cluster = this.#cluster;
    const call = {
      shop,
      paymentText: formatPayment(payment),
      atMs: cluster.nowMs,
      isResolved: false,
    };
    this.#calls.push(call);
    const identicalCalls = this.#callsByPayment.get(call.paymentText) ?? [];
    this.#callsByPayment.set(call.paymentText, [...identicalCalls, call]);
    driverOf(cluster).start(shop, (client) => this.#perform(client, call, payment));
  }

  *#perform(client: Client<PaymentsContract>, call: Call, payment: Payment): Sequence {
    const outcome = yield* client.attempt('pay', payment);
    if (!outcome.ok) this.#failIncomplete(call, `rejected: ${outcome.error}${outcome.where}`);
    call.isResolved = true;
    this.#checkLedger();
  }

  /** Runs until every payment has resolved. */
  awaitPayments(): void {
    const findPendingCall = () => this.#calls.find(({ isResolved }) => !isResolved);
    this.#cluster.runUntil(() => findPendingCall() === undefined, COMPLETION_TIMEOUT_MS);
    const call = findPendingCall();
    if (call) this.#failIncomplete(call, `still waits at ${seconds(this.#cluster.nowMs)}`);
  }

  /** Ends a run. A power cut shows whether each charge was durable when `pay` resolved. */
  runFinalChecks(): void {
    const cluster = this.#cluster;
    this.awaitPayments();
    cluster.setCrashMode(BANK, 'lose');
    cluster.crash(BANK);
    cluster.restart(BANK);
    cluster.run(5000);
    this.#checkLedger();
  }

  /** How often each payment is in the ledger. If it has only grown, only the new lines are parsed. */
  #countCharges(): ReadonlyMap<string, number> {
    const text = this.#cluster.readFile(BANK, LEDGER_FILE) ?? '';
    const { length } = this.#countedText;
    const hasOnlyGrown =
      text.slice(0, length) === this.#countedText && (text[length] ?? '\n') === '\n';
    if (!hasOnlyGrown) this.#chargeCounts.clear();
    for (const charge of parseLedger(hasOnlyGrown ? text.slice(length) : text)) {
      const paymentText = formatPayment(charge);
      this.#chargeCounts.set(paymentText, (this.#chargeCounts.get(paymentText) ?? 0) + 1);
    }
    this.#countedText = text;
    return this.#chargeCounts;
  }

  /** This runs for each payment of a burst, so it must take linear time. */
  #checkLedger(): void {
    const chargeCounts = this.#countCharges();
    for (const paymentText of new Set([...chargeCounts.keys(), ...this.#callsByPayment.keys()])) {
      const calls = this.#callsByPayment.get(paymentText) ?? [];
      const chargeCount = chargeCounts.get(paymentText) ?? 0;
      const resolvedCount = calls.filter(({ isResolved }) => isResolved).length;
      if (resolvedCount <= chargeCount && chargeCount <= calls.length) continue;
      const nodes = [...new Set(calls.map(({ shop }) => shop)), BANK];
      const details = { about: { nodes, keys: [paymentText] } };
      this.#cluster.check(
        chargeCount <= calls.length,
        clauses.atMostOnce,
        `pay was called ${formatTimes(calls.length)} for ${paymentText}, which is in the ledger ${formatTimes(chargeCount)}`,
        details,
      );
      this.#cluster.violate(
        clauses.atLeastOnce,
        `pay resolved ${formatTimes(resolvedCount)} for ${paymentText}, which is ${chargeCount === 0 ? 'not in the ledger' : `in the ledger only ${formatTimes(chargeCount)}`}`,
        details,
      );
    }
  }

  #failIncomplete({ shop, paymentText, atMs }: Call, outcome: string): never {
    this.#cluster.violate(clauses.completion, `pay for ${paymentText} on ${shop} ${outcome}`, {
      about: { nodes: [shop, BANK], keys: [paymentText], sinceMs: atMs },
    });
  }
}

export const auditOf = (cluster: Cluster<PaymentsContract>) =>
  cluster.state('audit', () => new Audit(cluster));
