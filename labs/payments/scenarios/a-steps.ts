/**
 * One scenario for each step of the handout. Each begins with the shortest run that shows its
 * fault, so that a first failure is a few lines long. Harder cases of that fault follow.
 */
import { type Cluster, type Scenario, swarm } from 'faultlab';
import { auditOf } from '../checks/audit.ts';
import { clauses } from '../checks/clauses.ts';
import { envelope } from '../checks/envelope.ts';
import type { PaymentsContract } from '../checks/types.ts';
import { BANK } from '../contract.ts';

type PaymentsCluster = Cluster<PaymentsContract>;

const ADA = { customer: 'Ada', dollars: 42 };
const LESLIE = { customer: 'Leslie', dollars: 5 };
const BARBARA = { customer: 'Barbara', dollars: 42 };

/** Just within the timeout of a call. */
const SLOW_REPLY_MS = 900;
/** More payments than a bank remembers if it keeps only the last 100 or 128. */
const BURST_SIZE = 150;

/**
 * Duplicate replies to one payment arrive while a second is pending. A third overtakes the second.
 */
function overtakeLostPayment(cluster: PaymentsCluster): void {
  const audit = auditOf(cluster);
  cluster.delay({ reply: 'charge' }, SLOW_REPLY_MS);
  cluster.drop({
    request: 'charge',
    where: ({ args }) => JSON.stringify([args]).includes(LESLIE.customer),
    label: 'the requests for Leslie',
  });
  for (const payment of [ADA, LESLIE, BARBARA]) {
    audit.pay('s1', payment);
    cluster.run(SLOW_REPLY_MS + 50);
  }
  cluster.endMessageFaults();
  audit.awaitPayments();
}

/** The bank charges a burst of payments and crashes. The shop has to retry them all. */
function retryBurstAfterCrash(cluster: PaymentsCluster): void {
  const audit = auditOf(cluster);
  cluster.drop({ reply: 'charge' }, { forMs: 500 });
  for (let dollars = 1; dollars <= BURST_SIZE; dollars++) audit.pay('s1', { ...ADA, dollars });
  cluster.run(500);
  cluster.crash(BANK);
  cluster.restart(BANK);
}

export const paymentSwarm = swarm({
  envelope,
  clauses: [
    { ...clauses.completion, afterRecovery: (cluster) => auditOf(cluster).runFinalChecks() },
  ],
  operate(cluster: PaymentsCluster, payment, rng) {
    const shop = rng.pick(['s1', 's2']);
    auditOf(cluster).pay(shop, payment);
    return shop;
  },
  targets: () => [BANK],
});

export const stepScenarios: readonly Scenario<PaymentsContract>[] = [
  {
    id: 'A1',
    title: 'a payment reaches the bank',
    points: 20,
    nodes: { s: 1, b: 1 },
    hint: 'does pay call the bank, and await its reply? (step 1)',
    run(cluster) {
      const audit = auditOf(cluster);
      audit.pay('s1', ADA);
      audit.awaitPayments();
      audit.pay('s1', LESLIE);
      audit.runFinalChecks();
    },
  },
  {
    id: 'A2',
    title: 'a lost request is sent again',
    points: 20,
    nodes: { s: 1, b: 1 },
    hint: 'what does pay do when call rejects? (step 2)',
    run(cluster) {
      const audit = auditOf(cluster);
      cluster.drop({ request: 'charge' }, { times: 1 });
      audit.pay('s1', ADA);
      audit.awaitPayments();

      cluster.cut('s1', BANK);
      audit.pay('s1', LESLIE);
      cluster.run(envelope.longestFaultMs);
      cluster.heal();
      audit.runFinalChecks();
    },
  },
  {
    id: 'A3',
    title: 'a lost reply does not charge twice',
    points: 20,
    nodes: { s: 2, b: 1 },
    hint: 'how can the bank tell a retry from a new payment? (step 3)',
    run(cluster) {
      const audit = auditOf(cluster);
      cluster.drop({ reply: 'charge' }, { times: 1 });
      audit.pay('s1', ADA);
      audit.awaitPayments();

      cluster.note('Ada buys the same thing again');
      audit.pay('s1', ADA);
      audit.awaitPayments();

      cluster.note('Leslie buys it twice in each shop, all at once');
      cluster.drop({ reply: 'charge' }, { times: 4 });
      for (const shop of ['s1', 's2', 's1', 's2']) audit.pay(shop, LESLIE);
      audit.awaitPayments();

      overtakeLostPayment(cluster);

      cluster.duplicate({ request: 'charge' }, envelope.longestFaultMs, { times: 1 });
      // The delay puts the whole burst behind Barbara in the ledger. Some seeds shuffle it.
      cluster.delay({}, cluster.seed % 3 === 2 ? () => cluster.rng.int(20, 60) : 20, { skip: 1 });
      audit.pay('s2', BARBARA);
      for (let dollars = 1; dollars <= BURST_SIZE; dollars++) {
        audit.pay('s2', { ...ADA, dollars });
        // A shop may assign keys differently to concurrent and sequential payments.
        if (cluster.seed % 3 === 0) audit.awaitPayments();
      }
      cluster.run(envelope.longestFaultMs + 1000);
      audit.runFinalChecks();
    },
  },
  {
    id: 'A4',
    title: 'a crash of the bank does not charge twice',
    points: 20,
    nodes: { s: 1, b: 1 },
    hint: 'what does the bank still know after a crash? (step 4)',
    run(cluster) {
      const audit = auditOf(cluster);
      cluster.drop({ reply: 'charge' }, { times: 1 });
      audit.pay('s1', ADA);
      cluster.run(500);
      cluster.crash(BANK);
      cluster.restart(BANK);
      audit.awaitPayments();

      const payAcrossCrash = (boundary: 'fsync' | 'write', ...payments: (typeof ADA)[]) => {
        cluster.crashAt(BANK, boundary, payments.length);
        for (const payment of payments) audit.pay('s1', payment);
        cluster.run(500);
        // A shop that sends one payment at a time may never trigger the bank's crash point.
        cluster.disarm(BANK);
        cluster.restart(BANK);
        audit.awaitPayments();
      };
      payAcrossCrash('fsync', LESLIE);
      cluster.setCrashMode(BANK, 'torn');
      payAcrossCrash('write', BARBARA);
      cluster.drop({ reply: 'charge' }, { times: 2 });
      payAcrossCrash('fsync', LESLIE, BARBARA, LESLIE);
      cluster.runCase('the bank crashes after a burst of payments', () =>
        retryBurstAfterCrash(cluster),
      );
      audit.runFinalChecks();
    },
  },
  {
    id: 'A5',
    title: 'each payment is charged once under random faults',
    points: 20,
    seeds: { test: 100, grade: 300 },
    hint: 'which step of the handout is about the faults of this run?',
    ...paymentSwarm,
  },
];
