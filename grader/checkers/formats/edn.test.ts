import { expect, test } from 'vitest';
import { EdnParser, readEdnForm } from './edn.ts';

/** Each differs from the first where a remembered label or a short cut could be misled. */
const EVENTS = [
  '{:index 1, :type :ok, :f :get, :value nil}',
  '{:index 12345678901234567890, :types :ok, :f :get-all, :value nile}',
  '{:index 1.5, :type :ok/x, :f #_ :put :get, :value [nil]}',
  '{:index -1, :type\n :ok, :f :gét, :value "a\\"b"}',
  '{:index 1N, :type :ok, ; a comment\n :f :get, :value nil\n}',
  '{:index 1, :type :ok, :key"k", :value{:f 1}}',
  '{:index 1, :type :ok, :keys "k", :value 7 }',
];
const FIELDS = ['index', 'type', 'f', 'key', 'value'];
const fieldsOf = (event: unknown) => FIELDS.map((name) => Object(event)[name]);

test('an event is read like any other map, whatever came before it and wherever a chunk ends', () => {
  const events = [...EVENTS, ...EVENTS];
  const text = events.join('\n');
  let line = 1;
  const expected = events.map((event) => {
    const startLine = line;
    line += event.split('\n').length;
    return [startLine, ...fieldsOf(readEdnForm(event).value)];
  });
  for (let cut = 0; cut <= text.length; cut++) {
    const actual: unknown[] = [];
    const parser = new EdnParser((event, line) => actual.push([line, ...fieldsOf(event)]));
    const parsedLength = parser.parse(text.slice(0, cut), { isLast: false });
    parser.parse(text.slice(parsedLength), { isLast: true });
    expect(actual).toEqual(expected);
  }
});
