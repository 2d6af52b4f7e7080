/**
 * Orders of events that are rare in real runs: replies that overtake each other, and ill-timed
 * crashes.
 */
import { expect, test } from 'vitest';
import type { WireMessage } from '../../grader/sim/network.ts';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { conformance as raft } from '../../labs/raft/checks/conformance.ts';
import { checkConformance } from './conformance.ts';

function sendAndDeliver(wire: WireMessage): TraceRecord[] {
  const facts = { message: 0, method: wire.method, wire };
  return [
    new TraceRecord(0, wire.from, { kind: 'send', ...facts }),
    new TraceRecord(0, wire.to, { kind: 'deliver', ...facts }),
  ];
}

/** The events of a candidate's vote request to node c, and of the possible replies. */
function election(candidate: string, term: unknown) {
  const args = { term, lastLogIndex: 0, lastLogTerm: 0 };
  const common = { method: 'requestVote', args, sizeBytes: 0 };
  const reply = (body: object) =>
    sendAndDeliver({ ...common, kind: 'reply', from: 'c', to: candidate, body });
  return {
    asks: sendAndDeliver({ ...common, kind: 'request', from: candidate, to: 'c', body: args }),
    yes: reply({ term, voteGranted: true }),
    no: (own: number) => reply({ term: own, voteGranted: false }),
  };
}

const crash = [new TraceRecord(0, 'c', { kind: 'crash', lostOperations: 0, undoneNames: [] })];
const [a1, b1, b2, b3] = [election('a', 1), election('b', 1), election('b', 2), election('b', 3)];

test.each([
  [
    'a vote that waits for the disk may be overtaken',
    [a1.asks, b2.asks, b2.yes, a1.yes],
    undefined,
  ],
  [
    'so may a refusal, while its request comes again',
    [b2.asks, a1.asks, b3.asks, b3.yes, a1.asks, a1.no(2)],
    undefined,
  ],
  [
    'a crash may lose a term that only a refusal has named',
    [b2.asks, b2.no(2), crash, a1.asks, a1.yes],
    undefined,
  ],
  [
    'a crash may not lose a vote',
    [a1.asks, a1.yes, crash, b1.asks, b1.yes],
    'c votes for b in term 1, in which it has voted for a',
  ],
  [
    'a field that is no number is named',
    [election('a', '1').asks],
    'term is "1", and must be a whole number of at least 0',
  ],
])('%s', (_, events, evidence) => {
  const { deviation } = checkConformance(raft, { trace: events.flat(), names: ['a', 'b', 'c'] });
  expect(deviation?.evidence).toBe(evidence);
});
