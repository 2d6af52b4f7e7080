/** The routes behind `SteeringBackend`. */
import type { Context, Hono } from 'hono';
import { z } from 'zod';
import { playForPage } from '../../grader/app/steering.ts';
import { SteeringRules } from '../../grader/steering/rules.ts';
import { scriptSchema, steeredScenarioSchema } from '../../grader/steering/schema.ts';
import { ProgramCache, steerableLab } from '../steering/program.ts';
import { saveScenario } from '../steering/save.ts';
import { startIn } from '../steering/start.ts';
import { UsageError } from '../terminal/errors.ts';
import { bodyOf } from './body.ts';
import { unlessUnbuilt } from './built.ts';

const name = z.string().max(200);
const count = z.int().min(0);
const PROGRAM = z.object({ solution: z.boolean().optional(), mutant: name.optional() });
const START = PROGRAM.extend({
  part: name.optional(),
  nodes: name.optional(),
  seed: count.optional(),
  atMs: count.optional(),
  event: count.optional(),
  run: z.object({ scenario: name, seed: count, isShrunk: z.boolean() }).optional(),
});
const PLAY = PROGRAM.extend({ script: scriptSchema });

export function addSteeringRoutes(api: Hono, root: string): void {
  const programs = new ProgramCache(root);
  const slugOf = (c: Context) => c.req.param('lab') ?? '';

  api.post('/labs/:lab/steering/start', async (c) => {
    const { run, ...options } = await bodyOf(c, START);
    const choice = { ...options, ...run, lab: slugOf(c) };
    return c.json(await unlessUnbuilt(() => startIn(root, programs, choice)));
  });

  api.post('/labs/:lab/steering/play', async (c) => {
    const { script, ...options } = await bodyOf(c, PLAY);
    const play = () =>
      programs.use({ ...options, lab: slugOf(c) }, ({ session, labs }) => {
        if (SteeringRules.of(session.lab, script)) return playForPage(session, script, labs);
        throw new UsageError({
          what: `${script.basedOn} cannot be steered`,
          todo: 'reload the page',
        });
      });
    return c.json(await unlessUnbuilt(play));
  });

  api.post('/labs/:lab/steering/save', async (c) => {
    const scenario = await bodyOf(c, steeredScenarioSchema);
    return c.json(await saveScenario(root, await steerableLab(slugOf(c)), scenario));
  });
}
