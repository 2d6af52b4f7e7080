/** Validates the arguments of a submission's requests, and formats requests for the record. */
import * as z from 'zod';
import { ServerError } from '../../common.ts';
import {
  describeGenericRequest,
  type NodeRequest,
  type Operations,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';
import type { KafkaAdmin, KafkaClient } from './api.ts';

type KafkaApi = KafkaClient & KafkaAdmin;

const text = z.string();
const count = z.int32().min(0);
const topicPartition = z.object({ topic: text, partition: count });
const membership = z.object({ group: text, member: text, epoch: z.int32() });
const producer = z.object({ id: count, sequence: count }).optional();
const brokers = z.array(text.regex(/^n\d+$/, 'expected a name such as n2'));
const topicOptions = z.strictObject({
  partitions: count.max(100),
  replicationFactor: count.max(100),
  replicas: z.array(brokers).max(100),
  settings: z.record(text, text),
});

const PARAMETERS: Record<keyof KafkaApi, Record<string, z.ZodType>> = {
  partitions: { topic: text },
  newProducerId: {},
  produce: {
    to: topicPartition,
    value: text,
    options: z.strictObject({ acks: z.literal([1, 'all']), producer }),
  },
  fetch: { from: topicPartition, offset: count },
  highWatermark: { of: topicPartition },
  coordinator: { group: text },
  heartbeat: { beat: membership.extend({ topic: text, partitions: z.array(count) }) },
  commit: { by: membership, of: topicPartition, offset: count },
  committed: { group: text, of: topicPartition },
  topics: {},
  createTopic: { topic: text, options: topicOptions.partial().optional() },
  settings: { topic: text },
  configure: { topic: text, settings: z.record(text, text.nullable()) },
  logEnd: { of: topicPartition },
  reassign: { of: topicPartition, replicas: brokers },
  electUnclean: { of: topicPartition },
};

/** Validates arguments. Throws `ServerError`, because a retry loop would hide a `KafkaError`. */
export function withValidation(client: KafkaApi): Operations {
  const entries = Object.entries(PARAMETERS).map(([op, parameters]) => {
    const perform = client[op as keyof KafkaApi] as (...args: unknown[]) => unknown;
    const operation = (...args: unknown[]) => {
      for (const [i, [name, schema]] of Object.entries(parameters).entries()) {
        const issue = schema.safeParse(args[i]).error?.issues[0];
        if (issue === undefined) continue;
        const path = [name, ...issue.path].join('.');
        throw new ServerError(`${op} got ${JSON.stringify(args[i])}; ${path}: ${issue.message}`);
      }
      return perform(...args);
    };
    return [op, operation];
  });
  return Object.fromEntries(entries);
}

const MUTATING_OPS = ['produce', 'createTopic', 'configure', 'reassign', 'electUnclean', 'format'];

/** Describes a request for the record. Partitions appear as `orders-0`, as in Kafka's logs. */
export function describeRequest(request: NodeRequest): RequestDescription {
  const args = request.args.map((arg) => {
    const { data } = topicPartition.safeParse(arg);
    return data ? `${data.topic}-${data.partition}` : arg;
  });
  return describeGenericRequest({ ...request, args }, MUTATING_OPS);
}
