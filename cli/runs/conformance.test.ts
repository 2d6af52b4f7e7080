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
  const common = { method: 'requestVote', args, sizeBytes: 0 };
  const reply = (body: object) =>
    sendAndDeliver({ ...common, kind: 'reply', from: 'c', to: candidate, body });
  return {
    request: sendAndDeliver({ ...common, kind: 'request', from: candidate, to: 'c', body: args }),
    granted: reply({ term, voteGranted: true }),
    denied: (own: number) => reply({ term: own, voteGranted: false }),
  };
}

const crash = [new TraceRecord(0, 'c', { kind: 'crash', lostOperations: 0, undoneNames: [] })];
const [a1, b1, b2, b3] = [election('a', 1), election('b', 1), election('b', 2), election('b', 3)];

test.each([
  [
    'a vote that waits for the disk may be overtaken',
    [a1.request, b2.request, b2.granted, a1.granted],
    undefined,
  ],
  [
    'so may a refusal, while its request comes again',
    [b2.request, a1.request, b3.request, b3.granted, a1.request, a1.denied(2)],
    undefined,
  ],
  [
    'a crash may lose a term that only a refusal has named',
    [b2.request, b2.denied(2), crash, a1.request, a1.granted],
    undefined,
  ],
  [
    'a crash may not lose a vote',
    [a1.request, a1.granted, crash, b1.request, b1.granted],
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
