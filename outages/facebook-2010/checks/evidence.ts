/** Evidence and hints for the findings of part F. */

import { isValid } from '../contract.ts';
import type { BadPage } from './site.ts';

/** Chooses the hint by what the cache held when the page was made. */
export function hintForStaleValue({ cacheEntry, newestValue }: BadPage): string {
  if (cacheEntry === undefined) return 'the cache is empty: who fills it?';
  const { value, writer } = cacheEntry;
  if (isValid(value) && value.version === newestValue.version)
    return 'the cache has the new value: when does a web server look?';
  if (isValid(value))
    return `${writer} has put version ${value.version} into the cache: who has a reason to ask the database now?`;
  return 'the cache still has the invalid value: who asks the database, how soon, and what becomes of the answer?';
}
