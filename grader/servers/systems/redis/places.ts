/**
 * Where the nodes of a cluster are, and the settings that follow from it. Redis nodes tell each other one address for
 * each node, so that is a door. A node logs in under its own name, by which the door knows whose link it is.
 */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { Links } from '../../harness/cluster/links.ts';
import type { Ground } from '../../harness/cluster/servers.ts';
import type { Address, Machine } from '../../harness/machines/machine.ts';
import { passwordFileOf } from './installation.ts';

export interface Place {
  readonly machine: Machine;
  readonly links: Links;
  readonly door: Address;
  /** That of a Sentinel, or of a node of a Redis Cluster, as it is first started. */
  readonly id: string;
  readonly password: string;
  /** Of all nodes. */
  readonly names: readonly string[];
}

/** The user of an `AUTH user password` among these bytes. */
export const userIn = (bytes: Buffer): string | undefined =>
  /\*3\r\n\$4\r\nAUTH\r\n\$\d+\r\n(n\d+)\r\n/.exec(bytes.toString('latin1'))?.[1];

export function placesOn({ site: { machines }, links }: Ground): Promise<Place[]> {
  const password = randomBytes(18).toString('hex');
  writeFileSync(passwordFileOf((machines[0] as Machine).dataDir), password, { mode: 0o600 });
  const names = machines.map(({ name }) => name);
  return Promise.all(
    machines.map(async (machine) => {
      const door = await links.openDoor({
        to: machine.name,
        target: machine.address,
        from: userIn,
      });
      return { machine, links, door, id: randomBytes(20).toString('hex'), password, names };
    }),
  );
}

/** For servers and Sentinels. */
export function commonSettings({ machine, password, names }: Place): string[] {
  return [
    `bind ${machine.address.host}`,
    `port ${machine.address.port}`,
    `dir ${JSON.stringify(machine.dataDir)}`,
    // The reaper knows a server by its command line.
    'set-proc-title no',
    `requirepass ${password}`,
    ...names.map((name) => `user ${name} on >${password} ~* &* +@all`),
  ];
}

export function serverSettings(place: Place): string[] {
  return [
    ...commonSettings(place),
    `masteruser ${place.machine.name}`,
    `masterauth ${place.password}`,
    `replica-announce-port ${place.door.port}`,
    'maxmemory 256mb',
    'save ""',
    'appendonly yes',
    // A killed process loses nothing by this, as the system's page cache survives.
    'appendfsync no',
    // Each of these spares seconds of waiting.
    'repl-diskless-sync no',
    'shutdown-on-sigterm now force',
  ];
}
