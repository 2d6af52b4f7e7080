/** The text of commands. The first word of one is its name, and the rest is padding. */

import type { Command } from '../contract.ts';

/**
 * Characters that break a format which splits at a separator, or confuses characters with bytes.
 */
export const SPECIAL_CHARACTERS = 'ü\n"a\\n", \t€\r\n\0|😀\u2028}] \n';

const SHOWN_CHARACTERS_MAX = 30;

export function nameOf(command: Command): string {
  const end = command.indexOf(' ');
  return end < 0 ? command : command.slice(0, end);
}

/** Longer texts are ASCII, which V8 stores in half the memory. */
const NON_ASCII_LENGTH_MAX = 10_000;

/** Pads a text to `characters` in all. */
export function padText(text: string, characters: number): string {
  const specialCharacters = characters <= NON_ASCII_LENGTH_MAX ? SPECIAL_CHARACTERS : '';
  return `${text} ${specialCharacters}`.padEnd(characters, 'x');
}

/** A command in one short line. */
export function formatCommand(command: Command | null): string {
  if (command === null) return 'no-op';
  if (typeof command !== 'string') return String(JSON.stringify(command));
  const prefix = command.slice(0, SHOWN_CHARACTERS_MAX);
  const [name] = /^[a-z]+\d+/.exec(prefix) ?? [];
  const text = name ?? JSON.stringify(prefix);
  return (name ?? prefix) === command ? text : `${text}… (${command.length} characters)`;
}
