/**
 * Part F: the same restart, then every other way in which a card, a balance or a worker can fail between
 * two steps. Nobody pays too early, everybody is recharged in time, and in the end the store is right.
 */
import type { Cluster, WireMessage } from 'faultlab';
import { callsOf, lastCalls } from '../../../labs/kit/calls.ts';
import { at } from '../../../labs/kit/words.ts';
import { type Account, Books, LEFT_MAX } from '../books.ts';
import { RECHARGE } from '../contract.ts';

const WARM_UP_MS = 60_000;
const FAULT_MS = 120_000;
/** This long after a fault, everybody who needs it has been recharged. */
const BACK_WITHIN_MS = 60_000;
const AFTER_MS = 60_000;
const SETTLE_MS = 30_000;
const CALM_MS = 240_000;
/** Shares of one kind of message, in the scenarios that are about it. */
const LOST = 0.3;
const SLOW = 0.2;
const LATE_MS = 30_000;

/** A fault of two minutes, and all that must hold during it and afterwards. */
export function survives(fault: (cluster: Cluster, books: Books) => void) {
  return (cluster: Cluster): void => {
    const books = new Books(cluster);
    watch(cluster, books, WARM_UP_MS);
    suffer(cluster, books, fault);
    settle(cluster, books);
  };
}

/** The documented fault: the store comes back empty, and cannot be written. */
export function restartsEmpty(_cluster: Cluster, books: Books): void {
  books.misconfigureStore('nothing', false, FAULT_MS);
}

/** The same with balances from a minute and a half ago: none of them is 0. */
export function restartsOld(cluster: Cluster): void {
  const books = new Books(cluster);
  watch(cluster, books, WARM_UP_MS);
  books.dumpStore();
  watch(cluster, books, 90_000);
  suffer(cluster, books, () => books.misconfigureStore('dump', false, FAULT_MS));
  settle(cluster, books);
}

/** Some answers of the gateway are lost: the worker does not know whether a card was charged. */
export function answersLost(cluster: Cluster): void {
  cluster.markChart(`${LOST * 100} % of the answers to requests to charge are lost`);
  const isMeant = (message: WireMessage) =>
    message.kind === 'reply' && message.method === 'charge' && cluster.draw.chance(LOST);
  cluster.filter((message) => (isMeant(message) ? 'drop' : undefined));
  cluster.after(FAULT_MS, () => cluster.filter(undefined));
}

/** The store is slow: it adds everything it is asked to, but some of it when nobody is waiting any more. */
export function storeIsSlow(cluster: Cluster): void {
  cluster.markChart(`${SLOW * 100} % of the requests to add are up to ${at(LATE_MS)} late`);
  const isMeant = (message: WireMessage) =>
    message.kind === 'request' && message.method === 'add' && cluster.draw.chance(SLOW);
  cluster.filter((message) => (isMeant(message) ? cluster.draw.real(1000, LATE_MS) : undefined));
  cluster.after(FAULT_MS - LATE_MS, () => cluster.filter(undefined));
}

/** Some requests to charge reach the gateway long after the worker has stopped waiting. */
export function chargesLate(cluster: Cluster): void {
  cluster.markChart(
    `${LOST * 100} % of the requests to charge a card are up to ${at(LATE_MS)} late`,
  );
  const isMeant = (message: WireMessage) =>
    message.kind === 'request' && message.method === 'charge' && cluster.draw.chance(LOST);
  cluster.filter((message) => (isMeant(message) ? cluster.draw.real(2000, LATE_MS) : undefined));
  cluster.after(FAULT_MS - LATE_MS, () => cluster.filter(undefined));
}

/** Workers are killed while an answer is on its way to them. */
export function workersCrash(cluster: Cluster): void {
  cluster.markChart('workers are killed when an answer is on its way to them');
  const chances: Readonly<Record<string, number>> = { charge: LOST, charges: 0.1, add: 0.01 };
  cluster.filter(({ kind, method, to }) => {
    if (kind === 'reply' && cluster.draw.chance(chances[method] ?? 0)) {
      cluster.after(0, () => cluster.crash(to));
      cluster.after(2000, () => cluster.restart(to));
    }
    return undefined;
  });
  cluster.after(FAULT_MS - 2000, () => cluster.filter(undefined));
}

/** The store cannot be reached at all, as in any network failure; then the restart. */
export function storeUnreachable(cluster: Cluster): void {
  const books = new Books(cluster);
  watch(cluster, books, WARM_UP_MS);
  suffer(cluster, books, () => books.cutStore(FAULT_MS));
  suffer(cluster, books, restartsEmpty);
  settle(cluster, books);
}

/** No answer means that nothing was charged for a minute, and the opposite for another. */
export function gatewayIsSilent(cluster: Cluster): void {
  const lose = (lost: WireMessage['kind'], words: string) => {
    cluster.markChart(words);
    cluster.filter(({ kind, method }) =>
      kind === lost && method === 'charge' ? 'drop' : undefined,
    );
  };
  lose('request', 'no request to charge reaches the gateway');
  cluster.after(FAULT_MS / 2, () =>
    lose('reply', 'the gateway charges, and all its answers are lost'),
  );
  cluster.after(FAULT_MS, () => cluster.filter(undefined));
}

/** The store restarts while an answer is on its way: a worker's next step meets another store than its last. */
export function restartsBetweenSteps(cluster: Cluster, books: Books): void {
  const [everyMs, forMs] = [15_000, 3000];
  let restarts = 0;
  let notBeforeMs = 0;
  cluster.filter(({ kind, method }) => {
    const isMeant = kind === 'reply' && method === (restarts % 2 === 0 ? 'add' : 'charge');
    if (!isMeant || cluster.nowMs < notBeforeMs) return undefined;
    restarts++;
    notBeforeMs = cluster.nowMs + everyMs;
    cluster.after(0, () => books.misconfigureStore('nothing', false, forMs));
    return undefined;
  });
  cluster.after(FAULT_MS - forMs, () => cluster.filter(undefined));
}

/** Calm: cards are charged in time, and nobody asks too often; then the restart. */
export function calmIsCheap(cluster: Cluster): void {
  const books = new Books(cluster);
  watch(cluster, books, CALM_MS);
  const toGateway = cluster.count('requests', 'charge') + cluster.count('requests', 'charges');
  const perCharge = toGateway / Math.max(1, books.charges);
  const toStore = cluster.count('requests', 'balance') + cluster.count('requests', 'add');
  const perUsage = toStore / books.used;
  cluster.reportMetric(
    `${perUsage.toFixed(1)} requests to the store per usage, ${perCharge.toFixed(1)} to the gateway per charge`,
  );
  cluster.expect(perCharge <= 3 && perUsage <= 5, {
    ruleId: 'too-many-requests',
    rule: 'In normal operation there are at most 5 requests to the store per usage, and 3 to the gateway per charge (handout, The limits)',
    evidence: `${perUsage.toFixed(1)} requests to the store per usage, ${perCharge.toFixed(1)} to the gateway per charge (${toGateway} for ${books.charges})`,
    lookAt: 'what does your repair ask for when nothing is wrong?',
  });
  suffer(cluster, books, restartsEmpty);
  settle(cluster, books);
}

function suffer(
  cluster: Cluster,
  books: Books,
  fault: (cluster: Cluster, books: Books) => void,
): void {
  fault(cluster, books);
  watch(cluster, books, FAULT_MS + BACK_WITHIN_MS, 'only charges');
  watch(cluster, books, AFTER_MS);
}

/** Lets time pass; checks every second that nobody pays too early and everybody is recharged in time. */
function watch(cluster: Cluster, books: Books, ms: number, what?: 'only charges'): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(1000);
    expectNotOvercharged(cluster, books);
    if (what === 'only charges') continue;
    const [first, ...more] = books.overdrawn;
    if (first === undefined) continue;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'not-recharged',
      rule: `Nobody has less than 0 left in normal operation, nor from ${at(BACK_WITHIN_MS)} after a fault onwards (handout, The limits)`,
      evidence: `at ${at(cluster.nowMs)} ${first.name} has ${first.left} left: ${sumsOf(first)}; ${more.length} others are below 0, ${books.waiting} usages wait`,
      lookAt: questionAbout(cluster, first),
      picture: whereSumsPart(cluster, first),
    });
  }
}

function expectNotOvercharged(cluster: Cluster, books: Books): void {
  const [first] = books.overcharges;
  if (first === undefined) return;
  const { account, left, by, charge, atMs, beforeMs, notAdded, isStoreWrong } = first;
  const before =
    beforeMs === undefined ? 'its first charge' : `the one before was at ${at(beforeMs)}`;
  cluster.fail({
    kind: 'safety',
    ruleId: 'overcharge',
    rule: `A card is charged only when its account has ${LEFT_MAX} or less left (handout, The limits)`,
    evidence: `${by} has ${account} charged at ${at(atMs)} (${charge}), though by what was used and paid it had ${left} left; ${before}${notAdded > 0 ? ', and the store has not added it' : ''}`,
    lookAt:
      notAdded > 0
        ? 'why was the charge before not added, and how would the gateway know that this one is the same?'
        : isStoreWrong
          ? 'who says that this account is low, and how far can it be trusted?'
          : 'when was this charge requested, and how would the gateway know that it is no longer due?',
    picture: callsAbout(cluster, account, atMs),
  });
}

const sumsOf = ({ used, deducted, charges, added }: Account) =>
  `it has used ${used}, and the store has deducted ${deducted}; its card has paid ${charges * RECHARGE}, and the store has added ${added}`;

/** Points at the step whose sum is wrong. */
function questionAbout(
  cluster: Cluster,
  { name, used, deducted, charges, added }: Account,
): string {
  const paid = charges * RECHARGE;
  if (added > paid)
    return unpaidCredit(cluster, name) ?? 'when is money added without a new charge?';
  if (added < paid) return 'how can a usage end with the card charged, and nothing added?';
  if (deducted > used) return 'how does the store know that it has deducted this usage before?';
  if (deducted < used) return 'what becomes of a usage whose first try has failed?';
  return 'the store knows that this account is low: what keeps a worker from charging it?';
}

/** Asks about the first credit to an account that no new charge stands behind. */
function unpaidCredit(cluster: Cluster, account: string): string | undefined {
  const credits = new Set<unknown>();
  const credited = new Set<unknown>();
  let charge: ReturnType<typeof callsOf>[number] | undefined;
  for (const call of callsOf(cluster).filter(({ args }) => accountIn(args) === account)) {
    if (call.method === 'charge') charge = call;
    const { amount, id } = call.args as { amount?: number; id?: string | null };
    if (call.method !== 'add' || amount !== RECHARGE || credits.has(id)) continue;
    if (id === null) return 'money is added without an id: how does the store know a repetition?';
    const when = `money was added at ${at(call.atMs)}`;
    if (charge === undefined)
      return `${when}, before the card was charged: what if the worker ends in between?`;
    if (charge.reply === undefined || charge.atMs + charge.reply.afterMs > call.atMs)
      return `${when}, after a charge without an answer: what does a worker know then?`;
    if (credited.has(charge.reply.body))
      return `${when} for ${charge.reply.body} again, as its key ${JSON.stringify((charge.args as { key: unknown }).key)} was used before: what is a key made of?`;
    credits.add(id);
    credited.add(charge.reply.body);
    charge = undefined;
  }
  return undefined;
}

/** In the end the store says what everybody has. */
function settle(cluster: Cluster, books: Books): void {
  books.close();
  cluster.run(SETTLE_MS);
  expectNotOvercharged(cluster, books);
  cluster.expect(books.waiting === 0, {
    kind: 'liveness',
    ruleId: 'not-priced',
    rule: `All usage has been priced ${at(SETTLE_MS)} after the last of it (handout, The limits)`,
    evidence: `${books.waiting} usages still wait at ${at(cluster.nowMs)}, ${at(SETTLE_MS)} after the last one`,
    lookAt: 'how does a usage that is handed out again end?',
  });
  const [first, ...more] = books.wrong;
  if (first !== undefined)
    cluster.fail({
      kind: 'safety',
      ruleId: 'wrong-balance',
      rule: 'In the end the store says what each account has paid and not used (handout, The limits)',
      evidence: `${first.name} has ${first.left} left, and the store says ${first.said}: ${sumsOf(first)}; ${more.length} other balances are wrong`,
      lookAt: questionAbout(cluster, first),
      picture: whereSumsPart(cluster, first),
    });
  cluster.sometimes('cards were charged', books.charges > books.accounts.length);
}

const ROWS_MAX = 8;
const accountIn = (args: unknown) => (args as { account: unknown }).account;

const callsAbout = (cluster: Cluster, account: string, untilMs: number) =>
  lastCalls(cluster, {
    title: `about ${account} until ${at(untilMs)}`,
    pick: ({ args, atMs }) => atMs <= untilMs && accountIn(args) === account,
    gist: (value, { args }) =>
      value === args ? { ...(args as object), account: undefined } : value,
    rowsMax: ROWS_MAX,
  });

/** Sums part long before that shows: around a charge if it is the money, else around a call that has failed. */
function whereSumsPart(
  cluster: Cluster,
  { name, used, deducted, charges, added }: Account,
): string[] {
  const calls = callsOf(cluster).filter(({ args }) => accountIn(args) === name);
  const place = calls.findLastIndex(({ method, reply }) => {
    if (added !== charges * RECHARGE) return method === 'charge';
    return used !== deducted && (reply === undefined || 'refused' in Object(reply.body));
  });
  const last = place < 0 ? undefined : calls[place + ROWS_MAX / 2];
  return callsAbout(cluster, name, last?.atMs ?? cluster.nowMs);
}
