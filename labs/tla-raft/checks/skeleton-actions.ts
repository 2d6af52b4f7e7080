/** The skeleton's actions stay enabled: a specification without them hides behaviours of Raft. */
import type { ModelCheck } from 'faultlab';
import { clauses } from './clauses.ts';

const EVIDENCE_BY_CLAIM = {
  CanCampaign: 'a node that does not lead cannot campaign',
  CanUpdateTerm: 'a node cannot adopt the later term of another',
  CanRestart: 'a node cannot restart',
  CanPropose: 'a leader cannot take a command',
};

export const skeletonActionRulesIn = (constants: Record<string, string>): ModelCheck[] =>
  Object.entries(EVIDENCE_BY_CLAIM).map(([claim, evidence]) => ({
    properties: [claim],
    constants,
    expect: 'allow',
    clause: clauses.givenActions,
    evidence,
    hint: 'is the action still in Next, with only the conditions that it had?',
  }));
