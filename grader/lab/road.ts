/**
 * The road of a lab: its skeleton, and the plain solution after each step. The solutions are kept as
 * a series of patches in `solutions/<lab>/steps/`. The road takes all core steps before any
 * hardening, so that a learner who puts the hardening off can follow it.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { applyPatch, parsePatch } from 'diff';
import { readText } from '../os/files.ts';
import { labFolder, solutionFolder } from '../os/paths.ts';
import type { PartStep } from '../results/report.ts';
import { addAnchor } from '../text/anchor.ts';
import type { Lab } from './lab.ts';
import { LabLoadError } from './load-error.ts';

/** The text of each file that a student writes, by its name. */
export type Sources = ReadonlyMap<string, string>;

export interface Stage {
  readonly step: PartStep;
  /** False for a step that has no patch, because there is nothing to write. */
  readonly hasCode: boolean;
  readonly before: Sources;
  readonly after: Sources;
}

export const patchFolder = (slug: string): string => join(solutionFolder(slug), 'steps');

/** The number only sorts the files. A patch belongs to the step whose title it has. */
export const patchName = (position: number, { title }: PartStep): string =>
  `${String(position).padStart(2, '0')}-${addAnchor(new Set(), title)}.patch`;

export const stepsAlongRoad = ({ parts }: Lab): PartStep[] =>
  parts
    .flatMap(({ steps = [] }) => steps)
    .toSorted((a, b) => Number(a.kind === 'hardening') - Number(b.kind === 'hardening'));

/**
 * A stage for each step of the lab. Without patches, each stage is the skeleton.
 * @throws {LabLoadError} if a patch belongs to no step, or does not apply
 */
export function roadOf(lab: Lab): Stage[] {
  const folder = patchFolder(lab.slug);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const steps = stepsAlongRoad(lab);
  const isPatchOf = (step: PartStep, name: string) =>
    name === patchName(Number.parseInt(name, 10), step);
  const stray = names.find(
    (name) => name.endsWith('.patch') && !steps.some((step) => isPatchOf(step, name)),
  );
  if (stray !== undefined)
    throw new LabLoadError(`${join(folder, stray)}: no step of ${lab.slug} has this title`);
  let after = skeletonOf(lab);
  return steps.map((step) => {
    const [before, name] = [after, names.find((candidate) => isPatchOf(step, candidate))];
    if (name !== undefined) after = patched(before, join(folder, name));
    return { step, hasCode: name !== undefined, before, after };
  });
}

function skeletonOf({ slug, given }: Lab): Sources {
  const folder = join(labFolder(slug), 'skeleton');
  const names = readdirSync(folder).filter((name) => name.endsWith('.ts') && !given.includes(name));
  return new Map(names.map((name) => [name, readText(join(folder, name))]));
}

function patched(sources: Sources, patchFile: string): Sources {
  const result = new Map(sources);
  for (const patch of parsePatch(readText(patchFile))) {
    const name = patch.newFileName?.replace(/^b\//, '') ?? '';
    const text = applyPatch(sources.get(name) ?? '', patch);
    if (text === false)
      throw new LabLoadError(`${patchFile}: it does not fit ${name} as the step before leaves it`);
    result.set(name, text);
  }
  return result;
}
