/** A member was declared dead wrongly: what its observer had thought of it before says which step did that. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { toldEvent } from '../kit/exchanges.ts';
import { PATIENCE_MS } from './contract.ts';

export function closeUp({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (!['false-death', 'leaver-dead'].includes(finding.ruleId)) return undefined;
  const [node, of] = about.nodes;
  const viewIn = ({ facts }: (typeof trace)[number]) => {
    const view = facts.emitted?.value as { of: string; state: string } | undefined;
    return view?.of === of ? view?.state : undefined;
  };
  const own = trace.filter(
    (one) => one.node === node && (viewIn(one) || one.kind === 'pause' || one.kind === 'resume'),
  );
  const told = {
    title: `What ${node} has thought of ${of}`,
    moments: own.slice(-5).map(toldEvent),
  };
  if (finding.ruleId === 'leaver-dead') return told;
  const before = own.slice(0, -1);
  const views = before.flatMap((one) => viewIn(one) ?? []);
  const last = before.at(-1);
  const sinceMs = finding.atMs - (last?.atMs ?? 0);
  if (last?.kind === 'resume' && sinceMs < PATIENCE_MS)
    return {
      ...told,
      lookAt: `${node} has just been paused itself: does that time count against a suspect?`,
    };
  if (!views.includes('suspect'))
    return {
      ...told,
      lookAt: `${node} has never suspected ${of}: what follows from a probe that fails?`,
    };
  if (views.at(-1) === 'alive')
    return {
      ...told,
      lookAt: 'the suspicion had been refuted: what ends its timer, or what does that check?',
    };
  if (sinceMs < PATIENCE_MS)
    return {
      ...told,
      lookAt: 'this suspicion has had little time: which suspicion does its timer belong to?',
    };
  return {
    ...told,
    lookAt: `${of} has not refuted this suspicion: does it hear of it, and what makes its answer win against it?`,
  };
}
