/** The `server.properties` of a node: small, and quick to notice a failure. What decides safety is as Kafka ships it. */
import type { Address, Machine } from '../../harness/machines/machine.ts';
import { idOf } from './ids.ts';

export type Role = 'broker' | 'controller';

/** A node in the plan of its cluster. */
export interface Seat {
  readonly machine: Machine;
  readonly roles: readonly Role[];
  /** Where other nodes reach it in each role. */
  readonly doors: Readonly<Record<Role, Address>>;
}

const SMALL = {
  'num.network.threads': 1,
  'num.io.threads': 2,
  'background.threads': 2,
  'group.coordinator.threads': 1,
  'log.cleaner.dedupe.buffer.size': 2 * 1024 ** 2,
  'log.index.size.max.bytes': 64 * 1024,
  'offsets.topic.num.partitions': 1,
};

const QUICK = {
  'broker.heartbeat.interval.ms': 500,
  'broker.session.timeout.ms': 5000,
  'replica.lag.time.max.ms': 2000,
  'replica.fetch.backoff.ms': 200,
  'group.consumer.heartbeat.interval.ms': 500,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.session.timeout.ms': 3000,
  'group.consumer.min.session.timeout.ms': 3000,
};

/** Nothing happens by itself while a person thinks. */
const CALM = {
  'auto.create.topics.enable': false,
  'auto.leader.rebalance.enable': false,
  'initial.broker.registration.timeout.ms': 3_600_000,
};

export const hostAndPort = ({ host, port }: Address): string => `${host}:${port}`;

export const propertiesOf = (values: object): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

export function settingsOf({ machine, roles, doors }: Seat, all: readonly Seat[]): string {
  const having = (role: Role) => all.filter((seat) => seat.roles.includes(role));
  const listeners = (at: Machine['otherAddresses']) => [
    ...(roles.includes('broker') ? [`CLIENT://${hostAndPort(machine.address)}`] : []),
    ...roles.map((role) => `${role.toUpperCase()}://${hostAndPort(at[role] as Address)}`),
  ];
  return propertiesOf({
    'node.id': idOf(machine.name),
    'process.roles': roles,
    'log.dirs': machine.dataDir,
    listeners: listeners(machine.otherAddresses),
    'advertised.listeners': listeners(doors),
    'listener.security.protocol.map': 'CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'BROKER',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': having('controller').map(
      (seat) => `${idOf(seat.machine.name)}@${hostAndPort(seat.doors.controller)}`,
    ),
    'offsets.topic.replication.factor': Math.min(3, having('broker').length),
    ...SMALL,
    ...QUICK,
    ...CALM,
  });
}
