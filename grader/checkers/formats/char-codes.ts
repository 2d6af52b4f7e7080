/**
 * The codes of the characters that the parsers look for. This file imports nothing, because only
 * then does esbuild put the numbers themselves into the parsers' loops.
 */
export const NEWLINE = 10;
export const RETURN = 13;
export const SPACE = 32;
export const QUOTE = 34;
export const HASH = 35;
export const OPEN_LIST = 40;
export const CLOSE_LIST = 41;
export const COMMA = 44;
export const ZERO = 48;
export const COLON = 58;
export const SEMICOLON = 59;
export const OPEN_VECTOR = 91;
export const BACKSLASH = 92;
export const CLOSE_VECTOR = 93;
export const SMALL_A = 97;
export const SMALL_Z = 122;
export const OPEN_MAP = 123;
export const CLOSE_MAP = 125;

/** The EDN scanner's codes beyond ASCII: any other character, any other whitespace, and the end. */
export const NON_ASCII = 128;
export const NON_ASCII_WHITESPACE = 129;
export const END_OF_INPUT = 130;
