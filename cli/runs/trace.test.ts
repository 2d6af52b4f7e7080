import { expect, it } from 'vitest';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { formatTrace } from './trace.ts';

const workEvents = (startMs: number, count: number) =>
  Array.from({ length: count }, (_, i) => {
    return new TraceRecord(startMs + i, i % 2 === 0 ? 'n1' : 'n2', { kind: 'work', costMs: i });
  });
const fault = { do: 'isolate', node: 'n1' };
const trace: readonly TraceRecord[] = [
  new TraceRecord(0, 'n1', { kind: 'boot' }),
  ...workEvents(1, 50),
  new TraceRecord(60, undefined, { kind: 'fault', words: 'isolate n1', fault }),
  ...workEvents(100, 50),
];

it('shows faults, and everything near the end', () => {
  const lines = formatTrace(trace, {});
  expect(lines.slice(0, 3)).toEqual([
    '    0.000  n1  boot     boots',
    '⋮   0.060      fault    isolate n1',
    '⋮   0.125  n2  work     has worked for 25 ms',
  ]);
  expect(lines.at(-1)).toBe(
    '⋮ 75 of 102 lines left out: --full --from --until --node --follow --without',
  );
});

it('shows a window, or one node, or all', () => {
  expect(formatTrace(trace, { from: 10, until: 12, node: 'n2' })).toEqual([
    '    0.010  n2  work     has worked for 9 ms',
    '    0.012  n2  work     has worked for 11 ms',
  ]);
  expect(formatTrace(trace, { full: true })).toHaveLength(102);
});

it('--without drops events by word or by kind, and shows all others', () => {
  const remainingLines = formatTrace(trace, { without: 'worked,isolate' });
  expect(remainingLines).toEqual(['    0.000  n1  boot     boots']);
  expect(formatTrace(trace, { without: 'for 9', until: 12 })).toHaveLength(12);
  expect(formatTrace(trace, { without: 'work,boot' })).toHaveLength(1);
});

it('when no event matches, the answer says so', () => {
  expect(formatTrace(trace, { follow: 'nonsense', node: 'n1' })).toEqual([
    `None of the ${trace.length} events mentions "nonsense" and is on n1.`,
  ]);
});

it('shows the lab’s summary of a message, and its whole body with --full', () => {
  const body = { term: 2, entries: [{ term: 1 }], leaderCommit: 5 };
  const wire = { kind: 'request', from: 'n1', to: 'n2', method: 'append', body } as const;
  const details = { kind: 'drop', why: 'cut', message: 1, method: 'append' } as const;
  const message = Object.assign(
    new TraceRecord(1, 'n2', { ...details, wire: { ...wire, args: body, rpc: 1, sizeBytes: 50 } }),
    { summary: 't2 +1 commit 5' },
  );
  expect(formatTrace([message], {})).toEqual([
    '    0.001  n2  drop     n1 → n2 append t2 +1 commit 5 is lost (cut)',
  ]);
  expect(formatTrace([message], { full: true })[0]).toContain(
    'append {"term":2,"entries":[{"term":1}],"leaderCommit":5} is lost (cut)',
  );
});

it('--full truncates no message, and --follow searches the whole body', () => {
  const body = { text: 'ab '.repeat(9000), last: 'needle' };
  const wire = {
    kind: 'request',
    from: 'n1',
    to: 'n2',
    method: 'put',
    body,
    args: body,
    rpc: 1,
    sizeBytes: 1,
  } as const;
  const sendEvent = new TraceRecord(0, 'n1', { kind: 'send', message: 1, method: 'put', wire });
  expect(formatTrace([sendEvent], { full: true, follow: 'needle' })).toEqual([
    `    0.000  n1  send     n1 → n2 put ${JSON.stringify(body)}`,
  ]);
});
