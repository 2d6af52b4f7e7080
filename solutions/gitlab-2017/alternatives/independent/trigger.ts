/** The day: the backup fails unnoticed, load outruns the standby, and both hosts are wiped. */
import type { Trigger } from './contract.ts';

export function trigger(): Trigger {
  return [
    { do: 'backup-on-app' },
    // Far more than the 8 MB that the primary keeps.
    { do: 'load', megabytes: 40 },
    { do: 'wipe-n2' },
    { do: 'wipe-n1' },
  ];
}
