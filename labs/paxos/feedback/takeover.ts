/**
 * Diagnoses a leader that is stuck at a slot, by what it did in its ballot: what the promises
 * reported, for which slots it then proposed, and what became of that one. Its mistake is usually
 * made in these first steps, long before the log is seen to be stuck.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { formatBallot } from '../checks/format.ts';
import type { Slot } from '../contract.ts';
import { phaseEntry, phasesOf, retryEntry } from './phases.ts';

const RANGES_MAX = 5;

/** `about.keys` has the leader's ballot and the slot, or nothing if the leader is not stuck. */
export function diagnoseStuckLeader({ about, trace }: FailedRun): Diagnosis | undefined {
  if (about.keys.length === 0) return undefined;
  const [ballot, slot] = [about.keys[0], Number(about.keys[1])];
  const phases = phasesOf(trace, about.nodes).filter(
    ({ args }) => formatBallot(args.ballot) === ballot,
  );
  const slots = phases.flatMap(({ args }) => ('slot' in args ? args.slot : []));
  const shown = new Set([
    phases.find(({ method }) => method === 'prepare'),
    phases.find(({ args }) => 'slot' in args && args.slot === slot),
    phases.find(({ replies }) => replies.some(({ body }) => body.ok === false)),
  ]);
  return {
    title: `In ballot ${ballot}, ${about.nodes} proposed for ${formatSlots(slots) || 'no slot'}${slots.includes(slot) ? '' : `, not for #${slot}`}`,
    moments: [...shown].flatMap((phase) =>
      phase ? [phaseEntry(phase, slot), ...retryEntry(phase, trace, 0)] : [],
    ),
  };
}

/** `#0, #2–#5` */
function formatSlots(slots: readonly Slot[]): string {
  const slotSet = new Set(slots);
  const rangeStarts = [...slotSet].filter((slot) => !slotSet.has(slot - 1)).sort((a, b) => a - b);
  const ranges = rangeStarts.map((first) => {
    let last = first;
    while (slotSet.has(last + 1)) last++;
    return last === first ? `#${first}` : `#${first}–#${last}`;
  });
  return [...ranges.slice(0, RANGES_MAX), ...(ranges.length > RANGES_MAX ? ['…'] : [])].join(', ');
}
