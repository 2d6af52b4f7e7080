/** What happens on the day. You write this in part R. */
import type { Trigger } from './contract.ts';

export function trigger(): Trigger {
  return [
    // TODO(R): four events at most. After them the only copy is one that nobody made as a backup,
    // and nobody has been told. This example does too little:
    { do: 'load', megabytes: 2 },
  ];
}
