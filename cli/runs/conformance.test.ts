/**
 * Tests trace validation on event orders that are rare in real runs: reordered replies, and
 * ill-timed crashes.
 */
import { expect, test } from 'vitest';
import type { WireMessage } from '../../grader/sim/network.ts';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { conformance as raft } from '../../labs/raft/checks/conformance.ts';
import { checkConformance } from './conformance.ts';

function sendAndDeliver(wire: WireMessage): TraceRecord[] {
  const details = { message: 0, method: wire.method, wire };
  return [
    new TraceRecord(0, wire.from, { kind: 'send', ...details }),
    new TraceRecord(0, wire.to, { kind: 'deliver', ...details }),
  ];
}

/** The events of a candidate's vote request to node c, and of the possible replies. */
function election(candidate: string, term: unknown) {
  const args = { term, lastLogIndex: 0, lastLogTerm: 0 };
  const commonFields = { method: 'requestVote', args, rpc: 1, sizeBytes: 0 };
  const reply = (body: object) =>
    sendAndDeliver({ ...commonFields, kind: 'reply', from: 'c', to: candidate, body });
  return {
    request: sendAndDeliver({
      ...commonFields,
      kind: 'request',
      from: candidate,
      to: 'c',
      body: args,
    }),
    granted: reply({ term, voteGranted: true }),
    denied: (voterTerm: number) => reply({ term: voterTerm, voteGranted: false }),
  };
}

const crash = [new TraceRecord(0, 'c', { kind: 'crash', lostOperations: 0, undoneNames: [] })];
const [aTerm1, bTerm1, bTerm2, bTerm3] = [
  election('a', 1),
  election('b', 1),
  election('b', 2),
  election('b', 3),
];

test.each([
  [
    'a vote that waits for the disk may be overtaken',
    [aTerm1.request, bTerm2.request, bTerm2.granted, aTerm1.granted],
    undefined,
  ],
  [
    'so may a refusal, while its request comes again',
    [
      bTerm2.request,
      aTerm1.request,
      bTerm3.request,
      bTerm3.granted,
      aTerm1.request,
      aTerm1.denied(2),
    ],
    undefined,
  ],
  [
    'a crash may lose a term that only a refusal has named',
    [bTerm2.request, bTerm2.denied(2), crash, aTerm1.request, aTerm1.granted],
    undefined,
  ],
  [
    'a crash may not lose a vote',
    [aTerm1.request, aTerm1.granted, crash, bTerm1.request, bTerm1.granted],
    'c votes for b in term 1, in which it has voted for a',
  ],
  [
    'a field that is no number is named',
    [election('a', '1').request],
    'term is "1", and must be a whole number of at least 0',
  ],
])('%s', (_, events, evidence) => {
  const { deviation } = checkConformance(raft, { trace: events.flat(), names: ['a', 'b', 'c'] });
  expect(deviation?.evidence).toBe(evidence);
});
