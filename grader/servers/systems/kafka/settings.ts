/**
 * A node's `server.properties`: small, and quick to detect failures. Settings that affect safety
 * keep Kafka's defaults.
 */
import type { Address, Machine } from '../../harness/machines/machine.ts';
import { idOf } from './ids.ts';

export type ProcessRole = 'broker' | 'controller';

/** The machine, roles and addresses of one node. */
export interface NodeConfig {
  readonly machine: Machine;
  readonly roles: readonly ProcessRole[];
  /** Where other nodes reach it in each role. */
  readonly proxyAddresses: Readonly<Record<ProcessRole, Address>>;
}

const SMALL_FOOTPRINT = {
  'num.network.threads': 1,
  'num.io.threads': 2,
  'background.threads': 2,
  'group.coordinator.threads': 1,
  'log.cleaner.dedupe.buffer.size': 2 * 1024 ** 2,
  'log.index.size.max.bytes': 64 * 1024,
  'offsets.topic.num.partitions': 1,
};

const FAST_FAILURE_DETECTION = {
  'broker.heartbeat.interval.ms': 500,
  'broker.session.timeout.ms': 5000,
  'replica.lag.time.max.ms': 2000,
  'replica.fetch.backoff.ms': 200,
  'group.consumer.heartbeat.interval.ms': 500,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.session.timeout.ms': 3000,
  'group.consumer.min.session.timeout.ms': 3000,
};

/** The cluster must not change by itself while a student investigates. */
const NO_AUTOMATION = {
  'auto.create.topics.enable': false,
  'auto.leader.rebalance.enable': false,
  'initial.broker.registration.timeout.ms': 3_600_000,
};

export const hostAndPort = ({ host, port }: Address): string => `${host}:${port}`;

export const formatProperties = (values: object): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

export function formatServerProperties(
  { machine, roles, proxyAddresses }: NodeConfig,
  allNodes: readonly NodeConfig[],
): string {
  const nodesWithRole = (role: ProcessRole) => allNodes.filter((node) => node.roles.includes(role));
  const listeners = (addresses: Machine['otherAddresses']) => [
    ...(roles.includes('broker') ? [`CLIENT://${hostAndPort(machine.address)}`] : []),
    ...roles.map((role) => `${role.toUpperCase()}://${hostAndPort(addresses[role] as Address)}`),
  ];
  return formatProperties({
    'node.id': idOf(machine.name),
    'process.roles': roles,
    'log.dirs': machine.dataDir,
    listeners: listeners(machine.otherAddresses),
    'advertised.listeners': listeners(proxyAddresses),
    'listener.security.protocol.map': 'CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'BROKER',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': nodesWithRole('controller').map(
      (node) => `${idOf(node.machine.name)}@${hostAndPort(node.proxyAddresses.controller)}`,
    ),
    'offsets.topic.replication.factor': Math.min(3, nodesWithRole('broker').length),
    ...SMALL_FOOTPRINT,
    ...FAST_FAILURE_DETECTION,
    ...NO_AUTOMATION,
  });
}
