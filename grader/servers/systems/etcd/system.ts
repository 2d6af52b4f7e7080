/** etcd: a key-value store that is replicated with Raft. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { EtcdServers, type EtcdSpec } from './cluster.ts';
import { backends } from './installation.ts';

export const system: System<EtcdServers, EtcdSpec> = {
  title: 'etcd',
  backends,
  image: IMAGES.etcd,
  create: EtcdServers.create,
  defaultSpec: { nodes: 3 },
  shell: {
    client: 'etcdctl',
    example: 'member list',
    commands: {
      set: {
        usage: '<flag> [value]',
        help: 'a flag of etcd, for every later start; without a value, it is removed',
        request: ([flag = '', value = null]) => ['configure', { [flag.replace(/^--/, '')]: value }],
      },
      flags: { usage: '', help: 'the flags that are set', request: () => ['flags'] },
      restore: {
        usage: '<snapshot>',
        help: 'makes the data directory from a snapshot, by the flags that are set',
        request: ([file]) => ['restore', file],
      },
    },
  },
};
