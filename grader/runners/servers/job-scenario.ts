/** Loads what a worker needs for a job. */
import { type ServerLab, scenariosOf } from '../../lab/lab.ts';
import { loadDefinition } from '../../lab/load.ts';
import type { AnyServerScenario } from '../../lab/scenario.ts';
import { findBackend } from '../../servers/backend.ts';
import { loadSystem } from '../../servers/systems.ts';
import type { RunJob } from './isolated-runs.ts';

export async function loadJob(job: RunJob) {
  const lab = (await loadDefinition(job.lab, job.definition)) as ServerLab;
  const scenario = scenariosOf(lab).find(({ id }) => id === job.scenario) as AnyServerScenario;
  const [system, backend] = await Promise.all([loadSystem(lab.on), findBackend(lab.on)]);
  return { ...job, system, backend, scenario };
}
