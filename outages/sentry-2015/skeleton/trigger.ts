/** What has happened to the database. You write this in part R. */
import type { Trigger } from './contract.ts';

export function trigger(): Trigger {
  return [
    // TODO(R): three events at most, after which no write is taken and vacuum does not help. The
    // server recovers from this example within seconds:
    { do: 'autovacuum-off' },
    { do: 'writes', millions: 1000 },
  ];
}
