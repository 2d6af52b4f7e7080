import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import { BOOK, COMMIT, READ, withKafkaOffsets } from './variants.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('shop.ts');

const producer = mutantsIn('producer.ts');
const runbook = mutantsIn('runbook.ts');
const consumer = mutantsIn('consumer.ts');
const independentRoutes = mutantsIn('alternatives/independent/routes.ts');
const independentProducer = mutantsIn('alternatives/independent/producer.ts');
const independentConsumer = mutantsIn('alternatives/independent/consumer.ts');

const SEND = "await leader.produce(ORDERS, order, { acks: 'all', producer: { id, sequence } })";
const MIN_ISR_SETTING = "'min.insync.replicas': '2'";

export default defineMutants([
  producer('acks-one', {
    bug: 'The leader alone acknowledges: acks is 1.',
    killedBy: 'A1',
    common: true,
    find: "acks: 'all'",
    replace: 'acks: 1',
  }),
  producer('all-is-one', {
    bug: 'acks is all, and min.insync.replicas stays at 1.',
    killedBy: 'A1',
    common: true,
    find: MIN_ISR_SETTING,
    replace: '',
  }),
  producer('one-replica', {
    bug: 'min.insync.replicas is 2 on a topic with one replica, which Kafka accepts.',
    killedBy: 'A1',
    find: 'replicationFactor: 3',
    replace: 'replicationFactor: 1',
  }),
  producer('needs-all-three', {
    bug: 'min.insync.replicas is 3, so one lost broker stops the shop.',
    killedBy: 'A1',
    find: MIN_ISR_SETTING,
    replace: "'min.insync.replicas': '3'",
  }),
  producer('appended-is-enough', {
    bug: 'An error that comes after the append is taken for a success.',
    killedBy: 'A1',
    find: SEND,
    replace: `${SEND}.catch(ignoring('REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'))`,
  }),
  producer('new-id-for-a-new-leader', {
    bug: 'The producer starts over with each leader, which may already have the record.',
    killedBy: 'A1',
    find: 'await retrying(async () => {\n    const leader = await leaderOf(cluster, ORDERS);',
    replace: `let previous: string | undefined;
  await retrying(async () => {
    const leader = await leaderOf(cluster, ORDERS);
    if (previous !== undefined && previous !== leader.name) [id, sequence] = [undefined, 0];
    previous = leader.name;`,
  }),
  producer('new-id-for-a-retry', {
    bug: 'Each attempt has a new producer id.',
    killedBy: 'A2',
    common: true,
    find: 'id ??= await',
    replace: 'sequence = 0;\n    id = await',
  }),
  producer('an-answer-is-a-refusal', {
    bug: 'After an error that the broker has sent, the producer begins anew with another id.',
    killedBy: 'A2',
    find: SEND,
    replace: `${SEND}.catch((error) => {
      if (error.code !== 'NO_ANSWER') [id, sequence] = [undefined, 0];
      throw error;
    })`,
  }),
  producer('looks-before-it-retries', {
    bug: 'In place of idempotence, the producer reads the log before it sends again.',
    killedBy: 'A2',
    common: true,
    find: SEND,
    replace: `if ((await leader.fetch(ORDERS, 0)).some(({ value }) => value === order)) return;
    await leader.produce(ORDERS, order, { acks: 'all' })`,
  }),
  producer('same-sequence', {
    bug: 'Every order has the number 0, so the leader takes it for a repetition.',
    killedBy: 'A2',
    find: 'sequence++;',
    replace: '',
  }),
  producer('always-asks-n1', {
    bug: 'The leader is always looked up on n1.',
    killedBy: 'A1',
    find: 'await leaderOf(cluster, ORDERS)',
    replace: "await leaderOf({ nodes: [cluster.node('n1')], node: cluster.node }, ORDERS)",
  }),
  producer('unreachable-starts-anew', {
    bug: 'After UNREACHABLE the producer takes a new id, though an earlier attempt was appended.',
    killedBy: 'A2',
    find: SEND,
    replace: `${SEND}.catch((error) => {
      if (error.code === 'UNREACHABLE') [id, sequence] = [undefined, 0];
      throw error;
    })`,
  }),
  producer('id-outside-the-retries', {
    bug: 'The producer id is asked for once, and an error is passed on.',
    killedBy: 'A2',
    find: '  await retrying(async () => {\n',
    replace: `  id ??= await anyBroker(cluster).newProducerId();
  await retrying(async () => {
`,
  }),
  runbook('elects-at-once', {
    bug: 'A broker that runs is elected, though the leader is only down.',
    killedBy: 'B1',
    common: true,
    find: 'await Promise.all(survivors.map(ensureRunning));',
    replace: `await retrying(() => anyBroker(cluster).electUnclean(ORDERS).catch(ignoring('ELECTION_NOT_NEEDED')));
  await Promise.all(survivors.map(ensureRunning));`,
  }),
  runbook('leaves-the-cause', {
    bug: 'min.insync.replicas stays at 1 after the repair.',
    killedBy: 'B1',
    find: MIN_ISR_SETTING,
    replace: '',
  }),
  runbook('kafka-chooses', {
    bug: 'The unclean election is left to find the best copy.',
    killedBy: 'B2',
    common: true,
    find: 'await retrying(() => best.reassign(ORDERS, [best.name, ...others]));',
    replace: '',
  }),
  runbook('empty-disk-first', {
    bug: 'The broker with the new disk is started before there is a leader.',
    killedBy: 'B2',
    common: true,
    find: 'if (empty.length > 0) await',
    replace: 'for (const node of empty.splice(0)) await formatAndStart(node);\n  await',
  }),
  runbook('unclean-for-ever', {
    bug: 'unclean.leader.election.enable is left on.',
    killedBy: 'B2',
    find: MIN_ISR_SETTING,
    replace: `${MIN_ISR_SETTING}, 'unclean.leader.election.enable': 'true'`,
  }),
  runbook('ends-as-text', {
    bug: 'The ends of the logs are sorted as text: 6 comes after 12.',
    killedBy: 'B2',
    find: 'Math.max(...ends)',
    replace: 'ends.toSorted().at(-1)',
  }),
  runbook('leaves-the-new-disk', {
    bug: 'The broker with the new disk is never started.',
    killedBy: 'B2',
    find: 'for (const node of empty) await formatAndStart(node);',
    replace: '',
  }),
  {
    name: 'commits-first',
    bug: 'The offset is committed to Kafka before the booking.',
    killedBy: 'C1',
    common: true,
    edit: withKafkaOffsets(`${COMMIT} await ledger.transact({ book });`),
  },
  {
    name: 'commits-afterwards',
    bug: 'The offset is committed to Kafka after the booking, and that is all.',
    killedBy: 'C1',
    common: true,
    edit: withKafkaOffsets(`await ledger.transact({ book }); ${COMMIT}`),
  },
  consumer('begins-at-the-end', {
    bug: 'A partition without an offset is read from its end.',
    killedBy: 'C1',
    find: READ,
    replace: `await ledger.transact({ onlyIf: { [key]: 0 }, set: { [key]: await leader.highWatermark(topicPartition) } });\n    ${READ}`,
  }),
  consumer('dies-of-a-fetch', {
    bug: 'Only heartbeats are tried again: an error of a fetch ends the member.',
    killedBy: 'C1',
    find: 'await bookNextRecords(partition);',
    replace:
      'await bookNextRecords(partition).catch((error) => Promise.reject(new Error(error.message)));',
  }),
  consumer('no-group', {
    bug: 'Every member reads every partition, and joins no group.',
    killedBy: 'C1',
    find: 'await heartbeat();',
    replace: 'assignment = { epoch: 0, partitions: [0, 1, 2, 3] };',
  }),
  consumer('skips-to-the-watermark', {
    bug: 'The next offset is the high watermark, though a fetch may give only some records.',
    killedBy: 'C1',
    find: 'last.offset + 1',
    replace: 'await leader.highWatermark(topicPartition)',
  }),
  consumer('knows-one-eviction', {
    bug: 'The member joins again after UNKNOWN_MEMBER_ID, and not after FENCED_MEMBER_EPOCH.',
    killedBy: 'C1',
    find: ", 'FENCED_MEMBER_EPOCH'",
    replace: '',
  }),
  consumer('asks-and-then-books', {
    bug: 'The member makes sure that the partition is still its own, and then books without a condition.',
    killedBy: 'C2',
    common: true,
    find: BOOK,
    replace: `await heartbeat();
    if (assignment.partitions.includes(partition)) await ledger.transact({ book, set: { [key]: next } });`,
  }),
  consumer('never-rejoins', {
    bug: 'A member that was thrown out goes on with its old epoch.',
    killedBy: 'C2',
    find: 'answer ?? UNASSIGNED',
    replace: 'answer ?? assignment',
  }),
  producer('existing-topic-is-an-error', {
    bug: 'createTopic is repeated after a lost answer, and TOPIC_ALREADY_EXISTS ends the call.',
    killedBy: 'A1',
    find: "ignoring('TOPIC_ALREADY_EXISTS')",
    replace: `(error) => {
      throw error.code === 'TOPIC_ALREADY_EXISTS' ? new Error(error.message) : error;
    }`,
  }),
  runbook('no-answer-means-empty', {
    bug: 'A failed logEnd counts as an empty log.',
    killedBy: 'B2',
    find: 'retrying(() => node.logEnd(ORDERS))',
    replace: 'node.logEnd(ORDERS).catch(() => 0)',
  }),
  runbook('configures-once', {
    bug: 'The request that raises min.insync.replicas is not retried.',
    killedBy: 'B1',
    find: `retrying(() => anyBroker(cluster).configure(TOPIC, { ${MIN_ISR_SETTING} }))`,
    replace: `anyBroker(cluster).configure(TOPIC, { ${MIN_ISR_SETTING} })`,
  }),
  consumer('keeps-revoked-offsets', {
    bug: 'Offsets are cached until an eviction, so that of a partition that comes back is stale.',
    killedBy: 'C1',
    edit: [
      {
        find: 'let assignment = UNASSIGNED;',
        replace: 'let assignment = UNASSIGNED;\n  const offsets = new Map();',
      },
      {
        find: 'answer ?? UNASSIGNED;',
        replace: 'answer ?? UNASSIGNED;\n    if (!answer) offsets.clear();',
      },
      { find: READ, replace: 'const from = offsets.get(key) ?? (await ledger.get(key));' },
      {
        find: BOOK,
        replace: `const isBooked = ${BOOK}\n    if (isBooked) offsets.set(key, next);`,
      },
    ],
  }),
  independentRoutes('no-refresh-after-timeout', {
    bug: 'A request that times out is retried on the same broker without refreshing metadata.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '        this.target = undefined;',
        replace:
          "        if (!['NO_ANSWER', 'REQUEST_TIMED_OUT'].includes(error.code)) this.target = undefined;",
      },
    ],
  }),
  independentRoutes('metadata-from-bootstrap-only', {
    bug: 'Metadata is only ever asked of the first broker.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'nodes[this.nextBrokerIndex++ % nodes.length]', replace: 'nodes[0]' },
      { find: '  private nextBrokerIndex = 0;\n', replace: '' },
    ],
  }),
  independentProducer('after-append-is-success', {
    bug: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND counts as written.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'producer }));',
        replace:
          "producer }).catch((error) => {\n    if (error.code !== 'NOT_ENOUGH_REPLICAS_AFTER_APPEND') throw error;\n  }));",
      },
    ],
  }),
  independentProducer('existing-topic-not-configured', {
    bug: 'createOrders configures the topic only if its last attempt created it.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'await broker.send(async (node) => {\n    if (!(await node.topics()).includes(TOPIC)) await node.createTopic(TOPIC, { replicas });\n  });',
        replace:
          'const isNew = await broker.send(async (node) => {\n    if ((await node.topics()).includes(TOPIC)) return false;\n    await node.createTopic(TOPIC, { replicas });\n    return true;\n  });\n  if (!isNew) return;',
      },
    ],
  }),
  independentProducer('acks-fall-back', {
    bug: 'After NOT_ENOUGH_REPLICAS the order is sent with acks 1.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "  await leader.send((node) => node.produce(ORDERS, order, { acks: 'all', producer }));",
        replace: `  const route = leader;
  await route
    .send((node) => node.produce(ORDERS, order, { acks: 'all', producer }), 'NOT_ENOUGH_REPLICAS')
    .catch(() => route.send((node) => node.produce(ORDERS, order, { acks: 1, producer })));`,
      },
    ],
  }),
  independentConsumer('commit-beside-booking', {
    bug: 'The offset is committed in parallel with the booking instead of after it.',
    killedBy: 'C1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'await ledger.transact', replace: 'const booking = ledger.transact' },
      {
        find: '      // A commit that is refused only makes the next owner try a few orders again.\n      const membership = { group: GROUP, member, epoch: assignment.epoch };\n      await coordinator.send((node) =>\n        node.commit(membership, topicPartition, next).catch(() => undefined),\n      );\n',
        replace: `      // A commit that is refused only makes the next owner try a few orders again.
      const membership = { group: GROUP, member, epoch: assignment.epoch };
      await coordinator.send((node) => node.commit(membership, topicPartition, next).catch(() => undefined));
      await booking;
`,
      },
    ],
  }),
  runbook('election-not-idempotent', {
    bug: 'ELECTION_NOT_NEEDED counts as a failure, although an earlier attempt may have succeeded.',
    killedBy: 'B2',
    find: "retrying(() => best.electUnclean(ORDERS).catch(ignoring('ELECTION_NOT_NEEDED')))",
    replace: 'best.electUnclean(ORDERS).catch(() => best.electUnclean(ORDERS))',
  }),
  independentConsumer('auto-commit', {
    bug: 'The offset of a fetched order is committed on a timer, whether or not it is booked by then.',
    killedBy: 'C1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'await ledger.transact',
        replace: `void sleep(5000).then(() => {
        const membership = { group: GROUP, member, epoch: assignment.epoch };
        return cluster.node('n1').commit(membership, topicPartition, record.offset + 1).catch(() => {});
      });
      await ledger.transact`,
      },
    ],
  }),
  runbook('last-log-wins', {
    bug: 'The search for the longest log never raises its maximum, so the last broker with a log is elected.',
    killedBy: 'B2',
    find: 'ends.indexOf(Math.max(...ends))',
    replace: 'ends.findLastIndex((end) => end > 0)',
  }),
  producer('any-error-means-it-exists', {
    bug: 'Every error of createTopic is taken to mean that the topic exists.',
    killedBy: 'A1',
    find: "ignoring('TOPIC_ALREADY_EXISTS')",
    replace: '() => {}',
  }),
  consumer('reads-before-it-fences', {
    bug: 'A member reads the offset before it takes its fencing token, so the old owner can book in between.',
    killedBy: 'C2',
    edit: [
      {
        find: 'const records = await',
        replace: `const fence = 'token ' + partition;
    const token = (await ledger.get(fence)) + 1;
    if (!(await ledger.transact({ onlyIf: { [fence]: token - 1 }, set: { [fence]: token } }))) return;
    const records = await`,
      },
      { find: 'onlyIf: { [key]: from }', replace: 'onlyIf: { [fence]: token }' },
    ],
  }),
  consumer('retries-only-the-join', {
    bug: 'Only the join is retried: a later heartbeat that gets no answer ends the member.',
    killedBy: 'C1',
    find: "'FENCED_MEMBER_EPOCH'));",
    replace: `'FENCED_MEMBER_EPOCH'))
      .catch((error) => Promise.reject(assignment.epoch > 0 ? new Error(error.message) : error));`,
  }),
  producer('always-elects', {
    bug: 'The topic is created with unclean elections, so that it never waits for a broker.',
    killedBy: 'A1',
    find: "{ 'min.insync.replicas': '2' }",
    replace: "{ 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'true' }",
  }),
  runbook('short-retention', {
    bug: 'Retention is cut to an hour so that there is less to copy, and stays so.',
    killedBy: 'B1',
    find: "{ 'min.insync.replicas': '2' }",
    replace: "{ 'min.insync.replicas': '2', 'retention.ms': '3600000' }",
  }),
]);
