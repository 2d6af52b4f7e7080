/**
 * The earlier path of `tests/contract/specification.ts`, which a `solutions/<slug>.test.ts`
 * imports.
 */
export {
  /** @deprecated Use that of `tests/contract/specification.ts`. */
  specificationContract,
} from '../tests/contract/specification.ts';
