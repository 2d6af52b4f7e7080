/**
 * Sets a default replication mode. The invariants learn the first view from `configure`, which a
 * student's scenario may omit.
 */
import type { Cluster } from 'faultlab';
import { VIEW_SERVICE } from '../contract.ts';
import type { ReplicatedKvContract } from './types.ts';

/** Configures the mode `quorum`, unless the scenario has chosen one before time first passes. */
export function configureByDefault(cluster: Cluster<ReplicatedKvContract>): void {
  if (!cluster.nodes.includes(VIEW_SERVICE)) return;
  let isConfigured = false;
  cluster.onEmit((...[, name]) => {
    isConfigured ||= name === 'view';
  });
  cluster.after(0, () => {
    if (!isConfigured) cluster.invoke(VIEW_SERVICE, 'configure', 'quorum');
  });
}
