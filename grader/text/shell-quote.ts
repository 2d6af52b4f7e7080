/** Quotes an argument of a command that is printed for somebody to run. */

/** Prefers double quotes, which also work on Windows, unless a shell would expand the text. */
export function shellQuote(text: string): string {
  if (/^[\w./:@+-]+$/.test(text)) return text;
  return /["$`!]/.test(text) ? `'${text.replaceAll("'", "'\\''")}'` : `"${text}"`;
}
