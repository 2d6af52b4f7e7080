/** The earlier path and names of `store-results.ts`. Labs that import them keep working. */
import * as results from './store-results.ts';

export {
  /** @deprecated Use `hasWritten` of `store-results.ts`. */
  hasWritten,
} from './store-results.ts';

/** @deprecated Use that of `store-results.ts`, which rejects `undefined` from a get or a cas. */
export const resultOf: typeof results.resultOf = (cluster, kind, value, operationText) => {
  if (value === undefined && kind === 'get') return { value };
  if (value === undefined && kind === 'cas') return { done: value };
  return results.resultOf(cluster, kind, value, operationText);
};
