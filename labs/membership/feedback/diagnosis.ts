/**
 * The diagnosis for a member that was wrongly declared dead. The observer's earlier views of it
 * show which step made the mistake.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { eventEntry } from '../../kit/exchanges.ts';
import { PATIENCE_MS } from '../contract.ts';

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (!['false-death', 'leaver-dead'].includes(finding.ruleId)) return undefined;
  const [node, of] = about.nodes;
  const viewIn = ({ facts }: (typeof trace)[number]) => {
    const view = facts.emitted?.value as { of: string; state: string } | undefined;
    return view?.of === of ? view?.state : undefined;
  };
  const history = trace.filter(
    (record) =>
      record.node === node &&
      (viewIn(record) || record.kind === 'pause' || record.kind === 'resume'),
  );
  const diagnosis = {
    title: `What ${node} has thought of ${of}`,
    moments: history.slice(-5).map(eventEntry),
  };
  if (finding.ruleId === 'leaver-dead') return diagnosis;
  const before = history.slice(0, -1);
  const views = before.flatMap((record) => viewIn(record) ?? []);
  const last = before.at(-1);
  const sinceMs = finding.atMs - (last?.atMs ?? 0);
  if (last?.kind === 'resume' && sinceMs < PATIENCE_MS)
    return {
      ...diagnosis,
      lookAt: `${node} has just been paused itself: does that time count against a suspect?`,
    };
  if (!views.includes('suspect'))
    return {
      ...diagnosis,
      lookAt: `${node} has never suspected ${of}: what follows from a probe that fails?`,
    };
  if (views.at(-1) === 'alive')
    return {
      ...diagnosis,
      lookAt: 'the suspicion had been refuted: what ends its timer, or what does that check?',
    };
  if (sinceMs < PATIENCE_MS)
    return {
      ...diagnosis,
      lookAt: 'this suspicion has had little time: which suspicion does its timer belong to?',
    };
  return {
    ...diagnosis,
    lookAt: `${of} has not refuted this suspicion: does it hear of it, and what makes its answer win against it?`,
  };
}
