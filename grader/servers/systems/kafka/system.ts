/** Kafka: brokers that replicate partitions from leaders, and controllers that elect them. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { KafkaServers, type KafkaSpec } from './cluster.ts';
import { backends } from './template.ts';

function parseTopicPartition([arg = '']: readonly string[]) {
  const [, topic, partition] = /^(.+)-(\d+)$/.exec(arg) ?? [];
  if (topic) return { topic, partition: Number(partition) };
  throw new Error(`"${arg}" names no log: give a topic and a partition, such as writes-0`);
}

export const system: System<KafkaServers, KafkaSpec> = {
  title: 'Kafka',
  backends,
  image: IMAGES.kafka,
  create: KafkaServers.create,
  defaultSpec: { nodes: 3 },
  shell: {
    client: 'kafka-topics',
    example: '--describe',
    commands: {
      format: {
        usage: '',
        help: 'prepares a new disk, so that the node can start',
        request: () => ['format'],
      },
      set: {
        usage: '<topic> <name> [value]',
        help: 'a setting of a topic; without a value, the default',
        request: ([topic, name = '', value = null]) => ['configure', topic, { [name]: value }],
      },
      end: {
        usage: '<log>',
        help: "where this broker's own copy ends; a log is a topic and a partition: writes-0",
        request: (args) => ['logEnd', parseTopicPartition(args)],
      },
      reassign: {
        usage: '<log> <nodes>',
        help: 'its replicas, in the order in which they are elected: n2,n3,n1',
        request: (args) => ['reassign', parseTopicPartition(args), args[1]?.split(',')],
      },
      'elect-unclean': {
        usage: '<log>',
        help: 'the first replica that is alive becomes the leader, whatever it lacks',
        request: (args) => ['electUnclean', parseTopicPartition(args)],
      },
    },
  },
};
