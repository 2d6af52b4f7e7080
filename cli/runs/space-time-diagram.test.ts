import { expect, test } from 'vitest';
import type { WireMessage } from '../../grader/sim/network.ts';
import type { TraceEvent } from '../../grader/trace/event.ts';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { drawSpaceTimeDiagram } from './space-time-diagram.ts';

const eventRecord = (atMs: number, node: string | undefined, details: TraceEvent) =>
  new TraceRecord(atMs, node, details);

function messageRecord(
  atMs: number,
  details: { kind: 'send' | 'deliver' } | { kind: 'drop'; why: string },
  envelope: Pick<WireMessage, 'from' | 'to' | 'method'> & { kind?: 'reply' },
): TraceRecord {
  const wire = {
    kind: 'request',
    ...envelope,
    body: { term: 1 },
    args: {},
    rpc: 1,
    sizeBytes: 10,
  } as const;
  const node = details.kind === 'send' ? envelope.from : envelope.to;
  return eventRecord(atMs, node, { ...details, wire, method: wire.method, message: 1 });
}

test('messages go from lane to lane, and what happens to a node is on its lane', () => {
  const method = 'ask-for vote';
  const trace = [
    eventRecord(0, 'n1', { kind: 'boot' }),
    messageRecord(150, { kind: 'send' }, { from: 'n1', to: 'n3', method }),
    messageRecord(153, { kind: 'deliver' }, { from: 'n1', to: 'n3', method }),
    messageRecord(155, { kind: 'deliver' }, { from: 'n3', to: 'n1', method, kind: 'reply' }),
    Object.assign(
      messageRecord(156, { kind: 'drop', why: 'cut' }, { from: 'n1', to: 'n2', method }),
      {
        summary: 't1',
      },
    ),
    eventRecord(157, 'n1', { kind: 'state', role: 'leader', term: 1 }),
    eventRecord(160, undefined, {
      kind: 'fault',
      words: 'isolate n1',
      fault: { do: 'isolate', node: 'n1' },
    }),
    eventRecord(170, 'n1', { kind: 'crash', lostOperations: 0, undoneNames: [] }),
  ];
  expect(drawSpaceTimeDiagram(trace, ['n1', 'n2', 'n3']).join('\n')).toMatchInlineSnapshot(`
    "          n1     n2     n3
       0.000   ○      │      │      n1 boots
       0.153   ├─────────────▶      ask-for vote
       0.155   ◀─────────────┤      ask-for vote reply
       0.156   ├─────✗│      │      ask-for vote t1 is lost
       0.157   ★      │      │      n1 is leader in term 1
       0.160   │      │      │      isolate n1
       0.170   ✗      │      │      n1 crashes"
  `);
});

test('never wider than 80 columns, with nine nodes as with one', () => {
  const nodes = Array.from({ length: 9 }, (_, i) => `n${i + 1}`);
  const trace = [
    messageRecord(123_456, { kind: 'deliver' }, { from: 'n1', to: 'n9', method: 'x'.repeat(90) }),
  ];
  for (const lanes of [nodes, ['n9']])
    for (const text of drawSpaceTimeDiagram(trace, lanes))
      expect(text.length).toBeLessThanOrEqual(80);
});
