/** What a page needs to explore a specification. It runs in a browser. */

export { asTlaError, explainError, fail } from '../errors.ts';
export { Explorer } from '../explorer.ts';
