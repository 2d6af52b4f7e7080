import { expect, test } from 'vitest';
import { checkOwnModel } from './own-model.ts';

const COUNTER = `---- MODULE Counter ----
EXTENDS Naturals, TLC, Bound
VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 3
Small == n < Most
====`;
const FILES = {
  'Counter.tla': COUNTER,
  'Counter.cfg': 'INIT Init NEXT Next INVARIANT Small',
  'Bound.tla': '---- MODULE Bound ----\nMost == 3\n====',
};

function check(file: string, changes: Record<string, string> = {}): string {
  const { verdict, lines } = checkOwnModel({ files: { ...FILES, ...changes }, file }, () => {});
  return [verdict, ...lines].join('\n');
}

test.each(['Counter.tla', 'Counter.cfg'])('%s names the model, which may use a module', (file) => {
  expect(check(file)).toMatch(/^passed\n✓ holds: Small, no deadlock\n {2}3 distinct states/);
});

test('a violation comes with its counterexample', () => {
  const changes = { 'Bound.tla': FILES['Bound.tla'].replace('3', '2') };
  expect(check('Counter.tla', changes)).toMatch(/^failed\n✗ Small is violated after 2 .*1 → 2/s);
});

test('a syntax error is named by its place', () => {
  const changes = { 'Counter.tla': COUNTER.replace('n = 0', '= 0') };
  expect(check('Counter.tla', changes)).toMatch(/^failed\nCounter\.tla:4:9: /);
});

test('what the specification prints comes first', () => {
  const changes = { 'Counter.tla': COUNTER.replace('n = 0', 'n = 0 /\\ PrintT("hello")') };
  expect(check('Counter.tla', changes)).toMatch(/^passed\n"hello"\n✓/);
});

test('a missing file is named', () => {
  expect(check('Bound.tla')).toContain('Add a file Bound.cfg');
  expect(check('Other.cfg')).toContain('There is no specification Other.tla');
});
