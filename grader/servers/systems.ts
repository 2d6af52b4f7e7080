/** All systems. A name is also a folder in systems/, a lab's `on`, and `faultlab/<name>`. */
import type { System } from './system.ts';

const SYSTEMS = {
  postgres: () => import('./systems/postgres/system.ts'),
  patroni: () => import('./systems/patroni/system.ts'),
  etcd: () => import('./systems/etcd/system.ts'),
  kafka: () => import('./systems/kafka/system.ts'),
  redis: () => import('./systems/redis/system.ts'),
  'redis-cluster': () => import('./systems/redis-cluster/system.ts'),
  cassandra: () => import('./systems/cassandra/system.ts'),
  zookeeper: () => import('./systems/zookeeper/system.ts'),
};

export type SystemName = keyof typeof SYSTEMS;

export const SYSTEM_NAMES = Object.keys(SYSTEMS) as readonly SystemName[];

export const isSystemName = (name: string | undefined): name is SystemName =>
  name !== undefined && Object.hasOwn(SYSTEMS, name);

export const loadSystem = async (name: SystemName): Promise<System> =>
  (await SYSTEMS[name]()).system;

type SystemOf<Name extends SystemName> = Awaited<ReturnType<(typeof SYSTEMS)[Name]>>['system'];

export type ServersOf<Name extends SystemName> = Awaited<ReturnType<SystemOf<Name>['create']>>;
/** The type of one server of a system. */
export type ServerOf<Name extends SystemName> = ServersOf<Name>['nodes'][number];
export type SpecOf<Name extends SystemName> = SystemOf<Name>['defaultSpec'];
