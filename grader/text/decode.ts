/**
 * Turns the bytes of a user's file into text: as UTF-8, or in the encoding that the user names.
 * Nothing is guessed, because a wrong guess silently changes names and values.
 */

/** The bytes are not text in the encoding, or there is no such encoding. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

/** How a user gets past an {@link EncodingError} in a command that has the option. */
export const NAME_THE_ENCODING =
  'name its encoding with --encoding: windows-1252 (Western Europe), windows-1250 (Central Europe), macintosh, utf-16le or utf-16be';

const UTF_8_MARK = [0xef, 0xbb, 0xbf];

/**
 * Returns a function that decodes a file piece by piece, and drops its byte-order mark.
 * @throws {EncodingError} as that function does
 */
export function createDecoder(encoding = 'UTF-8'): (bytes: Uint8Array, isLast: boolean) => string {
  const decoder = orRefuse(
    () => new TextDecoder(encoding, { fatal: true }),
    `there is no encoding ${JSON.stringify(encoding)}`,
  );
  let isFirst = true;
  return (bytes, isLast) => {
    // Any bytes fit an encoding of single bytes, but this mark says that the file is not in one.
    if (isFirst && decoder.encoding !== 'utf-8' && UTF_8_MARK.every((byte, i) => bytes[i] === byte))
      throw new EncodingError(`it is marked as UTF-8, not ${encoding}, so it needs no --encoding`);
    isFirst = false;
    const problem = `it is not text in ${encoding}`;
    return orRefuse(() => decoder.decode(bytes, { stream: !isLast }), problem);
  };
}

/** @throws {EncodingError} */
export function decode(bytes: Uint8Array, encoding = 'UTF-8'): string {
  return requireNoZeros(createDecoder(encoding)(bytes, true), encoding);
}

/** Zeros are valid in every encoding, but only binary data and misread UTF-16 have them. */
export function requireNoZeros(text: string, encoding = 'UTF-8'): string {
  if (text.includes('\0')) throw new EncodingError(`it is not text in ${encoding}`);
  return text;
}

function orRefuse<T>(action: () => T, problem: string): T {
  try {
    return action();
  } catch (cause) {
    throw new EncodingError(problem, { cause });
  }
}
