/** Requests that come from a student: their arguments are checked, and the record tells them in words. */
import { z } from 'zod';
import { ServerError } from '../../common.ts';
import {
  type Operations,
  type Request,
  type ToldRequest,
  tellPlainly,
} from '../../harness/cluster/operations.ts';
import type { KafkaAdmin, KafkaClient } from './api.ts';

type Requests = KafkaClient & KafkaAdmin;

const text = z.string();
const count = z.int32().min(0);
const log = z.object({ topic: text, partition: count });
const membership = z.object({ group: text, member: text, epoch: z.int32() });
const producer = z.object({ id: count, sequence: count }).optional();
const brokers = z.array(text.regex(/^n\d$/, 'expected a name such as n2'));
const topicOptions = z.strictObject({
  partitions: count.max(100),
  replicationFactor: count.max(100),
  replicas: z.array(brokers).max(100),
  settings: z.record(text, text),
});

const PARAMETERS: Record<keyof Requests, Record<string, z.ZodType>> = {
  partitions: { topic: text },
  newProducerId: {},
  produce: {
    to: log,
    value: text,
    options: z.strictObject({ acks: z.literal([1, 'all']), producer }),
  },
  fetch: { from: log, offset: count },
  highWatermark: { of: log },
  coordinator: { group: text },
  heartbeat: { beat: membership.extend({ topic: text, partitions: z.array(count) }) },
  commit: { by: membership, of: log, offset: count },
  committed: { group: text, of: log },
  topics: {},
  createTopic: { topic: text, options: topicOptions.partial().optional() },
  settings: { topic: text },
  configure: { topic: text, settings: z.record(text, text.nullable()) },
  logEnd: { of: log },
  reassign: { of: log, replicas: brokers },
  electUnclean: { of: log },
};

/** A wrong argument is no `KafkaError`, so that a loop of retries does not hide it. */
export function checked(client: Requests): Operations {
  const entries = Object.entries(PARAMETERS).map(([op, parameters]) => {
    const perform = client[op as keyof Requests] as (...args: unknown[]) => unknown;
    const operation = (...args: unknown[]) => {
      for (const [i, [name, schema]] of Object.entries(parameters).entries()) {
        const issue = schema.safeParse(args[i]).error?.issues[0];
        if (issue === undefined) continue;
        const place = [name, ...issue.path].join('.');
        throw new ServerError(`${op} got ${JSON.stringify(args[i])}; ${place}: ${issue.message}`);
      }
      return perform(...args);
    };
    return [op, operation];
  });
  return Object.fromEntries(entries);
}

const DEEDS = ['produce', 'createTopic', 'configure', 'reassign', 'electUnclean', 'format'];

/** A partition is `orders-0`, as in Kafka's logs. */
export function tellRequest(request: Request): ToldRequest {
  const args = request.args.map((arg) => {
    const { data } = log.safeParse(arg);
    return data ? `${data.topic}-${data.partition}` : arg;
  });
  return tellPlainly({ ...request, args }, DEEDS);
}
