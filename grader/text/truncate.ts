/** Cuts a text to `length` code units, the ellipsis included. It never splits a surrogate pair. */
export function truncate(text: string, length: number): string {
  if (text.length <= length) return text;
  return `${text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '')}…`;
}

const MESSAGE_CHARS_MAX = 2000;

/** A message may quote input of any length. Its ends say what is wrong, so a long one keeps those. */
export const shortenMessage = (message: string): string =>
  message.length <= MESSAGE_CHARS_MAX
    ? message
    : `${truncate(message, 300)}${message.slice(-300).toWellFormed()}`;
