/** Part A: a server, and a client on a network that behaves. */
import { type Draw, type NodeId, planned, randomName, type Scenario } from 'faultlab';
import { lastCallsOf } from '../../kit/calls.ts';
import type { GetResult, PutResult, Version } from '../contract.ts';
import { actions, asks, describe, type Input, kv } from '../workload.ts';

const DIRECTED = { test: 3, grade: 10 };
const RANDOM = { test: 10, grade: 50 };

export const server: readonly Scenario[] = [
  {
    id: 'A1',
    title: 'a get returns what was put, and versions count the puts',
    points: 5,
    nodes: { n: 1, c: 2 },
    seeds: DIRECTED,
    lookAt:
      'which version does a key have before it is ever written, and after its first put? (contract)',
    run(cluster) {
      const workload = kv(cluster);
      const { clients, draw } = cluster;
      const [a, b, odd] = [randomName(cluster, 'a'), randomName(cluster, 'b'), anyText(draw, 40)];
      const [x, y, long] = [workload.newValue(), workload.newValue(), anyText(draw, 100)];
      // What every object has anyway.
      const own = draw.pick(['constructor', 'toString', 'hasOwnProperty', '__proto__']);
      const none = { ok: false, error: 'no-key' } as const;
      const other = { ok: false, error: 'version' } as const;
      const get = (key: string): Input => ({ kind: 'get', key });
      const put = (key: string, value: string, version: Version): Input => {
        return { kind: 'put', key, value, version };
      };
      const steps: [Input, GetResult | PutResult][] = [
        [get(a), none],
        [put(a, x, 3), none],
        [put(a, x, 0), { ok: true, version: 1 }],
        [put(a, y, 0), other],
        [get(a), { ok: true, value: x, version: 1 }],
        [put(a, y, 1), { ok: true, version: 2 }],
        [put(a, x, 3), other],
        [get(a), { ok: true, value: y, version: 2 }],
        [put(b, '', 0), { ok: true, version: 1 }],
        [get(b), { ok: true, value: '', version: 1 }],
        [put(odd, long, 0), { ok: true, version: 1 }],
        [get(odd), { ok: true, value: long, version: 1 }],
        [get(own), none],
        [put(own, x, 0), { ok: true, version: 1 }],
        [get(own), { ok: true, value: x, version: 1 }],
      ];
      for (const [i, [input, expected]] of steps.entries()) {
        // They take turns, so what one puts the other gets.
        const client = clients[i % clients.length] as NodeId;
        let answer: GetResult | PutResult | undefined;
        workload.call(client, input, (result) => {
          answer = result;
        });
        workload.settle();
        if (!isSame(answer, expected))
          cluster.fail({
            kind: 'safety',
            ruleId: 'wrong-answer',
            rule: 'A call sees what was done before it, by whichever client (contract, Kv)',
            evidence: `${client}: ${describe(input)} was answered with ${JSON.stringify(answer)}, not ${JSON.stringify(expected)}`,
            picture: lastCallsOf(cluster, ...clients),
          });
      }
    },
  },
  {
    id: 'A2',
    title: 'exactly one of several puts at the same version happens',
    points: 5,
    nodes: { n: 1, c: 5 },
    seeds: DIRECTED,
    lookAt: 'what does the server compare, and what happens between comparing and writing?',
    run(cluster) {
      const workload = kv(cluster);
      const key = randomName(cluster, 'k');
      for (let version = 0; version < 10; version++) {
        const winners: string[] = [];
        for (const client of cluster.clients) {
          workload.put(client, key, version, (result) => {
            if (result.ok) winners.push(client);
          });
        }
        workload.settle();
        if (winners.length !== 1)
          cluster.fail({
            kind: 'safety',
            ruleId: 'one-winner',
            rule: 'Exactly one of the puts that name the same version happens (contract, PutArgs)',
            evidence: `${winners.join(', ') || 'nobody'} replaced version ${version} of ${key}; all five tried`,
            picture: lastCallsOf(cluster, ...cluster.clients),
          });
      }
      workload.expectLinearizable();
    },
  },
  {
    id: 'A3',
    title: 'ten clients see one history, with one request for each call',
    points: 5,
    nodes: { n: 1, c: 10 },
    seeds: RANDOM,
    lookAt: 'when does a call of the client take effect at the server?',
    ...planned(actions, (draw, cast) => asks([draw, cast], { keys: 3, durationMs: 1500 })),
    run(cluster) {
      const workload = kv(cluster);
      workload.settle();
      workload.expectPuts();
      workload.expectLinearizable();
      const requests = cluster.count('requests', 'get') + cluster.count('requests', 'put');
      cluster.expect(requests === workload.answered, {
        kind: 'contract',
        ruleId: 'needless-requests',
        rule: 'On a calm network a call costs one request (handout, The contract)',
        evidence: `${workload.answered} calls cost ${requests} requests`,
      });
      workload.expectNoMaybe();
    },
  },
];

function isSame(answer: GetResult | PutResult | undefined, expected: GetResult | PutResult) {
  const all = { ...answer } as Record<string, unknown>;
  return Object.entries(expected).every(([name, value]) => all[name] === value);
}

/** Any text is a key, and a value. */
function anyText(draw: Draw, lengthMax: number): string {
  const letters = [...'abcxyzABCXYZ0189 ./:-_=äé漢🙂'];
  return Array.from({ length: draw.int(1, lengthMax) }, () => draw.pick(letters)).join('');
}
