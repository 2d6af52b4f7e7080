/** The step-by-step proofs of the consistency lab. */
import { expect, test } from 'vitest';
import type { CompletedOperation } from '../../labs/consistency/checks/history.ts';
import { checkClaim } from '../../labs/consistency/checks/verdict.ts';

type Row = [
  client: CompletedOperation['client'],
  kind: 'read' | 'write',
  values: Record<string, number | null>,
];

const sequentialHistory = (...rows: Row[]) => ({
  faults: [],
  operations: rows.map(
    ([client, kind, values], i): CompletedOperation => ({
      id: i + 1,
      client,
      node: 'n1',
      atMs: 2000 * i,
      calledMs: 2000 * i,
      endedMs: 2000 * i + 5,
      do: Object.entries(values).map(([key, value]) =>
        kind === 'read' ? { kind, key } : { kind, key, value: Number(value) },
      ),
      answer: { outcome: 'ok', values: Object.values(values) },
    }),
  ),
});

test('an effect without its cause', () => {
  const history = sequentialHistory(
    ['c1', 'write', { x: 1 }],
    ['c2', 'read', { x: 1 }],
    ['c2', 'write', { y: 1 }],
    ['c3', 'read', { y: 1, x: null }],
  );
  expect(checkClaim(history, 'writes-follow-reads')).toHaveProperty('proof', [
    'c2 saw op 1 (write x = 1) in op 2 (read x → 1).',
    'Then c2 ran op 3 (write y = 1), so that follows op 1.',
    'But op 4 (read y → 1, read x → nothing) shows op 3 without op 1.',
  ]);
});

test('a value that had been replaced', () => {
  const history = sequentialHistory(
    ['c1', 'write', { x: 1 }],
    ['c2', 'write', { x: 2 }],
    ['c3', 'read', { x: 1 }],
  );
  expect(checkClaim(history, 'no-lost-writes')).toHaveProperty('proof', [
    'op 1 (write x = 1) was over before op 2 (write x = 2) began.',
    'op 2 was over before op 3 (read x → 1) began.',
    'So op 3 shows a value that op 2 had replaced.',
  ]);
});
