import { expect, test } from 'vitest';
import type { TraceEvent } from './event.ts';
import { TraceBuffer, TraceRecord } from './trace.ts';

test('a trace has the same hash whether it is kept or not', () => {
  const hashes = [true, false].map((isRecording) => {
    const trace = new TraceBuffer(isRecording);
    trace.addToHash(1, 10, 2, 3);
    trace.addToHash(2, 11, 0, 9);
    return trace.hash;
  });
  expect(hashes[0]).toBe(hashes[1]);
  const reorderedTrace = new TraceBuffer(false);
  reorderedTrace.addToHash(2, 11, 0, 9);
  reorderedTrace.addToHash(1, 10, 2, 3);
  expect(reorderedTrace.hash).not.toBe(hashes[0]);
});

test('a long trace gives all its events in order, also when it is read meanwhile', () => {
  const trace = new TraceBuffer(true);
  const entries = Array.from({ length: 1500 }, (_, i) => [i / 1000, `n${i % 3}`, `${i}`] as const);
  for (const [i, [, node, text]] of entries.entries()) {
    trace.store(i, node, { kind: 'log', words: text });
    if (i === 700) expect(trace.records).toHaveLength(701);
  }
  expect(trace.records.map(({ atMs, node, details }) => [atMs, node, details.words])).toEqual(
    entries,
  );
});

const wire = { kind: 'reply', from: 'n1', to: 'n2', method: 'fetch shard' } as const;
const message = {
  message: 7,
  method: 'fetch shard',
  wire: { ...wire, body: { ok: true }, args: 3, rpc: 1, sizeBytes: 9 },
};
const request = { operation: 1, file: 'log', size: 8 };

test.each<[TraceEvent, string]>([
  [{ kind: 'boot' }, 'boots'],
  [{ kind: 'crash', lostOperations: 0, undoneNames: [] }, 'crashes'],
  [
    { kind: 'crash', lostOperations: 0, undoneNames: ['a'], unsyncedFiles: ['a'] },
    'crashes; new and lost without an fsync: a',
  ],
  [
    { kind: 'crash', lostOperations: 2, undoneNames: ['a', 'b'] },
    'crashes; 2 unsynced writes lost or torn; the directory was not synced: a, b as before',
  ],
  [{ kind: 'resume', waited: 0 }, 'resumes; no events waited'],
  [{ kind: 'resume', waited: 1 }, 'resumes; 1 event waited'],
  [{ kind: 'send', ...message }, 'n1 → n2 fetch shard reply {"ok":true}'],
  [{ kind: 'deliver', ...message }, 'n1 → n2 fetch shard reply {"ok":true}'],
  [
    { kind: 'deliver', ...message, isCopy: true },
    'n1 → n2 fetch shard reply {"ok":true} (second copy)',
  ],
  [
    { kind: 'drop', ...message, why: 'what if' },
    'n1 → n2 fetch shard reply {"ok":true} is lost (what if)',
  ],
  [
    { kind: 'drop', unserved: { method: 'put', from: 'c1' } },
    'put from c1: no handler is registered',
  ],
  [
    { kind: 'disk', request: { ...request, kind: 'append', data: 'abc' }, error: '' },
    'append log 3 B',
  ],
  [
    { kind: 'disk', request: { ...request, kind: 'truncate', data: '' }, error: 'EIO' },
    'truncate log to 8 B fails: EIO',
  ],
  [{ kind: 'state', role: 'leader', term: 3 }, 'is leader in term 3'],
  [{ kind: 'state', role: 'primary', epoch: 2 }, 'is primary in epoch 2'],
  [{ kind: 'state', role: 'idle' }, 'is idle'],
  [{ kind: 'change', changes: { log: [1] }, before: { log: [] } }, 'log [] → [1]'],
  [{ kind: 'call', called: { method: 'put', args: ['x', 1] } }, 'put("x", 1)'],
  [
    { kind: 'return', call: 1, answered: { method: 'put', ok: true, value: 7 } },
    'put resolves to 7',
  ],
  [
    { kind: 'return', call: 1, answered: { method: 'put', ok: true, value: undefined } },
    'put resolves',
  ],
  [
    { kind: 'return', call: 1, answered: { method: 'put', ok: false, value: 'no' } },
    'put rejects with "no"',
  ],
  [{ kind: 'timeout', unanswered: { method: 'put', to: 'n1' } }, 'put to n1 times out'],
])('formats %j', (event, text) => {
  expect(new TraceRecord(0, undefined, event).text).toBe(text);
});

test('an output uses the formatter of its lab, if there is one', () => {
  const formatters = { enters: (value: unknown) => `enters room ${value}` };
  const emit = (name: string, inWords: boolean): TraceEvent => {
    return { kind: 'emit', emitted: { name, value: 5, inWords } };
  };
  expect(new TraceRecord(0, 'n1', emit('enters', true), formatters).text).toBe('enters room 5');
  expect(new TraceRecord(0, 'n1', emit('toString', false), formatters).text).toBe('toString 5');
});
