/**
 * The messages between the commands and the daemon behind `lab up`. A daemon may outlive an upgrade
 * of Faultlab, so {@link ClusterInfo}, requests and responses must stay compatible.
 */

import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { SeedResult } from '../../results/report.ts';
import type { FaultName } from '../../servers/harness/cluster/faults.ts';
import type { NodeHealth } from '../../servers/harness/cluster/health.ts';
import type { NodeRequest } from '../../servers/harness/cluster/operations.ts';
import type { WriteStats } from '../../servers/harness/cluster/traffic.ts';
import type { Live } from '../../servers/harness/live/declaration.ts';
import type { NodeReply } from '../../servers/harness/scenario/requests.ts';
import type { Topology } from '../../servers/network/namespaces.ts';
import type { StoreHistory } from '../../servers/systems/store/history.ts';
import type { SystemName } from '../../servers/systems.ts';
import type { Episode } from './episode.ts';
import type { StoreSource } from './store.ts';

/** The first message to a daemon. As an argument, any process list would show an incident's cause. */
export type DaemonOptions =
  | {
      readonly lab: string;
      readonly scenario: string;
      readonly seed: number;
      readonly recordDir: string;
      /** The cluster is then registered without the names of its lab and scenario. */
      readonly isIncident?: boolean;
    }
  | { readonly healthy: SystemName; readonly network?: 'real' | undefined }
  /** The slug of a simulated lab, whose submission runs as a store. */
  | { readonly store: string; readonly source: StoreSource; readonly network?: 'real' | undefined };

/** Describes a running cluster. `lab up` stores it in `.lab/up/`. */
export interface ClusterInfo {
  readonly system: SystemName | 'store';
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
  /** Only a student's own store has this. `port` is that of its gateway. */
  readonly store?: {
    readonly port: number;
    readonly guarantee: Live['guarantee'];
    readonly commands: Readonly<Record<string, { readonly usage: string; readonly help: string }>>;
  };
}

/** Sent to `lab up` over IPC while the cluster starts. */
export type FromDaemon =
  | { readonly type: 'progress'; readonly text: string }
  | { readonly type: 'ready'; readonly info: ClusterInfo }
  /** `isOwnFault`: the student's code is at fault, and not the machine. */
  | { readonly type: 'error'; readonly text: string; readonly isOwnFault?: boolean };

/** Sent by `lab up` over IPC. */
export type ToDaemon =
  | { readonly type: 'options'; readonly options: DaemonOptions }
  /**
   * The code of a store, with the listening socket of its gateway. That is opened by `lab up`, so it
   * belongs to this machine's network even if the daemon has one of its own.
   */
  | { readonly type: 'store'; readonly bundle: LoadedBundle }
  /** The {@link ClusterInfo} is stored. */
  | { readonly type: 'registered' };

/** One line of JSON on the daemon's socket. */
export type DaemonRequest =
  /** With `hasInput`, a program that is started may ask for the client's standard input. */
  | ({ readonly type: 'op'; readonly hasInput?: boolean } & NodeRequest)
  /** A piece of that input in Base64 or, without one, its end. */
  | { readonly type: 'input'; readonly bytes?: string }
  | {
      readonly type: 'fault';
      readonly fault: FaultName;
      readonly node: string;
      readonly others: readonly string[];
    }
  | { readonly type: 'look' }
  | { readonly type: 'check' }
  | { readonly type: 'history' }
  | { readonly type: 'down' };

export type DaemonResponse =
  | { readonly type: 'reply'; readonly reply: NodeReply }
  /** `again` marks an earlier verdict. A check changes the cluster, so it runs only once. */
  | {
      readonly type: 'verdict';
      readonly result: SeedResult;
      readonly again: boolean;
      readonly episode?: Episode | undefined;
    }
  | { readonly type: 'overview'; readonly overview: ClusterStatus }
  | { readonly type: 'history'; readonly history: StoreHistory }
  /** Comes before the reply. */
  | { readonly type: 'wants-input' }
  | { readonly type: 'gone' };

export interface ClusterStatus {
  readonly nodes: readonly NodeHealth[];
  /** Only a healthy cluster and a store have clients whose writes are counted. */
  readonly tally: WriteStats | undefined;
}
