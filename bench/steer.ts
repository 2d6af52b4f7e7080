/**
 * Times a step of `lab steer`, back or forward, with five nodes. This includes
 * everything that is sent to the page: the run, its view, its events and its diagrams, as JSON.
 * Run: npm run bench -- steer
 */
import { runScriptToFrame } from '../grader/app/steering.ts';
import { asSimulated } from '../grader/lab/lab.ts';
import type { SteeringScript } from '../grader/lab/steering-script.ts';
import { solutionFolder } from '../grader/os/paths.ts';
import { openSession } from '../grader/runners/simulation/open.ts';
import { startSteering } from '../grader/steering/start.ts';
import { FIGURE_8 } from '../grader/testing/steering.ts';
import raft from '../labs/raft/lab.ts';

const lab = asSimulated(raft);
const session = await openSession(lab, solutionFolder('raft'));

/**
 * Goes forward through all steps and back again. Measures CPU time, which is independent of machine
 * load.
 */
async function measure(name: string, script: SteeringScript): Promise<void> {
  const prefixLengths = script.steps.map((_, i) => i + 1);
  const timesMs: number[] = [];
  let events = 0;
  for (const length of [...prefixLengths, ...prefixLengths.toReversed()]) {
    const startUsage = process.cpuUsage();
    const frame = await runScriptToFrame(
      session,
      { ...script, steps: script.steps.slice(0, length) },
      [lab],
    );
    JSON.stringify(frame);
    const { user, system } = process.cpuUsage(startUsage);
    if (frame.view.outcome.kind !== 'open') throw new Error(JSON.stringify(frame.view.outcome));
    timesMs.push((user + system) / 1000);
    events = Math.max(events, frame.data.events.length);
  }
  timesMs.sort((a, b) => a - b);
  const [medianMs = 0, worstMs = 0] = [timesMs[timesMs.length >> 1], timesMs.at(-1)];
  console.log(
    `${name.padEnd(24)}${String(events).padStart(6)} events   median ${medianMs.toFixed(0)} ms, worst ${worstMs.toFixed(0)} ms`,
  );
}

const start = await startSteering(session, { part: 'C', nodes: '5' });
if ('problem' in start) throw new Error(start.problem);
await runScriptToFrame(session, start.script, [lab]);
await measure('Figure 8', { ...start.script, steps: FIGURE_8 });
for (const atMs of [2000, 10_000]) {
  const steps = Array.from({ length: 8 }, () => ({ do: 'wait' }) as const);
  const longScript = { ...start.script, steps: [{ do: 'run', ms: atMs } as const, ...steps] };
  await measure(`after ${atMs / 1000} s of running`, longScript);
}
session.close();
