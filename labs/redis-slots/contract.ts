/** What your code and the grader agree on. Given; the grader uses its own copy. */

/** The first argument is a key, and all keys hash to one slot: `['INCR', '{cart1}:7']`. */
export type Command = readonly [name: string, key: string, ...rest: (string | number)[]];

export type Result =
  | { readonly outcome: 'ok'; readonly reply: unknown }
  /**
   * The command had no effect, and a retry on any node would fail too, as with `WRONGTYPE`.
   */
  | { readonly outcome: 'fail' }
  /** It has happened once, or not at all. */
  | { readonly outcome: 'unknown' };

/** More error replies than this for one command count as a redirect loop. */
export const REFUSALS_MAX = 20;

/**
 * The key of a Redis list. For each affected slot, the list names one key that users reported
 * missing.
 */
export const MISSING_KEYS_LIST = 'complaints';
