/** Validates a script that comes from a student's file or from a request. */
import * as z from 'zod';
import {
  NODE_ACTIONS,
  STEP_MS_MAX,
  STEPS_MAX,
  type SteeringScript,
} from '../lab/steering-script.ts';
import { NODES_MAX } from './setups.ts';

const nameSchema = z.string().max(200);
const node = nameSchema;
const nodes = z.array(node);
const durationMsSchema = z.number().min(1).max(STEP_MS_MAX);
const messageSelectorFields = {
  from: node,
  to: node,
  message: nameSchema,
  skip: z.int().min(0).optional(),
};
const roleSchema = nameSchema.optional();
const nodeCountSchema = z.int().min(1).max(NODES_MAX);

const stepSchema = z.discriminatedUnion(
  'do',
  [
    z.strictObject({ do: z.literal('deliver'), ...messageSelectorFields, becomes: roleSchema }),
    z.strictObject({ do: z.literal(['drop', 'duplicate']), ...messageSelectorFields }),
    z.strictObject({ do: z.literal('exchange'), among: nodes.optional() }),
    z.strictObject({ do: z.literal('timer'), node, becomes: roleSchema }),
    z.strictObject({ do: z.literal('wait'), ms: durationMsSchema.optional() }),
    z.strictObject({ do: z.literal('run'), ms: durationMsSchema }),
    z.strictObject({ do: z.literal(NODE_ACTIONS), node }),
    z.strictObject({ do: z.literal('cut'), node, from: nodes.optional() }),
    z.strictObject({ do: z.literal('heal') }),
    z.strictObject({ do: z.literal('finish') }),
    z.strictObject({
      do: z.literal('begin'),
      operation: nameSchema,
      node: node.optional(),
      input: z.record(z.string(), z.unknown()).optional(),
    }),
    z.strictObject({
      do: z.literal('reach'),
      goal: nameSchema,
      node: node.optional(),
      with: nodes.optional(),
    }),
  ],
  'is no kind of step; lab read steering lists them',
);

const planSchema = z.array(z.looseObject({ atMs: z.number(), do: z.string() }));

export const scriptSchema = z.strictObject({
  basedOn: nameSchema,
  seed: z.int().min(0).optional(),
  nodes: z.union([nodeCountSchema, z.record(z.string(), nodeCountSchema)]).optional(),
  from: z
    .strictObject({
      atMs: z.number().min(0),
      ids: z.literal('plain').optional(),
      plan: planSchema.optional(),
    })
    .optional(),
  steps: z
    .array(stepSchema)
    .max(STEPS_MAX)
    .refine(
      (steps) => steps.slice(0, -1).every((step) => step.do !== 'finish'),
      'no step can follow "finish"',
    ),
}) satisfies z.ZodType<SteeringScript>;

export const steeredScenarioSchema = scriptSchema.extend({ title: z.string() });
