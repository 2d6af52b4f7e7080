/** The earlier path and names of `format.ts`. Labs that import them keep working. */
export {
  /** @deprecated Use `formatRoundedSeconds` of `format.ts`. */
  formatRoundedSeconds as at,
  /** @deprecated Use `formatSeconds` of `format.ts`. */
  formatSeconds as s,
  /** @deprecated Use `percent` of `format.ts`. */
  percent,
} from './format.ts';
