/**
 * `lab explain --events B4`: prints a run with the event numbers that questions and write-ups use.
 */
import { withSession } from '../../grader/grading/replay.ts';
import type { SimulatedLab } from '../../grader/lab/lab.ts';
import { RecordedRun } from '../../grader/questions/recorded-run.ts';
import { explainedRuns } from '../../grader/questions/sheet.ts';
import { formatBareSeconds } from '../../grader/results/text.ts';
import { nodeIdsFor } from '../../grader/runners/simulation/run.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { filterEvents, fullTextOf, type TraceFilter } from '../runs/trace.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';

const COLUMNS = 80;

interface SubmissionTarget {
  readonly lab: string;
  readonly submission: string;
  readonly uses: Readonly<Record<string, string>>;
}

export async function showEvents(
  ui: Ui,
  lab: SimulatedLab,
  target: SubmissionTarget,
  filter: TraceFilter & { readonly events?: string | true },
): Promise<number> {
  const runs = explainedRuns(lab);
  const ids = [...new Set(runs.map(({ scenario }) => scenario.id))];
  const scenarioId = typeof filter.events === 'string' ? filter.events.toUpperCase() : ids[0];
  const explainedRun = runs.find(({ scenario }) => scenario.id === scenarioId);
  if (explainedRun === undefined) {
    const problem = `nothing is asked about ${JSON.stringify(filter.events)}`;
    throw new UsageError({ problem, allowed: ids, advice: 'give one of these runs' });
  }
  const { scenario, seed } = explainedRun;
  const nodeIds = nodeIdsFor(lab, scenario, seed);
  if (filter.node !== undefined && !nodeIds.includes(filter.node)) {
    const problem = `${scenario.id} has no node ${JSON.stringify(filter.node)}`;
    throw new UsageError({ problem, allowed: nodeIds, advice: 'give one of these names' });
  }
  const run = await withSession(target, (session) => RecordedRun.record(session, scenario, seed));
  const matchingEvents = filterEvents(run.events, filter);
  const width = `#${run.events.length}`.length;
  for (const event of matchingEvents) {
    const { number, atMs, node = '', kind } = event;
    const text = filter.full ? fullTextOf(event) : event.text;
    const line = `${`#${number}`.padStart(width)} ${formatBareSeconds(atMs).padStart(8)}  ${node.padEnd(3)} ${kind.padEnd(8)} ${text}`;
    ui.out(filter.full ? line : truncate(line, COLUMNS));
  }
  const viewCommand = `${ui.command} view ${lab.slug} ${scenario.id} --seed ${seed} --whole`;
  ui.out(
    '',
    `${matchingEvents.length} of ${run.events.length} events   --node, --from, --until, --follow, --without, --full`,
  );
  ui.out(`as a page: ${viewCommand}`);
  return 0;
}
