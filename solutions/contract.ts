/** The earlier path of `tests/contract/contract.ts`, which a `solutions/<slug>.test.ts` imports. */
export {
  /** @deprecated Use that of `tests/contract/contract.ts`. */
  contract,
} from '../tests/contract/contract.ts';
