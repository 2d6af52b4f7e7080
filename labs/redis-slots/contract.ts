/** What your code and the grader agree on. Given; the grader uses its own copy. */

/** The second word is a key, and all its keys are in one slot: `['INCR', '{cart1}:7']`. */
export type Command = readonly [name: string, key: string, ...rest: (string | number)[]];

export type Result =
  | { readonly outcome: 'ok'; readonly reply: unknown }
  /**
   * The command has not happened, and sending it elsewhere or later would not help: `WRONGTYPE`.
   */
  | { readonly outcome: 'fail' }
  /** It has happened once, or not at all. */
  | { readonly outcome: 'unknown' };

/** A client that is refused more often than this for one command runs in a circle. */
export const REFUSALS_MAX = 20;

/** A list of keys that users miss. It names one key of each slot in which some have vanished. */
export const COMPLAINTS = 'complaints';
