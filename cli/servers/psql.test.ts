import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { promptForStatements } from './psql.ts';

afterEach(() => void vi.restoreAllMocks());

async function statementsRunFor(input: PassThrough): Promise<string[]> {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const statements: string[] = [];
  await promptForStatements('n1', input, async (statement) => {
    await setImmediate();
    statements.push(statement.trim());
  });
  return statements;
}

test('piped statements all run, with no prompt after the input has ended', async () => {
  const input = new PassThrough().end('select 1;\nselect\n2;\n');
  expect(await statementsRunFor(input)).toEqual(['select 1;', 'select\n2;']);
  expect(process.stderr.write).toHaveBeenCalledTimes(1);
});

test('a last statement without a semicolon runs in a pipe, but not on a terminal', async () => {
  const createInput = () => new PassThrough().end('delete from t\n');
  expect(await statementsRunFor(createInput())).toEqual(['delete from t']);
  expect(await statementsRunFor(Object.assign(createInput(), { isTTY: true }))).toEqual([]);
});

test('exit releases an input that is still open', async () => {
  const input = new PassThrough();
  input.write('exit\nselect 1;\n');
  expect(await statementsRunFor(input)).toEqual([]);
  expect(input.isPaused()).toBe(true);
});
