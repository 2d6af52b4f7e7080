/**
 * The HTTP routes that implement `SteeringBackend`. One process serves all steps, so that it stays
 * warm.
 */
import type { Context, Hono } from 'hono';
import * as z from 'zod';
import { SteeringRules } from '../../grader/steering/rules.ts';
import { scriptSchema, steeredScenarioSchema } from '../../grader/steering/schema.ts';
import { loadSteerableLab } from '../steering/program.ts';
import { saveScenario } from '../steering/save.ts';
import { UsageError } from '../terminal/errors.ts';
import { parseBody } from './body.ts';
import { createReplayer, runReplayJob } from './replays.ts';

const nameSchema = z.string().max(200);
const countSchema = z.int().min(0);
const programSchema = z.object({ solution: z.boolean().optional(), mutant: nameSchema.optional() });
const startSchema = programSchema.extend({
  part: nameSchema.optional(),
  nodes: nameSchema.optional(),
  seed: countSchema.optional(),
  atMs: countSchema.optional(),
  event: countSchema.optional(),
  run: z.object({ scenario: nameSchema, seed: countSchema, isShrunk: z.boolean() }).optional(),
});
const playSchema = programSchema.extend({ script: scriptSchema });

export function addSteeringRoutes(api: Hono, root: string): void {
  const replayer = createReplayer();
  const slugOf = (c: Context) => c.req.param('lab') ?? '';

  api.post('/labs/:lab/steering/start', async (c) => {
    const { run, ...options } = await parseBody(c, startSchema);
    const choice = { ...options, ...run, lab: slugOf(c) };
    return c.json(await runReplayJob(replayer, { type: 'steeringStart', choice }));
  });

  api.post('/labs/:lab/steering/play', async (c) => {
    const { script, ...options } = await parseBody(c, playSchema);
    const choice = { ...options, lab: slugOf(c) };
    if (SteeringRules.forScript(await loadSteerableLab(choice.lab), script) === undefined)
      throw new UsageError({
        problem: `${script.basedOn} cannot be steered`,
        advice: 'reload the page',
      });
    return c.json(await runReplayJob(replayer, { type: 'steeringFrame', choice, script }));
  });

  api.post('/labs/:lab/steering/save', async (c) => {
    const scenario = await parseBody(c, steeredScenarioSchema);
    return c.json(await saveScenario(root, await loadSteerableLab(slugOf(c)), scenario));
  });
}
