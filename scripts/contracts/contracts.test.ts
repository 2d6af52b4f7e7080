import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { generateContracts } from './generate.ts';
import { writeGo } from './go.ts';
import { writePython } from './python.ts';
import { readContract } from './read.ts';

const read = (source: string) =>
  readContract('contract.ts', `/** A lab. */\nimport 'x';\n${source}`, 'E');
const go = (source: string) => writeGo('contract.go', read(source));
const python = (source: string) => writePython('contract.py', read(source));

test('the generated contracts are up to date', async () => {
  for (const [file, text] of generateContracts()) {
    await expect(text, `${file}: npm run docs`).toMatchFileSnapshot(join(ROOT, file));
  }
});

test.each([
  'export function f() {}',
  'export type Box<T> = T[];',
  'export interface A { when: Date }',
  'export const NONE = [];',
])('what cannot be translated is refused with its line, unless it is marked: %s', (source) => {
  expect(() => read(source)).toThrow('contract.ts:3: cannot translate');
  expect(read(`/** @byHand */ ${source}`).declarations).toEqual([]);
});

test('a type of a part that is left out cannot be used', () => {
  expect(() => read('/** Part E. */ type Time = number; type Times = Time[];')).toThrow('"Time"');
});

test('a number is whole unless it is marked', () => {
  const source = 'interface A { count: number;\n/** @float */ level: number }';
  expect(go(source)).toMatch(/Count int .*\n\tLevel float64 /);
  expect(python(source)).toContain('count: int\n    level: float');
});

test('Go leaves a field out of the JSON only if no value is lost', () => {
  const text = go(
    `type A = { ok: true; text: string; more?: number } | { ok: false; error: 'no' };`,
  );
  expect(text).toMatch(/Text +string +`json:"text"`/);
  expect(text).toMatch(/More +\*int +`json:"more,omitzero"`/);
  expect(text).toMatch(/Error +Err +`json:"error,omitzero"`/);
});

test('Go refuses variants that give one field two types', () => {
  const source = `type A = { kind: 'a'; of: string } | { kind: 'b'; of: number };`;
  expect(() => go(source)).toThrow('A.of would be both string and int');
});

test('a comment that speaks of promises is refused', () => {
  const source = 'interface A {\n/** Resolves when done. */ run(): Promise<void> }';
  for (const write of [go, python]) expect(() => write(source)).toThrow('Reword the comment');
});
