/** The text of a roster or of another table, or the reason why the file is none. */
import { decode, NAME_THE_ENCODING } from '../text/decode.ts';
import { RosterError } from './roster-error.ts';

/** The magic numbers of binary formats that people pass instead of a CSV file. */
const BINARY_SIGNATURES: readonly (readonly [signature: string, description: string])[] = [
  ['PK\u0003\u0004', 'a workbook (.xlsx, .ods or .numbers)'],
  ['\u00d0\u00cf\u0011\u00e0', 'an old Excel workbook (.xls)'],
  ['%PDF', 'a PDF'],
];
const SAVE_AS_CSV_ADVICE = 'open it in the spreadsheet and save it as "CSV UTF-8"';

/**
 * @param option the value of `--encoding`, for a table to which that option applies
 * @throws {RosterError} if the bytes are not text in that encoding, or else in UTF-8
 */
export function rosterTextOf(bytes: Buffer, option?: { encoding: string | undefined }): string {
  const start = bytes.toString('latin1', 0, 4);
  const binary = BINARY_SIGNATURES.find(([signature]) => start === signature);
  if (binary) throw new RosterError(`it is ${binary[1]}, not a CSV file`, SAVE_AS_CSV_ADVICE);
  let text: string;
  try {
    text = decode(bytes, option?.encoding);
  } catch (error) {
    const advice = option ? `${SAVE_AS_CSV_ADVICE}, or ${NAME_THE_ENCODING}` : SAVE_AS_CSV_ADVICE;
    throw new RosterError((error as Error).message, advice);
  }
  if (/^\s*<(!doctype|html|table|\?xml)/i.test(text))
    throw new RosterError('it is a web page or XML, not a CSV file', SAVE_AS_CSV_ADVICE);
  return text;
}
