/**
 * The text of a file that some program has exported. Encodings that a file marks, or that its bytes prove,
 * are certain; a code page can only be guessed, and whoever shows the text says so.
 */
import iconv from 'iconv-lite';
import { detectUnicode, guessCodePage } from '../text/encoding.ts';
import { RosterProblem } from './problem.ts';

export interface Decoded {
  readonly text: string;
  readonly encoding: string;
  /** A word that would read differently in another code page, when the encoding is a guess. */
  readonly doubtful?: string;
}

/** What is not text, by its first bytes. */
const NOT_TEXT: readonly (readonly [start: string, what: string])[] = [
  ['PK\u0003\u0004', 'a workbook (.xlsx, .ods or .numbers)'],
  ['\u00d0\u00cf\u0011\u00e0', 'an old Excel workbook (.xls)'],
  ['%PDF', 'a PDF'],
];
const AS_CSV = 'open it in the spreadsheet and save it as "CSV UTF-8"';

/** @throws {RosterProblem} for what is not text, and for an encoding that does not exist */
export function decode(bytes: Buffer, encoding?: string): Decoded {
  const start = bytes.toString('latin1', 0, 4);
  const binary = NOT_TEXT.find(([known]) => start === known);
  if (binary) throw new RosterProblem(`it is ${binary[1]}, not a CSV file`, AS_CSV);
  if (encoding !== undefined && !iconv.encodingExists(encoding)) {
    throw new RosterProblem(
      `there is no encoding ${JSON.stringify(encoding)}`,
      'give --encoding a name such as utf-8, windows-1252, windows-1250 or macintosh',
    );
  }
  const decoded = encoding ? { encoding, text: iconv.decode(bytes, encoding) } : detect(bytes);
  if (decoded.text.includes('\0')) throw new RosterProblem('it is not a text file', AS_CSV);
  if (/^\s*<(!doctype|html|table|\?xml)/i.test(decoded.text)) {
    throw new RosterProblem('it is a web page or XML, not a CSV file', AS_CSV);
  }
  return decoded;
}

const ENCODING_NAMES = {
  'utf-8': 'UTF-8',
  'utf-16le': 'UTF-16',
  'utf-16be': 'UTF-16',
  macintosh: 'Mac Roman',
  'windows-1252': 'Windows-1252',
} as const;

function detect(bytes: Buffer): Decoded {
  const unicode = detectUnicode(bytes);
  const encoding = unicode ?? guessCodePage(bytes);
  // iconv-lite strips a byte-order mark.
  const decoded = { encoding: ENCODING_NAMES[encoding], text: iconv.decode(bytes, encoding) };
  if (unicode) return decoded;
  const [doubtful = ''] = /[\p{L}\p{M}'’]*[^\0-\x7f][\p{L}\p{M}'’]*/u.exec(decoded.text) ?? [];
  return { ...decoded, doubtful };
}
