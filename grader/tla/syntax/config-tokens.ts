/** Finds the text of a configuration, and splits it into tokens. */
import { TlaError } from '../errors.ts';
import { locationAt, type Source } from '../source.ts';

const TOKEN =
  /\(\*|\\\*.*|"(?:[^"\\\n]|\\.)*"?|<-|=(?=\s*-\d)|ACTION-CONSTRAINTS?|\w[\w!]*|\\[a-zA-Z]+|\((?:[-+./]|\\X)\)|(?:(?!<-|\\\*)[-+*/\\^&|%$#?@!<>=:.~])+|\S/g;
const COMMENT_DELIMITER = /\(\*|\*\)/g;
const EMBEDDED_CONFIG =
  /^([ \t]*-{4,}[ \t]*CONFIG[ \t]+(\w+)[ \t]*-{4,})([\s\S]*?)(?:^[ \t]*(====)|(?![\s\S]))/gm;

/** @throws {TlaError} if a comment is never closed */
export function configTokensOf(source: Source): { text: string; offset: number }[] {
  const tokens: { text: string; offset: number }[] = [];
  const pattern = new RegExp(TOKEN);
  for (let match = pattern.exec(source.text); match !== null; match = pattern.exec(source.text)) {
    const [text] = match;
    if (text === '(*') pattern.lastIndex = endOfComment(source, match.index);
    else if (!text.startsWith('\\*')) tokens.push({ text, offset: match.index });
  }
  return tokens;
}

/** Comments nest, as in TLA+. */
function endOfComment(source: Source, start: number): number {
  let depth = 0;
  for (const { 0: delimiter, index } of source.text.slice(start).matchAll(COMMENT_DELIMITER)) {
    depth += delimiter === '(*' ? 1 : -1;
    if (depth === 0) return start + index + delimiter.length;
  }
  throw new TlaError('syntax', 'this comment is never closed', locationAt(source, start));
}

/**
 * The `---- CONFIG Name ----` section of a `.tla` file, with line numbers preserved. If there are
 * several, returns the one named after the file.
 */
export function embeddedConfig({ name, text }: Source): Source | undefined {
  const parts = [...text.matchAll(EMBEDDED_CONFIG)].filter(([, , , , end]) => end !== undefined);
  const part = parts.length === 1 ? parts[0] : parts.find((match) => `${match[2]}.tla` === name);
  if (part === undefined) return undefined;
  const [, header = '', , body = ''] = part;
  return { name, text: text.slice(0, part.index + header.length).replace(/[^\n]/g, '') + body };
}
