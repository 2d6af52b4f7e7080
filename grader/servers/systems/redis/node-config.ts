/**
 * The addresses of a cluster's nodes, and the settings derived from them. A Redis node advertises a
 * single address, so all peers share one proxy to it. Each node authenticates under its own name,
 * which tells the proxy which link a connection belongs to.
 */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { Links } from '../../harness/cluster/links.ts';
import type { Infrastructure } from '../../harness/cluster/servers.ts';
import type { Address, Machine } from '../../harness/machines/machine.ts';
import { passwordFileOf } from './installation.ts';

export interface RedisNodeConfig {
  readonly machine: Machine;
  readonly links: Links;
  readonly proxyAddress: Address;
  /** The initial id of a Sentinel or of a Redis Cluster node. */
  readonly id: string;
  readonly password: string;
  /** The names of all nodes. */
  readonly names: readonly string[];
}

/** Finds an `AUTH user password` command in these bytes, and returns its user. */
export const parseAuthUser = (bytes: Buffer): string | undefined =>
  /\*3\r\n\$4\r\nAUTH\r\n\$\d+\r\n(n\d+)\r\n/.exec(bytes.toString('latin1'))?.[1];

export function createNodeConfigs({
  group: { machines },
  links,
}: Infrastructure): Promise<RedisNodeConfig[]> {
  const password = randomBytes(18).toString('hex');
  writeFileSync(passwordFileOf((machines[0] as Machine).dataDir), password, { mode: 0o600 });
  const names = machines.map(({ name }) => name);
  return Promise.all(
    machines.map(async (machine) => {
      const proxyAddress = await links.listenProxy({
        to: machine.name,
        target: machine.address,
        from: parseAuthUser,
      });
      return {
        machine,
        links,
        proxyAddress,
        id: randomBytes(20).toString('hex'),
        password,
        names,
      };
    }),
  );
}

/** The settings that servers and Sentinels share. */
export function commonSettings({ machine, password, names }: RedisNodeConfig): string[] {
  return [
    `bind ${machine.address.host}`,
    `port ${machine.address.port}`,
    `dir ${JSON.stringify(machine.dataDir)}`,
    // The reaper finds a server by its command line, so Redis must not rewrite it.
    'set-proc-title no',
    `requirepass ${password}`,
    ...names.map((name) => `user ${name} on >${password} ~* &* +@all`),
  ];
}

export function serverSettings(config: RedisNodeConfig): string[] {
  return [
    ...commonSettings(config),
    `masteruser ${config.machine.name}`,
    `masterauth ${config.password}`,
    `replica-announce-port ${config.proxyAddress.port}`,
    'maxmemory 256mb',
    'save ""',
    'appendonly yes',
    // Skipping fsync is safe here, because the page cache survives a killed process.
    'appendfsync no',
    // Each of these saves seconds of waiting.
    'repl-diskless-sync no',
    'shutdown-on-sigterm now force',
  ];
}
