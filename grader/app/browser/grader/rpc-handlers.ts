/**
 * The RPCs from a page to the grader's Web Worker, other than grading. Each function runs in the
 * worker, with the session of its connection. Its argument and its result are cloned.
 */

import { describeLeads } from '../../../grading/leads.ts';
import { replayInSession } from '../../../grading/replay-run.ts';
import { findScenario, type SimulatedLab, scenariosOf } from '../../../lab/lab.ts';
import type { SteeringScript } from '../../../lab/steering-script.ts';
import { recordRun } from '../../../notes/record.ts';
import type { RunToStore } from '../../../notes/stored-run.ts';
import type { AnswersFile } from '../../../questions/answers.ts';
import { buildQuestionSheet } from '../../../questions/sheet.ts';
import { describeShrinking } from '../../../report/terminal.ts';
import type { ShrinkResult } from '../../../results/report.ts';
import type { SimulationSession } from '../../../runners/simulation/session.ts';
import { isShorter, shrink } from '../../../runners/simulation/shrink.ts';
import { type StartRequest, startSteering } from '../../../steering/start.ts';
import { probesIn } from '../../../submission/probes.ts';
import { stateDiagramOf } from '../../../trace/state-table.ts';
import { runPageData } from '../../../viewer/run/convert.ts';
import type { RunPageData } from '../../../viewer/run/data.ts';
import { runScriptToFrame } from '../../steering.ts';
import { withUsedLabs } from './labs.ts';

interface RunId {
  readonly scenario: string;
  readonly seed: number;
}

interface ReplayRequest extends RunId {
  /** Replayed instead of the full run if it is shorter. */
  readonly shrunk?: ShrinkResult | undefined;
}

export const RPC_HANDLERS = {
  /** Undefined if the run passes. */
  shrink: (session: SimulationSession, { scenario, seed }: RunId) =>
    shrink(session, scenarioOf(session.lab, scenario), seed),

  async replay(session: SimulationSession, run: ReplayRequest): Promise<RunPageData> {
    const { lab } = session;
    const { id, title } = scenarioOf(lab, run.scenario);
    const shrunk = run.shrunk && isShorter(run.shrunk) ? run.shrunk : undefined;
    const replayOptions = { scenario: id, seed: run.seed, ...(shrunk && { plan: shrunk.plan }) };
    const replay = await replayInSession(session, replayOptions, await withUsedLabs(lab));
    return runPageData({
      replay,
      // A site holds no solution, so all files are the student's or given.
      sources: replay.sources,
      stateDiagram: stateDiagramOf(lab),
      title,
      lab: lab.title,
      scenario: id,
      command: '',
      ...(shrunk && { shrunk: describeShrinking(shrunk) }),
    });
  },

  leads: describeLeads,

  record: async (session: SimulationSession, run: RunToStore) =>
    recordRun(session, run, await withUsedLabs(session.lab)),

  /** The ids of the probes that a run reaches; see `submission/probes.ts`. */
  async probes(session: SimulationSession, { scenario, seed }: RunId): Promise<number[]> {
    const { trace } = await session.run(scenarioOf(session.lab, scenario), seed, {
      keepTrace: true,
    });
    return probesIn(trace) ?? [];
  },

  scenarioIds: ({ lab }: SimulationSession, _: undefined) => scenariosOf(lab).map(({ id }) => id),

  startSteering: (session: SimulationSession, request: StartRequest) =>
    startSteering(session, request),

  steer: async (session: SimulationSession, script: SteeringScript) =>
    runScriptToFrame(session, script, await withUsedLabs(session.lab)),

  questions: (session: SimulationSession, answers: AnswersFile | undefined) =>
    buildQuestionSheet(session, session.lab, { answers }),
};

function scenarioOf(lab: SimulatedLab, id: string) {
  const scenario = findScenario(lab, id);
  if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
  return scenario;
}
