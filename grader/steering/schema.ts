/** Validates a script that comes from a student's file or from a request. */
import { z } from 'zod';
import {
  NODE_ACTIONS,
  STEP_MS_MAX,
  STEPS_MAX,
  type SteeringScript,
} from '../lab/steering-script.ts';
import { NODES_MAX } from './setups.ts';

const name = z.string().max(200);
const node = name;
const nodes = z.array(node);
const ms = z.number().min(1).max(STEP_MS_MAX);
const address = { from: node, to: node, message: name, skip: z.int().min(0).optional() };
const becomes = name.optional();
const size = z.int().min(1).max(NODES_MAX);

const step = z.discriminatedUnion(
  'do',
  [
    z.strictObject({ do: z.literal('deliver'), ...address, becomes }),
    z.strictObject({ do: z.literal(['drop', 'duplicate']), ...address }),
    z.strictObject({ do: z.literal('exchange'), among: nodes.optional() }),
    z.strictObject({ do: z.literal('timer'), node, becomes }),
    z.strictObject({ do: z.literal('wait'), ms: ms.optional() }),
    z.strictObject({ do: z.literal('run'), ms }),
    z.strictObject({ do: z.literal(NODE_ACTIONS), node }),
    z.strictObject({ do: z.literal('cut'), node, from: nodes.optional() }),
    z.strictObject({ do: z.literal('heal') }),
    z.strictObject({ do: z.literal('finish') }),
    z.strictObject({
      do: z.literal('begin'),
      operation: name,
      node: node.optional(),
      input: z.record(z.string(), z.unknown()).optional(),
    }),
    z.strictObject({
      do: z.literal('reach'),
      goal: name,
      node: node.optional(),
      with: nodes.optional(),
    }),
  ],
  'is no kind of step; docs/students/steering.md lists them',
);

const plan = z.array(z.looseObject({ atMs: z.number(), do: z.string() }));

export const scriptSchema = z.strictObject({
  basedOn: name,
  seed: z.int().min(0).optional(),
  nodes: z.union([size, z.record(z.string(), size)]).optional(),
  from: z.strictObject({ atMs: z.number().min(0), plan: plan.optional() }).optional(),
  steps: z
    .array(step)
    .max(STEPS_MAX)
    .refine(
      (steps) => steps.slice(0, -1).every((each) => each.do !== 'finish'),
      'no step can follow "finish"',
    ),
}) satisfies z.ZodType<SteeringScript>;

export const steeredScenarioSchema = scriptSchema.extend({ title: z.string() });
