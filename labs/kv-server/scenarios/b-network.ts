/** Part B: requests and replies get lost, or come late. What may a client promise? */

import {
  type Actions,
  type Cluster,
  clientsOf,
  type NodeId,
  planned,
  randomName,
  type Scenario,
  type WireMessage,
} from 'faultlab';
import { timedFault } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import type { KvServerContract } from '../checks/types.ts';
import { actions, drawOperations, kvWorkload } from '../checks/workload.ts';
import { type GetResult, type PutResult, SERVER } from '../contract.ts';

/** A call ends within this time on a network that takes half a second each way. */
const SLOW_ANSWER_WITHIN_MS = 10_000;

const isPut = (message: WireMessage, kind: WireMessage['kind']) =>
  message.kind === kind && message.method === 'put';

/** Drops the first message that `matches`, or delays it by `action` ms. Others are unaffected. */
function dropOrDelayFirst(
  cluster: Cluster<KvServerContract>,
  matches: (message: WireMessage) => boolean,
  action: 'drop' | number,
): void {
  let isFirst = true;
  cluster.filter((message) => {
    if (!isFirst || !matches(message)) return undefined;
    isFirst = false;
    const what =
      message.kind === 'reply'
        ? `the reply to the ${message.method} of ${message.to}`
        : `the ${message.method} of ${message.from}`;
    cluster.note(`${what} ${action === 'drop' ? 'is lost' : `takes ${action} ms`}`);
    return action;
  });
}

/** Puts once and waits for the answer. */
function putOnce(
  cluster: Cluster<KvServerContract>,
  client: NodeId,
  version: number,
): PutResult | undefined {
  const workload = kvWorkload(cluster);
  let answer: PutResult | undefined;
  workload.put(client, randomName(cluster, 'a'), version, (result) => {
    answer = result;
  });
  workload.settle();
  return answer;
}

interface NodeArgs {
  readonly node: NodeId;
}

const faults = {
  ...actions,
  stall: timedFault(
    (cluster, { node }: NodeArgs) => cluster.pause(node),
    (cluster, { node }) => cluster.resume(node),
  ),
  cutOff: timedFault(
    (cluster, { node }: NodeArgs) => cluster.isolate(node),
    (cluster) => cluster.heal(),
  ),
} satisfies Actions;

export const network: readonly Scenario<KvServerContract>[] = [
  {
    id: 'B1',
    title: 'with a fifth of all messages lost, every call is answered, and the answers are true',
    points: 3,
    nodes: { n: 1, c: 3 },
    seeds: RANDOM,
    lookAt: 'what does a client know when no reply comes?',
    ...planned(actions, (draw, ids) => [
      { atMs: 0, do: 'network', profile: { dropChance: 0.2 } },
      ...drawOperations([draw, ids], { keys: 2, durationMs: 3000, atOnce: 2 }),
    ]),
    run(cluster) {
      const workload = kvWorkload(cluster);
      cluster.network({ dropChance: 0 });
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
      cluster.sometimes('messages were lost', cluster.faultCount('dropped') > 0);
    },
  },
  {
    id: 'B2',
    title: 'a put whose reply was lost is not reported as failed',
    points: 4,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED,
    lookAt: 'the first request was lost, or the first reply: what differs for the client?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = kvWorkload(cluster);
      dropOrDelayFirst(cluster, (message) => isPut(message, 'reply'), 'drop');
      const answer = putOnce(cluster, c1, 0);
      cluster.expect(answer?.ok === true || answer?.error === 'maybe', {
        kind: 'safety',
        ruleId: 'wrongly-definite',
        rule: 'An answer is definite only when the outcome is known (contract, Kv.put)',
        evidence: `the put took effect, its reply was lost, and put resolved to ${JSON.stringify(answer)}`,
      });
      workload.get(c2, randomName(cluster, 'a'));
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B3',
    title: 'the reply to a first attempt, and a success, are reported as definite',
    points: 4,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED,
    lookAt: 'after which replies is there still any doubt?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const expectAnswer = (answer: PutResult | undefined, expected: string, why: string) => {
        const actual = answer?.ok ? 'ok' : answer?.error;
        cluster.expect(actual === expected, {
          kind: 'safety',
          ruleId: 'needless-maybe',
          rule: 'maybe is allowed only when the answer cannot be known (contract, Kv.put)',
          evidence: `${why}, and put resolved to ${JSON.stringify(answer)}, not to ${expected}`,
        });
      };
      expectAnswer(putOnce(cluster, c1, 0), 'ok', 'nothing was lost');
      expectAnswer(
        putOnce(cluster, c2, 0),
        'version',
        'the first request was answered with "version"',
      );
      dropOrDelayFirst(cluster, (message) => isPut(message, 'request'), 'drop');
      expectAnswer(
        putOnce(cluster, c1, 1),
        'ok',
        'the first request was lost, the second succeeded',
      );
      expectAnswer(
        putOnce(cluster, c2, 1),
        'version',
        'the first request was answered with "version"',
      );
      kvWorkload(cluster).expectLinearizable();
    },
  },
  {
    id: 'B4',
    title: 'a request that arrives late makes no earlier answer wrong',
    points: 4,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED,
    lookAt:
      'when a put is answered, which of its attempts may still be under way, and what will they find?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = kvWorkload(cluster);
      const [a, b] = [randomName(cluster, 'a'), randomName(cluster, 'b')];
      // The first put of c1 takes 900 ms to arrive. Meanwhile c1 retries, and c2 keeps writing.
      dropOrDelayFirst(cluster, (message) => isPut(message, 'request'), 900);
      workload.put(c1, a, 0);
      cluster.run(400);
      for (let version = 1; version <= 3; version++) {
        workload.put(c2, a, version);
        cluster.run(100);
      }
      cluster.run(600);
      workload.settle();
      workload.get(c2, a);
      workload.settle();
      // Repeat this with a key that does not exist yet when c1 retries its put.
      dropOrDelayFirst(cluster, (message) => isPut(message, 'request'), 900);
      workload.put(c1, b, 1);
      cluster.run(400);
      workload.put(c2, b, 0);
      cluster.run(600);
      workload.settle();
      workload.get(c2, b);
      workload.settle();
      // A get with a slow reply is still pending while c2 writes and c1 starts another get.
      const d = randomName(cluster, 'd');
      workload.put(c1, d, 0);
      workload.settle();
      dropOrDelayFirst(
        cluster,
        (message) => message.kind === 'reply' && message.method === 'get',
        100,
      );
      workload.get(c1, d);
      cluster.run(20);
      workload.put(c2, d, 1);
      cluster.run(40);
      const requestedAtMs = cluster.nowMs;
      let secondGet: GetResult | undefined;
      workload.get(c1, d, (result) => {
        secondGet = result;
      });
      workload.settle();
      cluster.expect(!secondGet?.ok || secondGet.version !== 1, {
        kind: 'safety',
        ruleId: 'wrong-answer',
        rule: 'A call sees what was done before it, by whichever client (contract, Kv)',
        evidence: `${c2} had put ${d}, which made its version 2; ${c1} got it at ${formatSeconds(requestedAtMs)}, and was told version 1`,
        lookAt: 'two gets are under way: when was each asked, and which reply may answer it?',
      });
      // From here on, any message may be delayed beyond the clients' timeouts.
      cluster.network({ tailChance: 0.3, tailMs: 900 });
      for (let ms = 0; ms < 2500; ms += 5) {
        workload.startOperation(
          cluster.draw.pick(cluster.clients),
          cluster.draw.pick(['get', 'put']),
          a,
        );
        cluster.run(5);
      }
      cluster.network({ tailChance: 0 });
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B5',
    title: 'a server that is away for five seconds is not flooded, and is found again',
    points: 2,
    nodes: { n: 1, c: 4 },
    seeds: SCRIPTED,
    lookAt: 'what does a client tell its caller when the server comes back?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = kvWorkload(cluster);
      const key = randomName(cluster, 'a');
      workload.put(c1, key, 0);
      workload.settle();
      cluster.isolate(SERVER);
      const before = cluster.count('requests');
      for (const client of cluster.clients) workload.get(client, key);
      cluster.run(5000);
      const requestsPerCall = (cluster.count('requests') - before) / cluster.clients.length;
      cluster.expect(requestsPerCall <= 50, {
        kind: 'contract',
        ruleId: 'flood',
        rule: 'A call sends at most 50 requests while the server is away for 5 s (handout, The contract)',
        evidence: `${requestsPerCall} requests for each of ${cluster.clients.length} calls`,
        lookAt:
          'how long does a client wait before it tries again, and before the time after that?',
      });
      cluster.heal();
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B6',
    title: 'through loss, delays and pauses the answers are true',
    points: 3,
    nodes: { n: 1, c: 5 },
    seeds: RANDOM,
    lookAt: 'which reply belongs to which attempt, and what had the others done by then?',
    ...planned(faults, (draw, ids) => [
      {
        atMs: 0,
        do: 'network',
        profile: {
          dropChance: draw.pick([0.05, 0.2, 0.4]),
          tailChance: draw.pick([0.05, 0.3]),
          tailMs: draw.pick([300, 1500]),
        },
      },
      ...Array.from({ length: 6 }, (_, i) => ({
        atMs: 10 + i,
        do: draw.pick(['stall', 'cutOff'] as const),
        inMs: draw.int(100, 3500),
        forMs: draw.int(50, 700),
        node: draw.pick([SERVER, draw.pick(clientsOf(ids))]),
      })),
      ...drawOperations([draw, ids], { keys: 2, durationMs: 4000, atOnce: 2 }),
    ]),
    run(cluster) {
      const workload = kvWorkload(cluster);
      cluster.heal();
      for (const node of [...cluster.nodes, ...cluster.clients]) cluster.resume(node);
      cluster.network({ dropChance: 0, tailChance: 0 });
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B7',
    title: 'a network that takes half a second each way is slow, not broken',
    points: 3,
    nodes: { n: 1, c: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does the client know after a timeout that it did not know before?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const key = randomName(cluster, 'a');
      workload.put(cluster.ids.c1, key, 0);
      workload.settle();
      cluster.network({ minMs: 500, typicalMs: 550, tailChance: 0 });
      for (const client of cluster.clients) {
        workload.put(client, client, 0);
        workload.get(client, key);
      }
      workload.settle(
        SLOW_ANSWER_WITHIN_MS,
        'when does a reply come here, and which attempt still waits for one?',
      );
      cluster.network({ minMs: 1, typicalMs: 3 });
      cluster.run(1000);
      workload.expectPuts();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B8',
    title: 'when two clients write the same value, neither claims the put of the other',
    points: 2,
    nodes: { n: 1, c: 3 },
    seeds: SCRIPTED,
    lookAt: 'a client finds its own value under the key: who else could have written that?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const workload = kvWorkload(cluster);
      const key = randomName(cluster, 'a');
      for (let version = 0; version < 3; version++) {
        const value = workload.newValue();
        const winners: string[] = [];
        const put = (client: NodeId) => {
          workload.put(
            client,
            key,
            version,
            (result) => void (result.ok && winners.push(client)),
            value,
          );
        };
        dropOrDelayFirst(
          cluster,
          (message) => isPut(message, 'request') && message.from === c1,
          'drop',
        );
        put(c1);
        cluster.run(20);
        put(c2);
        workload.settle();
        cluster.expect(winners.length === 1, {
          kind: 'safety',
          ruleId: 'one-winner',
          rule: 'Exactly one of the puts that name the same version happens (contract, PutArgs)',
          evidence: `${c1} and ${c2} put ${key}=${value} at version ${version}; the first request of ${c1} was lost, and ${winners.join(' and ') || 'nobody'} ${winners.length > 1 ? 'were' : 'was'} told ok`,
        });
        workload.get(c3, key);
        workload.settle();
      }
      workload.expectLinearizable();
    },
  },
];
