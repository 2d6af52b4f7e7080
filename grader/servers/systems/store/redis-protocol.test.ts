import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeReply, RequestReader } from './redis-protocol.ts';

const bytesOf = (text: string) => Buffer.from(text, 'latin1');
const parseRequest = (bytes: Buffer) => {
  const reader = new RequestReader();
  reader.push(bytes);
  return reader.next();
};
const word = fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1'));
const words = fc.array(word, { minLength: 1 });

test('a request is read whatever its bytes, and each beginning of it is incomplete', async () => {
  await fc.assert(
    fc.property(words, word, (request, following) => {
      const text = encodeReply(request);
      const parsed = parseRequest(bytesOf(text + following));
      expect(parsed).toEqual({ type: 'request', words: request });
      for (let end = 0; end < text.length; end++)
        expect(parseRequest(bytesOf(text.slice(0, end))).type).toBe('incomplete');
    }),
    { numRuns: 30 },
  );
});

test('a damaged request is refused, or is read as exactly what its bytes say', async () => {
  const piece = fc.constantFrom('', '*', '$', '\r', '\n', '-', '0', '1', '9', ' ', '\xff');
  await fc.assert(
    fc.property(words, fc.nat(), fc.nat(2), piece, (request, position, removed, inserted) => {
      const whole = encodeReply(request);
      const at = position % whole.length;
      const text = whole.slice(0, at) + inserted + whole.slice(at + removed);
      const parsed = parseRequest(bytesOf(text));
      // Without its first byte, it is a line of words.
      if (parsed.type !== 'request' || !text.startsWith('*')) return;
      const withoutZeros = (resp: string) => resp.replace(/([*$])0+(?=\d)/g, '$1');
      const expected = withoutZeros(encodeReply(parsed.words));
      expect(withoutZeros(text).slice(0, expected.length)).toBe(expected);
    }),
    { numRuns: 1000 },
  );
});

test.for([
  ['*0\r\n', '1 to 1024 words'],
  ['*-1\r\n', 'expected "*"'],
  ['*99999\r\n', '1 to 1024 words'],
  [`*${'1'.repeat(11)}`, 'expected "*"'],
  ['*1\r\n$-1\r\n', 'expected "$"'],
  ['*1\r\n:1\r\n', 'expected "$"'],
  ['*1\r\n$9999999999\r\n', 'a value may have 65536 bytes'],
  ['*1\r\n$1\r\nabc', 'longer than its length says (at byte 10 of the request)'],
  ['set k "v\r\n', 'quotes of this line are unbalanced'],
  ['set k "v"w\r\n', 'quotes of this line are unbalanced'],
  ['*2\r\n$1\r\na\r\nb', 'and a length (at byte 12 of the request)'],
] as const)('%j is refused at once', ([text, reason]) => {
  const refusal = { type: 'refused', reason: expect.stringContaining(reason) };
  expect(parseRequest(bytesOf(text))).toEqual(refusal);
});

test('requests that arrive byte by byte are read as they become whole', () => {
  const requests = [['get', 'a'], Array.from({ length: 1000 }, () => 'x'.repeat(100))];
  const reader = new RequestReader();
  const parsed = [...requests.map((words) => encodeReply(words)).join('\r\n')].flatMap((byte) => {
    reader.push(bytesOf(byte));
    const next = reader.next();
    return next.type === 'incomplete' ? [] : next;
  });
  expect(parsed).toEqual(requests.map((words) => ({ type: 'request', words })));
});

test('an error cannot smuggle in a second reply', () => {
  expect(encodeReply({ error: 'ERR a\r\n+OK' })).toBe('-ERR a??+OK\r\n');
});

test('a line is read as its words, whatever their bytes', async () => {
  const quote = (text: string) => `"${bytesOf(text).toString('hex').replace(/../g, '\\x$&')}"`;
  await fc.assert(
    fc.property(words, (request) => {
      const line = `\r\n ${request.map(quote).join(' \t')} \r\n`;
      expect(parseRequest(bytesOf(line))).toEqual({ type: 'request', words: request });
    }),
    { numRuns: 30 },
  );
});

test('a line is refused as soon as it is too long', () => {
  const refusal = { type: 'refused', reason: expect.stringContaining('may have 262144 bytes') };
  expect(parseRequest(Buffer.alloc(262_145, 'x'))).toEqual(refusal);
});
