/**
 * Reads `survivors.txt`, in which an author says why mutants that pass are harmless. A reason is an
 * unindented line. The keys of the mutants that it explains follow, indented, up to an empty line.
 * Lines that begin with `#` are comments.
 */

export interface SurvivorEntry {
  readonly key: string;
  /** The mutated file, with which the key begins. */
  readonly file: string;
  /** The line in `survivors.txt`. */
  readonly line: number;
}

export class SurvivorsSyntaxError extends Error {
  override readonly name = 'SurvivorsSyntaxError';
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const KEY_PATTERN = /^(?<file>[^:]+?\.[cm]?[jt]s) \S+: .+ -> .+$/;

/** @throws {SurvivorsSyntaxError} at the first line that is wrong */
export function parseSurvivors(text: string): SurvivorEntry[] {
  const entries = new Map<string, SurvivorEntry>();
  let reason: { readonly line: number; isUsed: boolean } | undefined;
  const endGroup = () => {
    if (reason?.isUsed === false)
      throw new SurvivorsSyntaxError(reason.line, 'this reason has no indented survivor below it');
    reason = undefined;
  };
  for (const [index, rawLine] of text.split('\n').entries()) {
    const line = index + 1;
    const syntaxError = (message: string) => new SurvivorsSyntaxError(line, message);
    const key = rawLine.replace(/\s+/g, ' ').trim();
    const file = KEY_PATTERN.exec(key)?.groups?.file;
    if (key.startsWith('#')) continue;
    if (/\p{Cc}/u.test(key))
      throw syntaxError('this is not plain text: it has a control character');
    if (key === '') endGroup();
    else if (/^\S/.test(rawLine)) {
      if (file !== undefined) throw syntaxError('this survivor is not indented');
      endGroup();
      reason = { line, isUsed: false };
    } else {
      if (file === undefined) throw syntaxError('this is not "file function: code -> replacement"');
      if (reason === undefined) throw syntaxError('this survivor has no reason above it');
      const duplicate = entries.get(key);
      if (duplicate !== undefined)
        throw syntaxError(`this survivor is in line ${duplicate.line} already`);
      reason.isUsed = true;
      entries.set(key, { key, file, line });
    }
  }
  endGroup();
  return [...entries.values()];
}
