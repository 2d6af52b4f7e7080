/** Replays the incident: load, a backup job on the wrong host, and two wiped data directories. */
import type { Trigger } from './contract.ts';

export function trigger(): Trigger {
  return [
    { do: 'load', megabytes: 40 },
    { do: 'backup-on-app' },
    { do: 'wipe-n2' },
    { do: 'wipe-n1' },
  ];
}
