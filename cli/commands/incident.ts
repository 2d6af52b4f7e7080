import { join } from 'node:path';
import { wrap } from '../../grader/results/text.ts';
import { findBackend, missingCapabilities } from '../../grader/servers/backend.ts';
import { defineCommand } from '../command.ts';
import {
  allIncidents,
  type Candidate,
  drawSeed,
  findOpenIncident,
  inOrderOfDraw,
} from '../incident/draw.ts';
import { formatPage } from '../incident/page.ts';
import { BACKEND_OPTION, useBackend } from '../options.ts';
import { listClusters, type RunningCluster, startDaemon } from '../servers/daemons.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { INCIDENT, openIncident, readOutcomes } from '../workspace/incidents.ts';
import { startedLabs } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'be paged with a symptom on real servers, and find the cause',
  arguments: {
    among: { type: 'optional', help: 'a system or a lab (default: all that run here)' },
  },
  options: {
    started: { type: 'flag', help: 'only from the labs that you have started' },
    backend: BACKEND_OPTION,
  },
  async run(ui, { among, started, backend }) {
    useBackend(backend);
    const root = findWorkspace();
    const running = listClusters(root).find(({ lab }) => lab === INCIDENT);
    if (running) ui.err(`lab: this incident is still up; ${ui.command} down ${INCIDENT} ends it`);
    const cluster =
      running ?? (await start(ui, root, await candidatesOf(root, among?.toLowerCase(), started)));
    if (cluster === undefined) return 3;
    ui.out(...(await formatPage(ui, cluster, await findOpenIncident(root))));
    return 0;
  },
});

/** @throws {UsageError} if there is none */
async function candidatesOf(root: string, among?: string, started?: boolean): Promise<Candidate[]> {
  const all = await allIncidents();
  const named = all.filter(({ lab }) =>
    [undefined, lab.on, lab.on.split('-')[0], lab.slug].includes(among),
  );
  if (named.length === 0)
    throw new UsageError({
      problem: `${JSON.stringify(among)} is no system or lab with incidents`,
      value: among,
      allowed: [...new Set(all.map(({ lab }) => lab.on))],
      advice: 'name one of these, or nothing',
    });
  const slugs = startedLabs(root).map(({ slug }) => slug);
  const chosen = named.filter(({ lab }) => !started || slugs.includes(lab.slug));
  if (chosen.length > 0) return chosen;
  throw new UsageError({
    problem: 'none of the labs that you have started has incidents',
    advice: 'leave out --started',
  });
}

async function firstThatRuns(candidates: readonly Candidate[]): Promise<Candidate | undefined> {
  for (const candidate of candidates) {
    const { requires = [] } = candidate.scenario;
    const backend = await findBackend(candidate.lab.on, requires).catch(() => undefined);
    if (backend && missingCapabilities(backend, requires).length === 0) return candidate;
  }
  return undefined;
}

/** Undefined, after a message, if the cluster does not start. */
async function start(
  ui: Ui,
  root: string,
  candidates: readonly Candidate[],
): Promise<RunningCluster | undefined> {
  ui.err('lab: drawing an incident …');
  const outcomes = readOutcomes(root);
  const ordered = inOrderOfDraw(candidates, outcomes);
  // If none runs yet, starting one fetches its image, or says what to install.
  const { lab, scenario } = (await firstThatRuns(ordered)) ?? (ordered[0] as Candidate);
  const seed = drawSeed({ lab, scenario }, outcomes);
  const id = { lab: lab.slug, scenario: scenario.id, seed };
  const options = { ...id, recordDir: join(root, '.lab', 'servers', INCIDENT), isIncident: true };
  try {
    const cluster = await startDaemon(root, options, (text) =>
      ui.err(...wrap(`lab: starting ${text}`, 80)),
    );
    const { symptom = '', rules } = scenario.incident ?? {};
    openIncident(root, { symptom, rules, pagedAtMs: Date.now() });
    return cluster;
  } catch (error) {
    ui.err(
      ...wrap(`lab: ${(error as Error).message}`, 80),
      `  do: ${ui.command} doctor says what works here`,
    );
    return undefined;
  }
}
