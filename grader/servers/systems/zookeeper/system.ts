/** ZooKeeper: a tree of small records that is replicated with Zab. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { ZooKeeperServers, type ZooKeeperSpec } from './cluster.ts';
import { shell } from './shell.ts';
import { backends } from './template.ts';

export const system: System<ZooKeeperServers, ZooKeeperSpec> = {
  title: 'ZooKeeper',
  backends,
  image: IMAGES.zookeeper,
  create: ZooKeeperServers.create,
  defaultSpec: { nodes: 3, syncLimitMs: 5000 },
  shell,
};
