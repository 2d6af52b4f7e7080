/** Other correct solutions. Each differs in all three parts, as a grading takes minutes. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

export const READ = 'const from = await ledger.get(key);';
export const BOOK =
  'await ledger.transact({ onlyIf: { [key]: from }, book, set: { [key]: next } });';
export const COMMIT = 'await leader.commit(membership(), topicPartition, next);';

/** The offset is kept in Kafka, whose only broker is also the coordinator. */
export const withKafkaOffsets = (steps: string): Variant['edit'] => [
  {
    file: 'consumer.ts',
    find: READ,
    replace: 'const from = (await leader.committed(GROUP, topicPartition)) ?? 0;',
  },
  { file: 'consumer.ts', find: BOOK, replace: steps },
];

const variants: readonly Variant[] = [
  {
    name: 'marks-each-order',
    what: 'Each order has a producer id of its own, and a mark in the ledger; offsets are in Kafka. The shorter copy is stopped for the election.',
    edit: [
      { file: 'producer.ts', find: 'sequence++;', replace: 'id = undefined;' },
      replaceFunction(
        'runbook.ts',
        `async function elect(cluster, best) {
  const rivals = [];
  for (const node of cluster.nodes) if (node !== best && (await node.isRunning())) rivals.push(node);
  for (const node of rivals) await node.stop();
  await retrying(() => best.electUnclean(ORDERS).catch(ignoring('ELECTION_NOT_NEEDED')));
  for (const node of rivals) await node.start();
}`,
      ),
      ...withKafkaOffsets(`for (const order of book)
      await ledger.transact({ onlyIf: { [order]: 0 }, book: [order], set: { [order]: 1 } });
    ${COMMIT}`),
    ],
  },
  {
    name: 'fences-with-tokens',
    what: 'The producer knocks at every broker. The runbook always asks for an election. A member takes a token before it reads, and works on all partitions at once.',
    edit: [
      {
        file: 'producer.ts',
        find: 'await leaderOf(cluster, ORDERS)',
        replace: 'anyBroker(cluster)',
      },
      { file: 'runbook.ts', find: 'if (empty.length > 0) await', replace: 'await' },
      {
        file: 'consumer.ts',
        find: READ,
        replace: `const fence = 'token ' + partition;
    const token = (await ledger.get(fence)) + 1;
    if (!(await ledger.transact({ onlyIf: { [fence]: token - 1 }, set: { [fence]: token } }))) return;
    ${READ}`,
      },
      {
        file: 'consumer.ts',
        find: 'onlyIf: { [key]: from }',
        replace: 'onlyIf: { [fence]: token }',
      },
      {
        file: 'consumer.ts',
        find: 'for (const partition of assignment.partitions) await bookNextRecords(partition);',
        replace: 'await Promise.all(assignment.partitions.map(bookNextRecords));',
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: it remembers leaders, sets the minimum after the topic is made, and books beside its heartbeats.',
    edit: useIndependentSolution('shop.ts'),
  },
  {
    name: 'backs-off',
    what: 'After a failed attempt the producer pauses for 1 s, doubling up to 10 s.',
    edit: [
      {
        file: 'producer.ts',
        find: 'import type { KafkaCluster }',
        replace: 'import { type KafkaCluster, sleep }',
      },
      {
        file: 'producer.ts',
        find: 'await retrying(async () => {\n    const leader = await leaderOf(cluster, ORDERS);',
        replace:
          'let attempts = 0;\n  await retrying(async () => {\n    if (attempts > 0) await sleep(Math.min(500 * 2 ** attempts, 10_000));\n    attempts++;\n    const leader = await retrying(() => leaderOf(cluster, ORDERS));',
      },
    ],
  },
];

export default variants;
