/**
 * The limits of an algorithm. A translation grows faster than its algorithm: it indents each level
 * of nesting, names all variables in each step, and copies a macro at each call.
 */

/** Each `elsif`, and each further name of a `with`, is a level. */
export const STATEMENT_DEPTH_MAX = 250;
/** Variables, parameters, labels, procedures and processes together. */
export const NAMES_MAX = 2000;
/** The tokens and statements that all calls of macros stand for. */
export const EXPANDED_TOKENS_MAX = 200_000;
