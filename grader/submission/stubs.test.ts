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
`;

const stubsOf = (source: string) =>
  stubsIn({ skeleton, source }, { isTypeScript: true }).map(({ name, line, todos }) => [
    name,
    line,
    todos.map(({ target }) => target),
  ]);

test('an unchanged function with a TODO is a stub', () => {
  expect(stubsOf(skeleton)).toEqual([['Client.put', 5, ['A', 'B2']]]);
});

test('a file without such functions is a stub until it changes', () => {
  const data = 'export default [\n  // TODO(R): add events.\n];';
  const stubs = (source: string) => stubsIn({ skeleton: data, source }, { isTypeScript: true });
  expect(stubs(data)).toMatchObject([{ line: 2, todos: [{ target: 'R' }] }]);
  expect(stubs(data.replace('];', '1];'))).toEqual([]);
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
