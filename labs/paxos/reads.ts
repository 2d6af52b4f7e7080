/** Reads of replicas, judged when they are answered. */
import type { Cluster, NodeId } from 'faultlab';
import { lastCalls } from '../kit/calls.ts';
import { s } from '../kit/words.ts';
import { ledgerOf } from './ledger.ts';
import { call, describe, WITHIN_MS } from './workload.ts';

interface Read {
  readonly node: NodeId;
  answer?: unknown;
}

export function read(cluster: Cluster, node: NodeId): Read {
  const ledger = ledgerOf(cluster);
  const [ahead, before] = [...ledger.reached].reduce((a, b) => (b[1] > a[1] ? b : a), [node, 0]);
  const calledMs = cluster.nowMs;
  const asked: Read = { node };
  call(cluster, node, ['read'], (answer) => {
    asked.answer = answer;
    if (answer === null) return;
    const said = `${node} was asked at ${s(calledMs)} and answered ${JSON.stringify(answer)} at ${s(cluster.nowMs)}`;
    const own = ledger.logOf(node).length;
    cluster.expect(Number.isInteger(answer) && (answer as number) <= own, {
      kind: 'safety',
      ruleId: 'read-ahead',
      rule: 'A read gives a number of slots that its replica has applied (contract, ReplicaLike.read)',
      evidence: `${said}; it has applied ${own}`,
      lookAt: 'can a slot that is only proposed still get another value?',
    });
    if ((answer as number) >= before) return;
    cluster.fail({
      kind: 'safety',
      ruleId: 'stale-read',
      rule: 'A read covers all that any replica had applied before it (contract, ReplicaLike.read)',
      evidence: `${said}; before the call, ${ahead} had applied ${before} slots`,
      picture: lastCalls(cluster, {
        title: `of ${node} in phase 1 or 2 since the read`,
        pick: ({ from, method, atMs }) =>
          from === node && ['prepare', 'accept'].includes(method) && atMs >= calledMs,
        rowsMax: 3,
      }),
    });
  });
  return asked;
}

export function expectAnswer(cluster: Cluster, asked: Read, wanted: 'a number' | 'anything'): void {
  cluster.runUntil(() => 'answer' in asked, WITHIN_MS);
  cluster.expect('answer' in asked && (wanted === 'anything' || asked.answer !== null), {
    ruleId: 'read-unanswered',
    rule: 'A read is answered within 5 s, by a leader with a number (handout, The contract)',
    evidence: `${asked.node} ${'answer' in asked ? 'answered null' : 'did not answer'}; ${describe(cluster)}`,
    lookAt: 'what does a read wait for, and who ends the wait when the leader is deposed?',
  });
}
