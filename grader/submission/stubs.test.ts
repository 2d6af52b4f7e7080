import { expect, test } from 'vitest';
import { stubsIn } from './stubs.ts';

const skeleton = `export class Client {
  get() {
    return 1;
  }
  put() {
    // TODO(A): make one call.
    // TODO(B2): retry.
    return 'maybe';
  }
}
export const trigger = [
  // TODO(R): add events.
];
`;

const stubsOf = (source: string) =>
  stubsIn({ skeleton, source }, { isTypeScript: true }).map(({ name, line, todos }) => [
    name,
    line,
    todos.map(({ target }) => target),
  ]);

test('an unchanged file has a stub for each function with a TODO, and for each TODO outside', () => {
  expect(stubsOf(skeleton)).toEqual([
    ['Client.put', 5, ['A', 'B2']],
    [undefined, 12, ['R']],
  ]);
});

test('a function stays a stub when it moves, is reformatted, or loses its TODO', () => {
  const source = "\n\nexport class Client { put() { return   'maybe'; } }";
  expect(stubsOf(source)).toEqual([['Client.put', 3, ['A', 'B2']]]);
});

test('a function whose code has changed is no stub, even with its TODO', () => {
  expect(stubsOf(skeleton.replace("'maybe'", 'this.call()'))).toEqual([]);
});

test('a file that does not parse has no stubs', () => {
  expect(stubsOf('export class {')).toEqual([]);
});
