import { expect, test } from 'vitest';
import { decodeText } from '../../os/files.ts';
import { parseSurvivors } from './survivors.ts';

const [KEY_A, KEY_B] = [
  'a.ts A.#b: x < y -> x <= y',
  "alternatives/c/d.ts (top): e('ü'); -> (nothing)",
];
const TEXT = `# Comment\nOnly memory grows.\n  # a.ts:12\n  ${KEY_A}\n\t${KEY_B}  \n\n`;

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte-order mark and CRLF', Buffer.from(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
])('survivors share a reason, in %s', (_, bytes) => {
  expect(parseSurvivors(decodeText(bytes))).toEqual([
    { key: KEY_A, file: 'a.ts', line: 4 },
    { key: KEY_B, file: 'alternatives/c/d.ts', line: 5 },
  ]);
});

test('an empty file explains nothing', () => {
  expect(parseSurvivors('')).toEqual([]);
});

test.each([
  ['has no reason', `  ${KEY_A}`, 1],
  ['has no reason', `Why.\n  ${KEY_A}\n\n  ${KEY_B}`, 4],
  ['has no indented survivor', `Why.\nAnd why.\n  ${KEY_A}`, 1],
  ['has no indented survivor', `Why.\n  ${KEY_A}\nWhy else.`, 3],
  ['is not indented', `Why.\n${KEY_A}`, 2],
  ['is not "file function', 'Why.\n  a.ts:12', 2],
  ['is in line 2 already', `Why.\n  ${KEY_A}\nWhy else.\n  ${KEY_A}`, 4],
  ['is not plain text', 'PK\u0003\u0004', 1],
])('a malformed file is refused: %s (%#)', (message, text, line) => {
  expect(() => parseSurvivors(text)).toThrow(
    expect.objectContaining({ line, message: expect.stringContaining(message) }),
  );
});
