/** Resolves command-line arguments to labs, scenarios and seeds. Errors list the allowed values. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { GradeOptions, SeedChoice } from '../../grader/grading/options.ts';
import type { CatalogEntry } from '../../grader/lab/catalog.ts';
import { course } from '../../grader/lab/catalog.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import {
  allPartsOf,
  huntsOf,
  isSimulated,
  isSpecification,
  type Lab,
  type Part,
  type SimulatedLab,
  scenariosOf,
  seedCounts,
} from '../../grader/lab/lab.ts';
import { labIn } from '../../grader/lab/language-offer.ts';
import { type LoadedAssignment, loadLab } from '../../grader/lab/load.ts';
import type { AnyScenario } from '../../grader/lab/scenario.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { UsageError } from '../terminal/errors.ts';
import { requireSolution } from './root.ts';
import { readState, updateState } from './state.ts';
import { displayPath, findWorkspace, workFolder, workLanguage } from './workspace.ts';

export function findLab(slug: string): CatalogEntry {
  const entry = course.find((l) => l.slug === slug);
  if (entry) return entry;
  throw new UsageError({
    problem: `there is no lab ${JSON.stringify(slug)}`,
    value: slug,
    allowed: course.map((l) => l.slug),
    advice: 'lab list',
  });
}

/** The assignment of this name, unless there is none, or a lab has the same name. */
export async function assignmentNamed(name = ''): Promise<LoadedAssignment | undefined> {
  const { assignments = [] } = (await loadCourse()) ?? {};
  const isAssignment = assignments.some((a) => a.name.toLowerCase() === name.toLowerCase());
  return isAssignment && !course.some(({ slug }) => slug === name)
    ? findAssignment(name)
    : undefined;
}

/**
 * The value of `--with-reference` that `course.yml` gives to a lab: the labs on which all its
 * assignments agree. A copy for students may lack their solutions.
 */
export async function courseReferences(lab: Lab): Promise<string | undefined> {
  const assignments = ((await loadCourse())?.assignments ?? []).filter(
    ({ name, lab: slug }) => slug === lab.slug && (lab.assignment ?? name) === name,
  );
  const slugs = assignments[0]?.withReference.filter(
    (slug) =>
      existsSync(solutionFolder(slug)) &&
      assignments.every(({ withReference }) => withReference.includes(slug)),
  );
  return slugs?.join(',') || undefined;
}

/** An assignment of `course.yml`, with the lab as it has it. @throws {UsageError} */
export async function findAssignment(name: string): Promise<LoadedAssignment> {
  const course = await loadCourse();
  const assignment = course?.assignments.find((a) => a.name.toLowerCase() === name.toLowerCase());
  if (assignment) return { assignment, lab: await loadLab(assignment.lab, assignment.name) };
  throw new UsageError({
    problem: `there is no assignment ${JSON.stringify(name)}`,
    value: name,
    allowed: course?.assignments.map((a) => a.name) ?? [],
    advice: course ? 'give one of these' : 'run this in the folder of your course.yml',
  });
}

export const isLabOrAssignment = async (name: string | undefined): Promise<boolean> =>
  course.some(({ slug }) => slug === name) || (await assignmentNamed(name)) !== undefined;

export const startedLabs = (root: string): CatalogEntry[] =>
  course.filter(({ slug }) => existsSync(workFolder(root, slug)));

/**
 * The lab that was named, also by one of its assignments, or else the one last worked on, or else
 * the only one started. It has only the parts that the language of the work offers.
 */
export async function resolveLab(root: string, name: string | undefined): Promise<Lab> {
  const lab = await (await resolveEntry(root, name)).load();
  return labIn(workLanguage(root, lab), lab);
}

async function resolveEntry(root: string, name: string | undefined): Promise<CatalogEntry> {
  if (name !== undefined) return findLab((await assignmentNamed(name))?.lab.slug ?? name);
  const startedEntries = startedLabs(root);
  const { last: lastSlug } = readState(root);
  const entry =
    startedEntries.find((l) => l.slug === lastSlug) ??
    (startedEntries.length === 1 ? startedEntries[0] : undefined);
  if (entry) return entry;
  throw new UsageError({
    problem:
      startedEntries.length === 0 ? 'no lab has been started' : 'several labs have been started',
    allowed: (startedEntries.length === 0 ? course : startedEntries).map((l) => l.slug),
    advice: startedEntries.length === 0 ? 'lab start <lab>' : 'name the lab',
  });
}

/**
 * Narrows a lab for commands that need a simulation.
 * @throws {UsageError} `serverLabError()` for a server lab, or a pointer to `lab tla` for a
 * specification
 */
export function requireSimulation(lab: Lab, serverLabError: () => UsageError): SimulatedLab {
  if (isSimulated(lab)) return lab;
  if (!isSpecification(lab)) throw serverLabError();
  throw new UsageError({
    problem: `${lab.slug} is about a specification: all its states are explored, and there are no single runs`,
    advice: `lab tla check ${displayPath(join(workFolder(findWorkspace(), lab.slug), lab.entry))}`,
  });
}

export const scenarioOrHunt = (lab: Lab, id: string): AnyScenario | undefined =>
  [...scenariosOf(lab), ...(isSimulated(lab) ? huntsOf(lab) : [])].find((s) => s.id === id);

/** Finds a scenario or a hunt by its id. */
export function requireScenario(lab: Lab, id: string): AnyScenario {
  const query = id.toUpperCase();
  const scenario = scenarioOrHunt(lab, query);
  if (scenario) return scenario;
  if (scenariosOf({ parts: allPartsOf(lab) }).some((s) => s.id === query))
    throw new UsageError({
      problem: `${query} of ${lab.slug} is not part of your course`,
      advice: 'lab list',
    });
  throw new UsageError({
    problem: `${lab.slug} has no scenario ${JSON.stringify(id)}`,
    value: id,
    allowed: scenariosOf(lab).map((s) => s.id),
    advice: 'give one of these ids',
  });
}

/**
 * Returns the scenario ids that `--part A,B` and `--scenario A1,B,elect` select; undefined means
 * all.
 */
export function selectScenarios(
  lab: Lab,
  { part, scenario }: { part?: string; scenario?: string },
): string[] | undefined {
  if (part === undefined && scenario === undefined) return undefined;
  const selectedScenarios = new Set<AnyScenario>();
  for (const id of splitList(part)) {
    const namedPart = lab.parts.find((p) => p.id === id.toUpperCase());
    if (namedPart === undefined) {
      const problem = `${lab.slug} has no part ${JSON.stringify(id)}`;
      const allowed = lab.parts.map((p) => p.id);
      throw new UsageError({ problem, value: id, allowed, advice: 'give one of these letters' });
    }
    requirePartHasScenarios(lab, namedPart);
    for (const s of namedPart.scenarios) selectedScenarios.add(s);
  }
  for (const query of splitList(scenario)) {
    const lowerQuery = query.toLowerCase();
    const part = lab.parts.find(({ id }) => id.toLowerCase() === lowerQuery);
    if (part) requirePartHasScenarios(lab, part);
    else if (allPartsOf(lab).some(({ id }) => id.toLowerCase() === lowerQuery)) {
      const problem = `part ${query.toUpperCase()} of ${lab.slug} is not part of your course`;
      throw new UsageError({ problem, advice: 'lab list' });
    }
    const candidates = part?.scenarios ?? scenariosOf(lab);
    const exactMatches = candidates.filter((s) => s.id.toLowerCase() === lowerQuery);
    const prefixMatches = candidates.filter(
      (s) =>
        s.id.toLowerCase().startsWith(lowerQuery) || s.title.toLowerCase().startsWith(lowerQuery),
    );
    for (const s of exactMatches.length > 0 ? exactMatches : prefixMatches)
      selectedScenarios.add(s);
    if (prefixMatches.length === 0) rejectHunt(lab, requireScenario(lab, query));
  }
  return scenariosOf(lab).flatMap((s) => (selectedScenarios.has(s) ? [s.id] : []));
}

/** Rejects a part that has only questions, because it has no scenarios to run. */
function requirePartHasScenarios({ slug }: Lab, { id, scenarios }: Part): void {
  if (scenarios.length > 0) return;
  const problem = `part ${id} of ${slug} has no scenarios, only questions to answer`;
  throw new UsageError({ problem, advice: `lab explain ${slug}` });
}

/** Rejects the id of a hunt where a scenario was expected. */
function rejectHunt({ slug }: Lab, { id }: AnyScenario): never {
  const problem = `${id} of ${slug} is a hunt: it has no fixed seeds, and earns nothing`;
  throw new UsageError({ problem, advice: `lab hunt ${slug} ${id}` });
}

/** Splits a list such as `A, B4`. Spaces separate too, as PowerShell turns `A,B4` into `A B4`. */
export function splitList(list: string | undefined): string[] {
  return (list ?? '').split(/[\s,]+/).filter(Boolean);
}

export function selectSeeds(
  mode: 'test' | 'grade',
  { seed, seeds }: { seed?: number; seeds?: number },
): SeedChoice {
  if (seed !== undefined) return { list: [seed] };
  return seeds === undefined
    ? { mode }
    : { count: seeds, ...(mode === 'grade' && { isGrading: true }) };
}

/** Whether a test counts as a score: each scenario that runs must get at least its usual seeds. */
export function countsAsScore(
  lab: Lab,
  { seeds, only }: Pick<GradeOptions, 'seeds' | 'only'>,
): boolean {
  if ('mode' in seeds) return true;
  if (!('count' in seeds)) return false;
  return scenariosOf(lab)
    .filter(({ id }) => only?.includes(id) ?? true)
    .every((scenario) => seedCounts(lab, scenario).test <= seeds.count);
}

/** Parses `--with-reference raft` into the folders of the reference solutions, by slug. */
export function referenceFoldersOf(lab: Lab, option = 'none'): Record<string, string> {
  checkReferences([lab], option);
  return selectReferences(lab, splitList(option));
}

/** @throws {UsageError} if `--with-reference` names a lab that none of `labs` is built on */
export function checkReferences(labs: readonly Lab[], option = 'none'): void {
  const names = [...new Set(labs.map(({ slug }) => slug))].sort();
  const uses = [...new Set(labs.flatMap((lab) => lab.uses ?? []))];
  const slugs = option === 'none' ? [] : splitList(option);
  for (const slug of slugs) {
    if (uses.includes(slug)) continue;
    const problem = `${names.join(', ')} ${names.length > 1 ? 'are' : 'is'} not built on ${JSON.stringify(slug)}`;
    const advice = uses.length > 0 ? 'give one of these' : 'leave --with-reference out';
    throw new UsageError({ problem, value: slug, allowed: [...uses, 'none'], advice });
  }
}

/** The folders of the reference solutions of those `slugs` that this lab is built on. */
export function selectReferences(lab: Lab, slugs: readonly string[]): Record<string, string> {
  const usedSlugs = slugs.filter((slug) => lab.uses?.includes(slug));
  return Object.fromEntries(usedSlugs.map((slug) => [slug, requireSolution(slug)]));
}

/**
 * Like `referenceFoldersOf`, but remembers the option, and uses the remembered one if it is
 * omitted.
 */
export function resolveReferences(root: string, lab: Lab, option?: string): Record<string, string> {
  if (option === undefined)
    return referenceFoldersOf(lab, readState(root).labs[lab.slug]?.reference);
  const references = referenceFoldersOf(lab, option);
  updateState(root, (state) => {
    ensureLabState(state, lab.slug).reference = option;
  });
  return references;
}

/** Whether an argument looks like `B2`, which may stand in the place of the lab that was worked on last. */
export const isScenarioId = (arg: string | undefined): boolean => /^[a-z]\d+$/i.test(arg ?? '');
