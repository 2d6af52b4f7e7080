/**
 * The messages between the commands and the daemon behind `lab up`. A daemon may outlive an upgrade
 * of Faultlab, so {@link ClusterInfo}, requests and responses must stay compatible.
 */
import type { SeedResult } from '../../results/report.ts';
import type { FaultName } from '../../servers/harness/cluster/faults.ts';
import type { NodeHealth } from '../../servers/harness/cluster/health.ts';
import type { NodeRequest } from '../../servers/harness/cluster/operations.ts';
import type { WriteStats } from '../../servers/harness/cluster/traffic.ts';
import type { NodeReply } from '../../servers/harness/scenario/requests.ts';
import type { Topology } from '../../servers/network/namespaces.ts';
import type { SystemName } from '../../servers/systems.ts';

/** The daemon's only argument, as JSON. */
export type DaemonOptions =
  | {
      readonly lab: string;
      readonly scenario: string;
      readonly seed: number;
      readonly recordDir: string;
    }
  | { readonly healthy: SystemName; readonly network?: 'real' | undefined };

/** Describes a running cluster. `lab up` stores it in `.lab/up/`. */
export interface ClusterInfo {
  readonly system: SystemName;
  readonly pid: number;
  readonly socket: string;
  readonly backend: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly port: number;
    readonly dataDir: string;
    readonly about?: string;
  }[];
  readonly archiveDir: string;
  /** The value for `PGPASSFILE`. Only PostgreSQL and Patroni have one. */
  readonly passFile?: string;
  /** Only a cluster with `--network real` has one. */
  readonly topology?: Topology | undefined;
  /** False when the scenario grades code, so that there is nothing to repair by hand. */
  readonly byHand: boolean;
}

/** Sent to `lab up` over IPC while the cluster starts. */
export type FromDaemon =
  | { readonly type: 'progress'; readonly text: string }
  | { readonly type: 'ready'; readonly info: ClusterInfo }
  | { readonly type: 'error'; readonly text: string };

/** Sent over IPC once `lab up` has stored the {@link ClusterInfo}. */
export interface ToDaemon {
  readonly type: 'registered';
}

/** One line of JSON on the daemon's socket. */
export type DaemonRequest =
  | ({ readonly type: 'op' } & NodeRequest)
  | {
      readonly type: 'fault';
      readonly fault: FaultName;
      readonly node: string;
      readonly others: readonly string[];
    }
  | { readonly type: 'look' }
  | { readonly type: 'check' }
  | { readonly type: 'down' };

export type DaemonResponse =
  | { readonly type: 'reply'; readonly reply: NodeReply }
  /** `again` marks an earlier verdict. A check changes the cluster, so it runs only once. */
  | { readonly type: 'verdict'; readonly result: SeedResult; readonly again: boolean }
  | { readonly type: 'overview'; readonly overview: ClusterStatus }
  | { readonly type: 'gone' };

export interface ClusterStatus {
  readonly nodes: readonly NodeHealth[];
  /** Only a cluster from `lab up --healthy` has clients whose writes are counted. */
  readonly tally: WriteStats | undefined;
}
