/**
 * Decodes the bytes of a roster. Unicode encodings are detected reliably. A legacy code page can
 * only be guessed, and the summary of the roster then says so.
 */
import iconv from 'iconv-lite';
import { detectUnicode, guessCodePage } from '../text/encoding.ts';
import { RosterError } from './roster-error.ts';

export interface DecodedText {
  readonly text: string;
  readonly encoding: string;
  /** If the encoding is a guess: a word that would read differently in another code page. */
  readonly ambiguousWord?: string;
}

/** The magic numbers of binary formats that people pass instead of a CSV file. */
const BINARY_SIGNATURES: readonly (readonly [signature: string, description: string])[] = [
  ['PK\u0003\u0004', 'a workbook (.xlsx, .ods or .numbers)'],
  ['\u00d0\u00cf\u0011\u00e0', 'an old Excel workbook (.xls)'],
  ['%PDF', 'a PDF'],
];
const SAVE_AS_CSV_ADVICE = 'open it in the spreadsheet and save it as "CSV UTF-8"';

/** @throws {RosterError} if the bytes are not text, or the encoding does not exist */
export function decode(bytes: Buffer, encoding?: string): DecodedText {
  const start = bytes.toString('latin1', 0, 4);
  const binary = BINARY_SIGNATURES.find(([signature]) => start === signature);
  if (binary) throw new RosterError(`it is ${binary[1]}, not a CSV file`, SAVE_AS_CSV_ADVICE);
  if (encoding !== undefined && !iconv.encodingExists(encoding)) {
    throw new RosterError(
      `there is no encoding ${JSON.stringify(encoding)}`,
      'give --encoding a name such as utf-8, windows-1252, windows-1250 or macintosh',
    );
  }
  const decoded = encoding
    ? { encoding, text: iconv.decode(bytes, encoding) }
    : detectAndDecode(bytes);
  if (decoded.text.includes('\0'))
    throw new RosterError('it is not a text file', SAVE_AS_CSV_ADVICE);
  if (/^\s*<(!doctype|html|table|\?xml)/i.test(decoded.text)) {
    throw new RosterError('it is a web page or XML, not a CSV file', SAVE_AS_CSV_ADVICE);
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

function detectAndDecode(bytes: Buffer): DecodedText {
  const unicode = detectUnicode(bytes);
  const encoding = unicode ?? guessCodePage(bytes);
  // iconv-lite strips a byte-order mark.
  const decoded = { encoding: ENCODING_NAMES[encoding], text: iconv.decode(bytes, encoding) };
  if (unicode) return decoded;
  const [ambiguousWord = ''] = /[\p{L}\p{M}'’]*[^\0-\x7f][\p{L}\p{M}'’]*/u.exec(decoded.text) ?? [];
  return { ...decoded, ambiguousWord };
}
