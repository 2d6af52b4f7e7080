/** The region does not come back: counts of the last minute say whether the tasks or the datastore are to blame. */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, type Trace } from '../../labs/kit/exchanges.ts';

const LATELY_MS = 60_000;
const IDLE_MAX_MS = 5000;
/** Dozens of tasks that wait and keep asking are refused more often than this. */
const REFUSALS_MIN = 100;

interface Starts {
  /** The most tasks that were starting at the same time. */
  readonly most: number;
  readonly begun: number;
  readonly killed: number;
  readonly withoutPlace: number;
  /** The longest time from getting a place to using it. */
  readonly idleMs: number;
}

export function closeUp({ finding: { ruleId, atMs }, trace }: FailedRun): Diagnosis | undefined {
  if (ruleId !== 'herd') return undefined;
  const isLately = between(atMs - LATELY_MS);
  const answers = trace
    .filter(isLately)
    .flatMap(({ kind, facts: { wire } }) =>
      kind === 'send' && wire?.method === 'mayStart' && wire.kind === 'reply' ? wire : [],
    );
  const granted = answers.filter(({ body }) => body === true).length;
  const askers = new Set(answers.map(({ to }) => to)).size;
  const starts = startsIn(trace, isLately);
  const texts = [
    `${askers} tasks asked for a place: ${granted} × yes, ${answers.length - granted} × no`,
    `${starts.begun} starts began, ${starts.withoutPlace} of them without a yes; at most ${starts.most} read at the same time`,
  ];
  return {
    title: `In the last ${LATELY_MS / 1000} s`,
    moments: texts.map((text) => ({ atMs, text })),
    lookAt: question(starts, answers.length, granted),
  };
}

function startsIn(trace: Trace, isLately: ReturnType<typeof between>): Starts {
  const starts = { most: 0, begun: 0, killed: 0, withoutPlace: 0, idleMs: 0 };
  const starting = new Set<NodeId>();
  const grantedMs = new Map<NodeId, number>();
  for (const record of trace) {
    const { atMs, node = '', kind, facts } = record;
    const { wire, emitted } = facts;
    if (kind === 'deliver' && wire?.method === 'mayStart' && wire.body === true)
      grantedMs.set(node, atMs);
    if (kind === 'crash' || emitted?.name === 'up' || emitted?.name === 'down')
      starting.delete(node);
    if (emitted?.name === 'starting') starting.add(node);
    if (isLately(record)) starts.most = Math.max(starts.most, starting.size);
    if (
      isLately(record) &&
      (emitted?.value as { reason?: string } | undefined)?.reason === 'too-slow'
    )
      starts.killed++;
    if (emitted?.name !== 'starting') continue;
    const sinceMs = grantedMs.get(node);
    grantedMs.delete(node);
    if (!isLately(record)) continue;
    starts.begun++;
    if (sinceMs === undefined) starts.withoutPlace++;
    else starts.idleMs = Math.max(starts.idleMs, atMs - sinceMs);
  }
  return starts;
}

function question(starts: Starts, answers: number, granted: number): string {
  const { most, killed, withoutPlace, idleMs } = starts;
  if (withoutPlace > 0 && answers === 0)
    return 'tasks start without asking: how far do their pauses spread them, and who else could say when it is their turn?';
  if (withoutPlace > 0) return 'some tasks start without a yes: what ends their wait for one?';
  if (killed > 0)
    return `the datastore lets in more than can be ready in time: how many places does it give, to whom, and when does it take one for free?`;
  if (idleMs > IDLE_MAX_MS)
    return `a task has held its place for ${Math.round(idleMs / 1000)} s before it used it: what does it wait for after the yes?`;
  if (answers - granted < REFUSALS_MIN)
    return 'the tasks that wait hardly ask: when does a task ask again after a no, or after no answer?';
  return `tasks ask and are refused, while at most ${most} read: how many places has the datastore, whom does it count, and what frees one?`;
}
