/**
 * Tests the list of recent calls in a finding, for traffic that no mutant produces. The golden
 * messages of the labs have the usual cases.
 */
import type { InvariantContext, WireMessage } from 'faultlab';
import { expect, test } from 'vitest';
import { callsOf, lastCallsOf, recordCalls } from '../../labs/kit/calls.ts';

function startRecording() {
  let log: unknown;
  const state = (_name: string, create: () => unknown) => {
    log ??= create();
    return log;
  };
  const run = { nowMs: 0, state } as InvariantContext;
  const recorder = recordCalls();
  recorder.onBoot?.('c1', run);
  /** Records a request, and returns a function that delivers its reply. */
  const call = (args: unknown, sizeBytes = 10) => {
    const wire: WireMessage = {
      kind: 'request',
      from: 'c1',
      to: 'n1',
      method: 'put',
      body: args,
      args,
      sizeBytes,
    };
    recorder.onSend?.(wire, run);
    return (body: unknown) =>
      recorder.onDeliver?.({ ...wire, kind: 'reply', from: 'n1', to: 'c1', body }, run);
  };
  return { run, call };
}

test('a reply that is late and doubled belongs to its own call', () => {
  const { run, call } = startRecording();
  const deliverReply = call({ key: 'a,b' });
  call({ key: 'c' });
  deliverReply(true);
  deliverReply(true);
  expect(lastCallsOf(run, 'c1')).toEqual([
    'Last calls of c1:',
    '  0.000 c1 → n1 put {key: "a,b"} ⇒ true',
    '  0.000 c1 → n1 put {key: "c"} ⇒ no reply so far',
  ]);
});

test('a long value without spaces is cut, and fits the page', () => {
  const { run, call } = startRecording();
  call('x'.repeat(5000))(undefined);
  const lines = lastCallsOf(run, 'c1');
  expect(lines.filter((line) => line.length > 78)).toEqual([]);
  expect(lines.join(' ').replace(/ +/g, ' ')).toContain('… (5002 characters) ⇒ undefined');
});

test('large messages are not kept for long, and the picture does not say that there were none', () => {
  const { run, call } = startRecording();
  for (let i = 1; i <= 100; i++) call(i, 1_000_000);
  expect(callsOf(run).length).toBeLessThanOrEqual(4);
  expect(callsOf(run).at(-1)?.args).toBe(100);
  expect(lastCallsOf(run, 'c2')).toEqual(['Last calls of c2: none since 0.000']);
});
