/** Part B: requests and replies get lost, or come late. What may a client promise? */

import { type Cluster, definePlan, type NodeId, randomName, type Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { actions, drawOperations } from '../checks/operations.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { dropOrDelayFirst, isPut } from '../checks/single-faults.ts';
import type { KvServerContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import type { GetResult, PutResult } from '../contract.ts';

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
  workload.awaitPendingCalls();
  return answer;
}

export const networkScenarios: readonly Scenario<KvServerContract>[] = [
  {
    id: 'B1',
    title: 'with a fifth of all messages lost, every call is answered, and the answers are true',
    points: 3,
    nodes: { n: 1, c: 3 },
    seeds: RANDOM_SEEDS,
    hint: 'what does a client know when no reply comes?',
    ...definePlan(actions, (rng, ids) => [
      { atMs: 0, do: 'network', profile: { dropChance: 0.2 } },
      ...drawOperations([rng, ids], { keys: 2, durationMs: 3000, maxInFlight: 2 }),
    ]),
    run(cluster) {
      const workload = kvWorkload(cluster);
      cluster.network({ dropChance: 0 });
      workload.awaitPendingCalls();
      workload.expectPutsSucceed();
      workload.expectLinearizable();
      cluster.sometimes('messages were lost', cluster.faultCount('dropped') > 0);
    },
  },
  {
    id: 'B2',
    title: 'a put whose reply was lost is not reported as failed',
    points: 4,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'the first request was lost, or the first reply: what differs for the client?',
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
      workload.awaitPendingCalls();
      workload.expectPutsSucceed();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B3',
    title: 'the reply to a first attempt, and a success, are reported as definite',
    points: 3,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'after which replies is there still any doubt?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const expectAnswer = (answer: PutResult | undefined, expected: string, situation: string) => {
        const actual = answer?.ok ? 'ok' : answer?.error;
        cluster.expect(actual === expected, {
          kind: 'safety',
          ruleId: 'needless-maybe',
          rule: 'maybe is allowed only when the answer cannot be known (contract, Kv.put)',
          evidence: `${situation}, and put resolved to ${JSON.stringify(answer)}, not to ${expected}`,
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
    points: 3,
    nodes: { n: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'when a put is answered, which of its attempts may still be under way, and what will they find?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = kvWorkload(cluster);
      const [keyA, keyB] = [randomName(cluster, 'a'), randomName(cluster, 'b')];
      // The first put of c1 takes 900 ms to arrive. Meanwhile c1 retries, and c2 keeps writing.
      dropOrDelayFirst(cluster, (message) => isPut(message, 'request'), 900);
      workload.put(c1, keyA, 0);
      cluster.run(400);
      for (let version = 1; version <= 3; version++) {
        workload.put(c2, keyA, version);
        cluster.run(100);
      }
      cluster.run(600);
      workload.awaitPendingCalls();
      workload.get(c2, keyA);
      workload.awaitPendingCalls();
      // Repeat this with a key that does not exist yet when c1 retries its put.
      dropOrDelayFirst(cluster, (message) => isPut(message, 'request'), 900);
      workload.put(c1, keyB, 1);
      cluster.run(400);
      workload.put(c2, keyB, 0);
      cluster.run(600);
      workload.awaitPendingCalls();
      workload.get(c2, keyB);
      workload.awaitPendingCalls();
      // A get with a slow reply is still pending while c2 writes and c1 starts another get.
      const keyD = randomName(cluster, 'd');
      workload.put(c1, keyD, 0);
      workload.awaitPendingCalls();
      dropOrDelayFirst(
        cluster,
        (message) => message.kind === 'reply' && message.method === 'get',
        100,
      );
      workload.get(c1, keyD);
      cluster.run(20);
      workload.put(c2, keyD, 1);
      cluster.run(40);
      const requestedAtMs = cluster.nowMs;
      let secondGet: GetResult | undefined;
      workload.get(c1, keyD, (result) => {
        secondGet = result;
      });
      workload.awaitPendingCalls();
      cluster.expect(!secondGet?.ok || secondGet.version !== 1, {
        kind: 'safety',
        ruleId: 'wrong-answer',
        rule: 'A call sees what was done before it, by whichever client (contract, Kv)',
        evidence: `${c2} had put ${keyD}, which made its version 2; ${c1} got it at ${formatSeconds(requestedAtMs)}, and was told version 1`,
        hint: 'two gets are under way: when was each asked, and which reply may answer it?',
      });
      // From here on, any message may be delayed beyond the clients' timeouts.
      cluster.network({ tailChance: 0.3, tailMs: 900 });
      for (let ms = 0; ms < 2500; ms += 5) {
        workload.startOperation(
          cluster.rng.pick(cluster.clients),
          cluster.rng.pick(['get', 'put']),
          keyA,
        );
        cluster.run(5);
      }
      cluster.network({ tailChance: 0 });
      workload.awaitPendingCalls();
      workload.expectPutsSucceed();
      workload.expectLinearizable();
    },
  },
];
