/**
 * The audit makes payments, and compares them with the ledger on the bank's disk. It counts by
 * customer and amount, because the keys are the submission's own.
 */
import { type Cluster, type NodeId, seconds } from 'faultlab';
import { BANK, type Payment } from '../contract.ts';
import { formatPayment, times } from '../feedback/format.ts';
import { LEDGER_FILE, parseLedger } from '../skeleton/ledger.ts';
import type { PaymentsContract } from './types.ts';

/** Long enough for a backoff that has doubled throughout the longest fault. */
export const COMPLETION_MS = 60_000;

interface Call {
  readonly shop: NodeId;
  /** The customer and the amount, as text. */
  readonly what: string;
  readonly atMs: number;
  isResolved: boolean;
}

class Audit {
  readonly #cluster: Cluster<PaymentsContract>;
  readonly #calls: Call[] = [];

  constructor(cluster: Cluster<PaymentsContract>) {
    this.#cluster = cluster;
    cluster.onEmit(() => this.#checkLedger());
  }

  /** Begins a payment. */
  pay(shop: NodeId, payment: Payment): void {
    const cluster = this.#cluster;
    const call = { shop, what: formatPayment(payment), atMs: cluster.nowMs, isResolved: false };
    this.#calls.push(call);
    cluster.request(shop, 'pay', [payment], (outcome) => {
      if (!outcome.ok) this.#failIncomplete(call, `rejected: ${outcome.error}`);
      call.isResolved = true;
      this.#checkLedger();
    });
  }

  /** Runs until every payment has resolved. */
  awaitPayments(): void {
    const pending = () => this.#calls.find(({ isResolved }) => !isResolved);
    this.#cluster.runUntil(() => pending() === undefined, COMPLETION_MS);
    const call = pending();
    if (call) this.#failIncomplete(call, `still waits at ${seconds(this.#cluster.nowMs)}`);
  }

  /** Ends a run. A power cut shows whether each charge was durable when `pay` resolved. */
  close(): void {
    const cluster = this.#cluster;
    this.awaitPayments();
    cluster.onCrash(BANK, 'lose');
    cluster.crash(BANK);
    cluster.restart(BANK);
    cluster.run(5000);
    this.#checkLedger();
  }

  #checkLedger(): void {
    const charges = parseLedger(this.#cluster.readFile(BANK, LEDGER_FILE)).map(formatPayment);
    for (const what of new Set([...charges, ...this.#calls.map((call) => call.what)])) {
      const calls = this.#calls.filter((call) => call.what === what);
      const charged = charges.filter((charge) => charge === what).length;
      const resolved = calls.filter(({ isResolved }) => isResolved).length;
      const about = { nodes: [...new Set(calls.map(({ shop }) => shop)), BANK], keys: [what] };
      this.#cluster.expect(charged <= calls.length, {
        kind: 'safety',
        ruleId: 'at-most-once',
        rule: 'A payment is charged at most once',
        evidence: `pay was called ${times(calls.length)} for ${what}, which is in the ledger ${times(charged)}`,
        about,
      });
      this.#cluster.expect(charged >= resolved, {
        kind: 'safety',
        ruleId: 'at-least-once',
        rule: 'When pay resolves, the payment is in the ledger',
        evidence: `pay resolved ${times(resolved)} for ${what}, which is ${charged === 0 ? 'not in the ledger' : `in the ledger only ${times(charged)}`}`,
        about,
      });
    }
  }

  #failIncomplete({ shop, what, atMs }: Call, outcome: string): never {
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'completion',
      rule: 'Once the faults are over, pay resolves',
      evidence: `pay for ${what} on ${shop} ${outcome}`,
      about: { nodes: [shop, BANK], keys: [what], sinceMs: atMs },
    });
  }
}

export const auditOf = (cluster: Cluster<PaymentsContract>) =>
  cluster.state('audit', () => new Audit(cluster));
