/**
 * Measures one engine for `versus.ts`, in a process of its own. Labs, solutions and planted bugs are those of the
 * old commit for both engines, so that they do the same work.
 */
import type { Mutant, Scenario, SimulatedLab } from 'faultlab';
import type { Session } from '../../grader/runners/simulation/session.ts';
import type { shrink } from '../../grader/runners/simulation/shrink.ts';
import { lab as unwatched, workload } from './raft.ts';

interface Subject {
  open(lab: SimulatedLab, edits?: Mutant['edit']): Promise<Session>;
  readonly shrink: typeof shrink;
  readonly raft: SimulatedLab;
  readonly mutants: readonly Mutant[];
  readonly outage: SimulatedLab;
}

const scenariosOf = (lab: SimulatedLab) => lab.parts.flatMap((part) => part.scenarios);

async function cpuSecondsOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

async function rates(session: Session, scenarios: Scenario[], seeds: number, keepTrace = false) {
  let events = 0;
  let virtualMs = 0;
  const cpuS = await cpuSecondsOf(async () => {
    for (const scenario of scenarios) {
      for (let seed = 1; seed <= seeds; seed++) {
        const { result } = await session.run(scenario, seed, { keepTrace });
        if (result.verdict !== 'passed') throw new Error(JSON.stringify(result));
        events += result.events;
        virtualMs += result.virtualMs;
      }
    }
  });
  return { events: events / cpuS, virtualS: virtualMs / 1000 / cpuS };
}

async function eventsPerS({ open }: Subject, keepTrace: boolean): Promise<number> {
  const session = await open(unwatched);
  await rates(session, [workload(50)], 20, keepTrace);
  return (await rates(session, [workload(50)], 50, keepTrace)).events;
}

/** The first failure of each planted bug that a random scenario is to find. */
async function shrinkingS({ open, shrink, raft, mutants }: Subject): Promise<number> {
  let cpuS = 0;
  for (const { killedBy, edit } of mutants) {
    const scenario = scenariosOf(raft).find(({ id, plan }) => id === killedBy && plan);
    if (scenario === undefined) continue;
    const session = await open(raft, edit);
    for (let seed = 1; seed <= 20; seed++) {
      if ((await session.run(scenario, seed)).result.verdict !== 'failed') continue;
      cpuS += await cpuSecondsOf(() => shrink(session, scenario, seed));
      break;
    }
    session.close();
  }
  return cpuS;
}

export const MEASURES = {
  events: (subject: Subject) => eventsPerS(subject, false),
  traced: (subject: Subject) => eventsPerS(subject, true),
  fleet: async ({ open, outage }: Subject) =>
    (await rates(await open(outage), scenariosOf(outage), 2)).virtualS,
  shrinking: shrinkingS,
};
