/** Chooses the next incident. */
import { course, loadAllLabs } from '../../grader/lab/catalog.ts';
import { isServerLab, type ServerLab, scenariosOf, seedCounts } from '../../grader/lab/lab.ts';
import type { AnyServerScenario, PagerMessage } from '../../grader/lab/scenario.ts';
import { UsageError } from '../terminal/errors.ts';
import {
  type IncidentId,
  isSameIncident,
  type OpenIncident,
  type Outcome,
  type PagedIncident,
  readOpenIncident,
} from '../workspace/incidents.ts';

export interface Candidate {
  readonly lab: ServerLab;
  readonly scenario: AnyServerScenario;
}

/** The scenarios of all labs that can page somebody. */
export async function allIncidents(): Promise<Candidate[]> {
  const labs = (await loadAllLabs()).labs.filter(isServerLab);
  return labs.flatMap((lab) =>
    scenariosOf(lab)
      .filter(({ byHand, incident }) => byHand && incident !== undefined)
      .map((scenario) => ({ lab, scenario })),
  );
}

/**
 * The order in which to try them: new ones at random, then those that were never solved, then the
 * rest. Among known ones the oldest comes first, as its cause is the best forgotten.
 */
export function inOrderOfDraw(
  candidates: readonly Candidate[],
  outcomes: readonly Outcome[],
  random: () => number = Math.random,
): Candidate[] {
  const ranked = candidates.map((candidate) => {
    const id = { lab: candidate.lab.slug, scenario: candidate.scenario.id };
    const tries = outcomes.filter((outcome) => isSameIncident(outcome, id));
    const isSolved = tries.some(({ isSolved }) => isSolved);
    return { candidate, isSolved, lastMs: tries.at(-1)?.pagedAtMs ?? random() };
  });
  return ranked
    .toSorted((a, b) => Number(a.isSolved) - Number(b.isSolved) || a.lastMs - b.lastMs)
    .map(({ candidate }) => candidate);
}

/** A variant that the person has not met yet, or else the one that they met longest ago. */
export function drawSeed({ lab, scenario }: Candidate, outcomes: readonly Outcome[]): number {
  const tries = outcomes.filter((outcome) =>
    isSameIncident(outcome, { lab: lab.slug, scenario: scenario.id }),
  );
  const ranked = Array.from({ length: seedCounts(lab, scenario).grade }, (_, i) => {
    return {
      seed: i + 1,
      lastMs: tries.findLast(({ seed }) => seed === i + 1)?.pagedAtMs ?? Math.random(),
    };
  });
  return ranked.reduce((a, b) => (b.lastMs < a.lastMs ? b : a)).seed;
}

/** What a scenario pages with, if it is still an incident of its lab. */
export async function messageOf(id: IncidentId): Promise<PagerMessage | undefined> {
  const lab = await course.find(({ slug }) => slug === id.lab)?.load();
  const scenarios = lab && isServerLab(lab) ? scenariosOf(lab) : [];
  return scenarios.find((scenario) => scenario.id === id.scenario)?.incident;
}

/**
 * The page of the incident whose cluster is up. `run` is set if version 1.0 has opened it.
 * @throws {UsageError} if that is unknown
 */
export async function findOpenIncident(
  root: string,
): Promise<OpenIncident & { readonly run?: PagedIncident }> {
  const open = readOpenIncident(root);
  if (open && 'symptom' in open) return open;
  const message = open && (await messageOf(open));
  if (open && message) return { ...message, pagedAtMs: open.pagedAtMs, run: open };
  throw new UsageError({
    problem: '.lab/incidents/open does not say which incident is up',
    advice: 'lab down incident, then lab incident',
  });
}
