/** Diagnoses a lack of progress by what became of the proposers' ballots. */
import type { FailedRun, TimelineEntry } from 'faultlab';
import { between } from '../../kit/exchanges.ts';
import { formatBallot } from '../checks/format.ts';
import { listNodes, type Phase, phaseEntry, phasesOf, retryEntry, SILENCE_MS } from './phases.ts';

/** The phases of one ballot. */
type Attempt = [Phase, ...Phase[]];

const isRefused = ({ replies }: Phase) => replies.some(({ body }) => body.ok === false);
const ballotOf = ({ args }: Phase) => formatBallot(args.ballot);

/**
 * Shows the first ballot that was active after progress became due, one later ballot, and how the
 * others ended. If none was active in that period, shows the last ballot before it.
 */
export function ballotTimeline({ about, finding, trace }: FailedRun): TimelineEntry[] {
  const phases = phasesOf(trace, about.nodes);
  const byBallot = new Map<string, Attempt>();
  for (const phase of phases) {
    const ballot = byBallot.get(ballotOf(phase));
    if (ballot) ballot.push(phase);
    else byBallot.set(ballotOf(phase), [phase]);
  }
  const ballots = [...byBallot.values()];
  const [first = ballots.at(-1), ...later] = ballots.filter((ballot) =>
    ballot.some(({ calls }) => calls.some(between(about.sinceMs))),
  );
  if (first === undefined) return [];
  // One refusal is normal, so prefer a ballot that is stuck without any. Otherwise show the next
  // attempt.
  const isStuck = (ballot: Attempt) =>
    !ballot.some(isRefused) && finding.atMs - ballot[0].atMs > SILENCE_MS;
  const second =
    later.find(isStuck) ?? later.find(([{ node }]) => node === first[0].node) ?? later[0];
  const moments = [first, second ?? []].flatMap((ballot) => {
    const accepts = ballot.filter(({ method }) => method === 'accept');
    return [
      ballot.find(({ method }) => method === 'prepare'),
      accepts.find(isRefused) ?? accepts[0],
    ].flatMap((phase) =>
      phase ? [phaseEntry(phase), ...retryEntry(phase, trace, about.sinceMs)] : [],
    );
  });
  const lastMs = phases.reduce((ms, { calls }) => Math.max(ms, calls.at(-1)?.atMs ?? 0), 0);
  const silence = {
    atMs: lastMs,
    text: `no prepare or accept from ${listNodes(about.nodes)} after this`,
  };
  return [
    ...moments,
    ...otherBallotsEntry(
      later.filter((ballot) => ballot !== second),
      moments.at(-1)?.atMs ?? 0,
    ),
    ...(finding.atMs - lastMs > SILENCE_MS ? [silence] : []),
  ];
}

/** `other ballots, up to 38.p3: 17 refused in phase 1`, not placed before `notBeforeMs`. */
function otherBallotsEntry(ballots: readonly Attempt[], notBeforeMs: number): TimelineEntry[] {
  const [first, last] = [ballots[0]?.[0], ballots.at(-1)?.[0]];
  if (first === undefined || last === undefined) return [];
  const endings = ballots.map((ballot) => {
    const refused = ballot.findLast(isRefused);
    return refused ? `refused in phase ${refused.method === 'prepare' ? 1 : 2}` : 'not refused';
  });
  const counts = [...new Set(endings)].map(
    (ending) => `${endings.filter((other) => other === ending).length} ${ending}`,
  );
  return [
    {
      atMs: Math.max(first.atMs, notBeforeMs),
      text: `other ballots, up to ${ballotOf(last)}: ${counts.join(', ')}`,
    },
  ];
}
