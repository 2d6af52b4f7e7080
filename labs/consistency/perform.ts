/** Performs an experiment on a simulated store. The grader keeps the record, so a submission cannot write one. */
import type { Cluster } from 'faultlab';
import type { Store } from './catalogue.ts';
import type { Experiment, Fault, NodeName, Operation } from './contract.ts';
import { CLIENTS, NODES } from './form.ts';
import { faultWords, type Performed, type Recorded } from './record.ts';
import type { Answer, Setup } from './stores/protocol.ts';

export const CREW = { n: NODES.length, c: CLIENTS.length, o: 1 };
/** Where the code of the submission runs. */
export const EXPERIMENTER = 'o1';

/** No experiment within the budget takes longer, with the rest after it. */
export const LONGEST_MS = 100_000;
/** After this, no message of an experiment is under way any more. */
const REST_MS = 600;
const LATENCY_MS = 1;
/** Between two operations of a client. */
const TURN_MS = 1;

export function prepare(cluster: Cluster): void {
  cluster.markChart('a message takes 1 to 2 ms');
  cluster.network({ minMs: LATENCY_MS, typicalMs: 1.5 * LATENCY_MS, tailChance: 0 });
  for (const node of NODES) {
    cluster.disk(node, { writeMs: 0.05, fsyncMs: 0.2 });
    cluster.onCrash(node, 'lose');
  }
}

/** Shrinking switches nodes off. That an experiment shows nothing without them is no smaller failure. */
export const isWhole = (cluster: Cluster) =>
  [...cluster.nodes, ...cluster.clients].every((node) => cluster.isUp(node));

export function perform(
  cluster: Cluster,
  experiment: Experiment,
  on: { readonly store: Store; readonly leader: NodeName },
): Recorded {
  const trial = ++cluster.state('trials', () => ({ count: 0 })).count;
  const setup: Setup = {
    trial,
    design: on.store.design,
    leader: on.leader,
    lagMs: cluster.draw.int(200, 280),
  };
  const { operations, faults = [] } = experiment;
  for (const node of NODES) cluster.invoke(node, 'open', setup);
  const areOver = scheduleFaults(cluster, faults, setup);
  const performed = scheduleOperations(cluster, operations);
  if (!cluster.runUntil(() => performed.length === operations.length && areOver(), LONGEST_MS))
    throw new Error(
      `${on.store.name} ended ${performed.length} of ${operations.length} operations`,
    );
  for (const node of [...NODES, ...new Set(operations.map(({ client }) => client))])
    cluster.invoke(node, 'close');
  cluster.run(REST_MS);
  return { operations: performed.sort((a, b) => a.id - b.id), faults };
}

/** The list fills as time passes. */
function scheduleOperations(cluster: Cluster, operations: readonly Operation[]): Performed[] {
  const startMs = cluster.nowMs;
  const nowMs = () => Number((cluster.nowMs - startMs).toFixed(3));
  const performed: Performed[] = [];
  const all = operations.map((one, i) => ({ ...one, id: i + 1 })).sort((a, b) => a.atMs - b.atMs);
  const work = ([next, ...rest]: typeof all, pauseMs: number) => {
    if (next === undefined) return;
    cluster.after(Math.max(pauseMs, next.atMs - nowMs()), () => {
      const calledMs = nowMs();
      cluster.request(next.client, 'operation', [next.id, next.node, next.do], (reply) => {
        if (reply.ok)
          performed.push({ ...next, calledMs, endedMs: nowMs(), answer: reply.value as Answer });
        work(rest, TURN_MS);
      });
    });
  };
  for (const name of CLIENTS)
    work(
      all.filter(({ client }) => client === name),
      0,
    );
  return performed;
}

const LINKS = NODES.flatMap((from) =>
  NODES.filter((to) => to !== from).map((to) => ({ from, to })),
);
type Link = (typeof LINKS)[number];

const cuts = (fault: Fault, { from, to }: Link) =>
  fault.do === 'cut'
    ? fault.node === from && fault.to === to
    : fault.do === 'isolate' && [from, to].includes(fault.node);

/** Faults may overlap: a link or a node is back when the last that concerns it has ended. Returns whether all have. */
function scheduleFaults(cluster: Cluster, faults: readonly Fault[], setup: Setup): () => boolean {
  const active: Fault[] = [];
  let ended = 0;
  cluster.filter(({ from, to }) => {
    const delays = active.flatMap((fault) =>
      fault.do === 'slow' && fault.node === from ? fault.byMs : [],
    );
    return delays.length > 0 && cluster.nodes.includes(to)
      ? LATENCY_MS + Math.max(...delays)
      : undefined;
  });
  const cutOnlyBy = (fault: Fault) =>
    LINKS.filter((link) => cuts(fault, link) && !active.some((other) => cuts(other, link)));
  const begin = (fault: Fault) => {
    cluster.markChart(faultWords(fault));
    for (const { from, to } of cutOnlyBy(fault)) cluster.cut(from, to);
    if (fault.do === 'crash') cluster.crash(fault.node);
    if (fault.do === 'clock') cluster.jumpClock(fault.node, fault.byMs);
    active.push(fault);
  };
  const end = (fault: Fault) => {
    active.splice(active.indexOf(fault), 1);
    ended++;
    cluster.markChart(faultWords(fault).replace(' is ', ' is no longer '));
    for (const { from, to } of cutOnlyBy(fault)) cluster.mend(from, to);
    if (fault.do === 'clock') cluster.jumpClock(fault.node, -fault.byMs);
    if (
      fault.do !== 'crash' ||
      active.some((other) => other.do === 'crash' && other.node === fault.node)
    )
      return;
    cluster.restart(fault.node);
    cluster.invoke(fault.node, 'open', setup);
  };
  for (const fault of faults) {
    cluster.after(fault.atMs, () => begin(fault));
    cluster.after(fault.atMs + fault.forMs, () => end(fault));
  }
  return () => ended === faults.length;
}
