/** Compiles and validates `work/<lab>/my.scenarios.ts`, and writes an example of it. */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import * as z from 'zod';
import { SWEEP_KINDS } from '../../grader/cluster/sweeps.ts';
import { compileModule, importCompiled } from '../../grader/lab/compile-module.ts';
import { isSimulated, type Lab, type SimulatedLab, scenariosOf } from '../../grader/lab/lab.ts';
import { OWN_SCENARIOS_FILE } from '../../grader/lab/own-scenario.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { customLabFile } from '../../grader/os/paths.ts';
import { withOwnScenarios } from '../../grader/runners/simulation/own-scenarios.ts';
import { steeredScenarioSchema } from '../../grader/steering/schema.ts';
import { UsageError } from '../terminal/errors.ts';
import { labFolder } from './root.ts';
import { displayPath, workFolder } from './workspace.ts';

const COMPILED_PREFIX = 'my-';

export interface LabWithOwnScenarios {
  readonly lab: Lab;
  /** The compiled file, for `grade` and `replay`. Absent if the student has no scenarios. */
  readonly ownScenarios?: string;
}

/** @throws {UsageError | LabLoadError} if the file does not compile, or exports something else */
export async function addOwnScenarios(root: string, lab: Lab): Promise<LabWithOwnScenarios> {
  const source = join(workFolder(root, lab.slug), OWN_SCENARIOS_FILE);
  if (!isSimulated(lab) || !existsSync(source)) return { lab };
  const compiled = await compileModule(root, relative(root, source));
  // Node caches imported modules by path, so each version needs a unique file name.
  const hash = createHash('sha256').update(compiled.code).update(compiled.map).digest('hex');
  const file = customLabFile(root, lab.slug, COMPILED_PREFIX + hash.slice(0, 12));
  const { error, data } = schemaFor(lab).safeParse(await importCompiled(compiled, file));
  if (error) throw validationError(source, error);
  writeAtomically(`${file}.map`, compiled.map);
  removeOlderVersions(file);
  return data.length === 0
    ? { lab }
    : { lab: await withOwnScenarios(lab, file), ownScenarios: file };
}

function schemaFor({ parts }: Lab) {
  const countSchema = z.int().min(1).max(10_000);
  const partIds = parts.filter(({ scenarios }) => scenarios.length > 0).map(({ id }) => id);
  const scenarioSchema = z
    .strictObject({
      title: z.string(),
      run: z.custom((value) => typeof value === 'function', 'must be a function'),
      basedOn: z.enum(parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id))).optional(),
      part: z.enum(partIds).optional(),
      nodes: z.union([countSchema, z.record(z.string(), countSchema)]).optional(),
      seeds: countSchema.optional(),
      sweep: z.array(z.enum(SWEEP_KINDS)).optional(),
    })
    .refine(
      ({ basedOn, part, nodes }) => basedOn === undefined || (part ?? nodes) === undefined,
      'basedOn decides part and nodes, so leave them out',
    );
  // A union would report the problems of both forms, so `steps` decides which one applies.
  const anyScenarioSchema = z.unknown().check(({ value, issues }) => {
    const schema = 'steps' in Object(value) ? steeredScenarioSchema : scenarioSchema;
    for (const { path, message } of schema.safeParse(value).error?.issues ?? [])
      issues.push({ code: 'custom', input: value, path, message });
  });
  return z.array(anyScenarioSchema, 'its default export must be defineScenarios([…])');
}

function validationError(source: string, { issues: [issue] }: z.ZodError): UsageError {
  const [index, ...fields] = issue?.path ?? [];
  const path = fields.join(', ').replace(/^steps, (\d+)/, (_, step) => `step ${Number(step) + 1}`);
  const location =
    index === undefined ? [] : [`scenario ${Number(index) + 1}${path && `, ${path}`}`];
  return new UsageError({
    problem: [displayPath(source), ...location, issue?.message].join(': '),
    advice:
      'correct it; a scenario has title and run, and may have basedOn, part, nodes, seeds and sweep;\n      one of lab steer has title, basedOn and steps',
  });
}

function removeOlderVersions(file: string): void {
  const folder = dirname(file);
  for (const name of readdirSync(folder)) {
    const isOlder = name.startsWith(COMPILED_PREFIX) && !join(folder, name).startsWith(file);
    if (isOlder) rmSync(join(folder, name), { force: true });
  }
}

/** Copies the lab's example, or else the general one. Returns false if the student has the file. */
export function writeExampleScenarios(root: string, lab: Lab): boolean {
  if (!isSimulated(lab)) {
    const problem = `${lab.slug} is not simulated, so you cannot script its faults`;
    throw new UsageError({ problem, advice: 'leave --scenarios out' });
  }
  const target = join(workFolder(root, lab.slug), OWN_SCENARIOS_FILE);
  if (existsSync(target)) return false;
  const example = join(labFolder(lab.slug), OWN_SCENARIOS_FILE);
  writeAtomically(
    target,
    existsSync(example) ? readFileSync(example, 'utf8') : generalExample(lab),
  );
  return true;
}

/** Adds a fault to the first scenario that runs the whole submission (in an outage, the fix). */
function generalExample(lab: SimulatedLab): string {
  const baseScenarioId = scenariosOf(lab).find(({ shipped }) => !shipped)?.id ?? 'A1';
  return `/**
 * Your own scenarios. \`lab test\` runs them as M1, M2 … for no points. This one has the load, the
 * faults and the checks of ${baseScenarioId}, and adds a fault. Make it longer, or try another.
 */
import { defineScenarios } from 'faultlab';

export default defineScenarios([
  {
    title: '${baseScenarioId} also passes when a node is paused for a moment',
    basedOn: '${baseScenarioId}',
    run(cluster) {
      const node = cluster.rng.pick(cluster.nodes);
      cluster.after(1010, () => cluster.pause(node));
      cluster.after(1060, () => cluster.resume(node));
    },
  },
]);
`;
}
