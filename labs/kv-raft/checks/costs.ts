/** The checks of the contract's limits on time and messages, which several parts share. */

import {
  type Cluster,
  limitRate,
  limitWait,
  type Monitor,
  type NodeId,
  sortNodes,
  type WireMessage,
} from 'faultlab';
import type { Entry } from '../contract.ts';
import { clauses } from './clauses.ts';
import {
  ANSWER_WITHIN_MS,
  DISK_BYTES_MAX,
  ENTRIES_WITHOUT_SNAPSHOT_MAX,
  EXTRA_ENTRIES_MAX,
  FLOOD_WINDOW_MS,
  MEDIAN_LATENCY_MS,
  REQUESTS_PER_SECOND_MAX,
} from './limits.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

const LATENCY_SAMPLE_COUNT = 31;

/**
 * Calls `operate` repeatedly and checks the median latency of the operations it completes. The time
 * that a get spends in `readIndex` is excluded, as it depends on Raft. A server reports that time
 * itself, so it excuses no write.
 */
export function expectMedianLatency(
  cluster: Cluster<KvRaftContract>,
  kind: string,
  operate: () => void,
) {
  const workload = kvWorkload(cluster);
  const readIndexMs = () =>
    cluster.nodes.reduce((sum, node) => sum + (cluster.invoke(node, 'readIndexMs') ?? 0), 0);
  const latenciesMs: number[] = [];
  while (latenciesMs.length < LATENCY_SAMPLE_COUNT) {
    const [countBefore, readIndexMsBefore] = [workload.latenciesMs.length, readIndexMs()];
    operate();
    const waitMs = kind === 'get' ? readIndexMs() - readIndexMsBefore : 0;
    latenciesMs.push(...workload.latenciesMs.slice(countBefore).map((ms) => ms - waitMs));
  }
  const medianMs = latenciesMs.sort((a, b) => a - b)[latenciesMs.length >> 1] ?? 0;
  cluster.check(
    medianMs <= MEDIAN_LATENCY_MS,
    clauses.slow,
    `of ${latenciesMs.length} calls of ${kind} the median took ${medianMs.toFixed(1)} ms`,
    { hint: `what does each ${kind} wait for besides Raft, in the server or in the client?` },
  );
}

/** Checks the number of requests for the operations that `operate` begins. */
export function expectOneRequestPerOperation(
  cluster: Cluster<KvRaftContract>,
  operate: () => void,
): void {
  const workload = kvWorkload(cluster);
  const [requestsBefore, completedBefore] = [
    cluster.count('requests', 'request'),
    workload.completedCount,
  ];
  operate();
  workload.settle();
  const operations = workload.completedCount - completedBefore;
  const requestsPerOperation = (cluster.count('requests', 'request') - requestsBefore) / operations;
  cluster.check(
    requestsPerOperation <= 1.2,
    clauses.leaderForgotten,
    `${operations} operations took ${requestsPerOperation.toFixed(2)} requests each`,
  );
}

/** Checks that each of `nodes` has a snapshot not long before what it has applied, up to `maxIndex`. */
export function expectRecentSnapshots(
  cluster: Cluster<KvRaftContract>,
  nodes = cluster.nodes,
  maxIndex = Infinity,
): void {
  for (const node of nodes) {
    const { applied = 0, snapshotIndex = 0 } = cluster.inspect(node) ?? {};
    if (Math.min(applied, maxIndex) - snapshotIndex <= ENTRIES_WITHOUT_SNAPSHOT_MAX) continue;
    cluster.violate(
      clauses.snapshotLate,
      `${node} has applied index ${applied}, and ${snapshotIndex === 0 ? 'has taken no snapshot' : `its last snapshot is of index ${snapshotIndex}`}`,
      { about: { indices: [applied] } },
    );
  }
}

const SNAPSHOT_CHECK_EVERY = 25;
/** A server may put its snapshot off until a burst of entries is over. */
const SNAPSHOT_DELAY_MS = 200;

/** The monitor of the clause `snapshot-late`. */
export const recentSnapshots: Monitor<KvRaftContract> = (cluster) =>
  cluster.onEmit((node, name, { index }) => {
    if (name !== 'applied' || index % SNAPSHOT_CHECK_EVERY !== 0) return;
    cluster.after(SNAPSHOT_DELAY_MS, () => {
      if (!cluster.isPaused(node)) expectRecentSnapshots(cluster, [node], index);
    });
  });

/** Python's JSON has a space after each colon. */
const GET_IN_JSON = /"kind": ?"get"/;

/** The monitor of the clause `reads-write`. D1 counts entries, for commands that are not JSON. */
export const noGetsInLog: Monitor<KvRaftContract> = (cluster, violate) => {
  const getsByTerm = new Map<number, Set<string>>();
  cluster.onSend(({ kind, method, from, args }: WireMessage) => {
    if (kind !== 'request' || method !== 'appendEntries') return;
    for (const { term, command } of (args as { entries: readonly Entry[] }).entries) {
      if (command === null || !GET_IN_JSON.test(command)) continue;
      const gets = (getsByTerm.get(term) ?? new Set<string>()).add(command);
      getsByTerm.set(term, gets);
      if (gets.size <= EXTRA_ENTRIES_MAX) continue;
      violate(`the log of ${from} has ${gets.size} gets of term ${term}, such as ${command}`, {
        about: { nodes: [from] },
      });
    }
  });
};

/** A server may need this long to take a snapshot, and to replace its files. */
const COMPACTION_MS = 300;

/** The monitor of the clause `disk-grows`. */
export const smallDisks = limitWait({
  waitingFor: (cluster: Cluster<KvRaftContract>) =>
    cluster.nodes.find((node) => cluster.diskBytes(node) > DISK_BYTES_MAX),
  withinMs: COMPACTION_MS,
  afterCalmMs: 0,
  describe: (cluster, node) =>
    `the files of ${node} hold ${cluster.diskBytes(node)} bytes, and had more than ${DISK_BYTES_MAX}`,
  details: (_, node) => ({ about: { nodes: [node] } }),
});

/** Asking all servers for their role after every event would cost more than the run. */
const LEADER_POLL_MS = 20;

/** The monitor of the clause `flood`. */
export const requestsWithoutLeader: Monitor<KvRaftContract> = (cluster, violate) => {
  let [hasLeader, polledAtMs] = [false, 0];
  cluster.afterEachEvent(() => {
    if (cluster.nowMs < polledAtMs + LEADER_POLL_MS) return;
    [hasLeader, polledAtMs] = [kvWorkload(cluster).leader() !== undefined, cluster.nowMs];
  });
  limitRate<KvRaftContract>({
    what: 'requests while no server led',
    count: ({ kind, from }) => !hasLeader && kind === 'request' && cluster.clients.includes(from),
    max: (REQUESTS_PER_SECOND_MAX * FLOOD_WINDOW_MS) / 1000,
    perMs: FLOOD_WINDOW_MS,
  })(cluster, violate);
};

/**
 * Runs an outage. Any majority could come back at any moment, so a waiting client must contact some
 * server of every majority at least once per `ANSWER_WITHIN_MS`.
 */
export function expectRetries(cluster: Cluster<KvRaftContract>, outageMs: number): void {
  const startMs = cluster.nowMs;
  const lastRequestMs = new Map<string, number>();
  const serversNotContactedBy = (client: NodeId) =>
    cluster.nodes.filter(
      (server) =>
        cluster.nowMs - (lastRequestMs.get(`${client} ${server}`) ?? startMs) > ANSWER_WITHIN_MS,
    );
  const isTooSlow = (client: NodeId) =>
    2 * serversNotContactedBy(client).length > cluster.nodes.length &&
    kvWorkload(cluster).isBusy(client);
  cluster.onSend(({ kind, from, to }) => {
    if (kind === 'request') lastRequestMs.set(`${from} ${to}`, cluster.nowMs);
  });
  while (cluster.nowMs < startMs + outageMs && !cluster.clients.some(isTooSlow)) cluster.run(250);

  const client = cluster.clients.find(isTooSlow);
  if (client === undefined) return;
  cluster.violate(
    clauses.noAnswer,
    `${client} waits for an answer, and has sent nothing to ${sortNodes(serversNotContactedBy(client))} for over ${ANSWER_WITHIN_MS / 1000} s, in which they could have come back`,
    {
      hint: 'how long can a timeout or a pause become, by which clock, and does the client ever stop?',
    },
  );
}
