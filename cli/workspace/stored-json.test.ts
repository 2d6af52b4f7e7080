import { expect, it } from 'vitest';
import * as z from 'zod';
import { parseStoredJson, type StoredFormat } from './stored-json.ts';

const format: StoredFormat<unknown> = {
  schema: z.looseObject({
    version: z.literal(2),
    name: z.string('text').optional(),
    labs: z.record(
      z.string(),
      z.looseObject({ points: z.int('a whole number'), seed: z.int('a whole number').optional() }),
      'labs by name',
    ),
  }),
  migrations: [({ courses, ...rest }) => ({ labs: courses, ...rest })],
};
const labs = { a: { points: 1, seed: 2 }, b: { points: 3 } };
const validDocument = { version: 2, name: 'x', labs, more: [1] };

it('a valid file is parsed unchanged, unknown fields included', () => {
  expect(parseStoredJson(JSON.stringify(validDocument), format)).toEqual({
    value: validDocument,
    parseErrors: [],
  });
});

it('a trailing comma is accepted', () => {
  const text = JSON.stringify(validDocument).replace(/}$/, ',}');
  expect(parseStoredJson(text, format)).toEqual({ value: validDocument, parseErrors: [] });
});

it('a file of an earlier version is migrated', () => {
  const { labs: courses, ...rest } = validDocument;
  const version1Text = JSON.stringify({ ...rest, version: 1, courses });
  expect(parseStoredJson(version1Text, format)).toEqual({ value: validDocument, parseErrors: [] });
});

it('a file of a later version is rejected', () => {
  const versionError = 'has version 3; this lab reads version 2';
  expect(parseStoredJson('{"version":3,"labs":[]}', format)).toEqual({ versionError });
});

it.each<[string, (text: string) => string, object, string[]]>([
  [
    'a value',
    (text) => text.replace('"seed":2', '"seed":"two"'),
    { ...validDocument, labs: { ...labs, a: { points: 1 } } },
    ['labs.a.seed is "two"; allowed: a whole number'],
  ],
  [
    'a required value',
    (text) => text.replace('"points":1', '"points":null'),
    { ...validDocument, labs: { b: labs.b } },
    ['labs.a.points is null; allowed: a whole number'],
  ],
  [
    'the version',
    (text) => text.replace('"version":2', '"version":"two"'),
    validDocument,
    ['version is "two"; allowed: 2'],
  ],
  [
    'a comma',
    (text) => text.replace(',"more"', '\n"more"'),
    validDocument,
    ['line 2, column 1: comma expected'],
  ],
  [
    'the end, in the middle of a number',
    (text) => text.slice(0, text.indexOf('"seed":2') + 8),
    { version: 2, name: 'x', labs: { a: { points: 1 } } },
    ['line 1, column 56: value expected'],
  ],
  [
    'the end, in the middle of a string',
    () => '{"version":2,"labs":{},"name":"xy',
    { version: 2, labs: {} },
    ['line 1, column 31: unexpected end of string', 'line 1, column 32: close brace expected'],
  ],
])('corrupting %s loses nothing else', (_, corruptText, value, parseErrors) => {
  expect(parseStoredJson(corruptText(JSON.stringify(validDocument)), format)).toEqual({
    value,
    parseErrors,
  });
});

it.each([
  ['', 'it is empty'],
  ['\0\0\0', 'line 1, column 1: invalid symbol'],
  ['[]', 'it is []'],
  ['{"version":2}', 'labs is missing; allowed: labs by name'],
])('nothing can be salvaged from %j', (text, message) => {
  const result = parseStoredJson(text, format);
  expect(result).not.toHaveProperty('value');
  expect('parseErrors' in result && result.parseErrors[0]).toBe(message);
});
