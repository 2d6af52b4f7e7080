/**
 * One hash over the traces of a lab's reference solution: it changes when any event of any of its
 * runs does.
 */
import { createHash } from 'node:crypto';
import { type SimulatedLab, scenariosOf } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';

/**
 * Runs each scenario with the seeds 1 to `seedCount`. `notPassedCount` counts the runs that failed
 * or were undecided.
 */
export async function traceHashOf(
  lab: SimulatedLab,
  seedCount: number,
): Promise<{ hash: string; notPassedCount: number }> {
  const session = await openSession(lab, solutionFolder(lab.slug));
  const hash = createHash('sha256');
  let notPassedCount = 0;
  try {
    for (const scenario of scenariosOf(lab)) {
      for (let seed = 1; seed <= seedCount; seed++) {
        const { result } = await session.run(scenario, seed);
        hash.update(`${scenario.id} ${seed} ${result.traceHash}\n`);
        if (result.verdict !== 'passed') notPassedCount++;
      }
    }
  } finally {
    session.close();
  }
  return { hash: hash.digest('hex').slice(0, 16), notPassedCount };
}
