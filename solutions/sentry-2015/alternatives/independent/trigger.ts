/** The outage: a logical slot pins the catalogs' horizon, and then the ids run out. */
import type { Trigger } from './contract.ts';

export function trigger(): Trigger {
  return [
    // Makes no difference: vacuum against wraparound runs anyway, once the slot is gone.
    { do: 'autovacuum-off' },
    { do: 'forgotten-slot' },
    { do: 'writes', millions: 2145 },
  ];
}
