/**
 * `faultlab/patroni`: everything that a runbook may use.
 *
 * Each node runs Patroni, which starts, configures and promotes the PostgreSQL beside it. The nodes
 * keep the leader lock and the dynamic configuration in etcd. The cluster's name is `lab`.
 */
import type { ToolResult } from '../../common.ts';
import type { PgNode } from '../postgres/api.ts';

export { ServerError, sleep, TimeoutError, type ToolResult, until } from '../../common.ts';
export { lsnToBytes, SqlError } from '../postgres/api.ts';

export type RestMethod = 'GET' | 'POST' | 'PATCH' | 'PUT' | 'DELETE';

export interface RestOptions {
  /** The request body, which is sent as JSON. */
  readonly body?: unknown;
  /** How long to wait for the response. @default 60000 */
  readonly withinMs?: number;
}

export interface RestResponse {
  readonly status: number;
  /** The response body: parsed if it is JSON, otherwise the text. */
  // biome-ignore lint/suspicious/noExplicitAny: what a response holds is up to the endpoint
  readonly body: any;
}

/**
 * A machine with Patroni and PostgreSQL. SQL and files work as in `faultlab/postgres`. Patroni's
 * configuration is `../patroni.yml`, and the log has the lines of both programs.
 */
export interface PatroniNode
  extends Pick<
    PgNode,
    | 'name'
    | 'port'
    | 'dataDir'
    | 'sql'
    | 'connect'
    | 'readFile'
    | 'writeFile'
    | 'list'
    | 'remove'
    | 'logTail'
  > {
  /**
   * A request to this node's REST API, such as `rest('GET', '/cluster')`. An HTTP error status does
   * not throw.
   * @throws {ServerError} when Patroni is down, or does not answer in time
   */
  rest(method: RestMethod, path: string, options?: RestOptions): Promise<RestResponse>;
  /** Whether Patroni runs. */
  isRunning(): Promise<boolean>;
  /** Starts Patroni, and resolves when its REST API answers. PostgreSQL comes up later. */
  start(): Promise<void>;
  /** Stops Patroni. Unless the cluster is paused, it stops PostgreSQL and releases its lock. */
  stop(): Promise<void>;
  /** Restarts Patroni. `POST /restart` restarts only PostgreSQL. */
  restart(): Promise<void>;
  /**
   * Runs `patronictl`, `psql`, `pg_controldata`, `pg_waldump`, or a file tool such as `ls`. It is
   * not interactive, so pass `--force`. If the tool fails, this returns its `exitCode`.
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
}

export interface PatroniCluster {
  /** `n1`, `n2` and `n3`. Any of them may be the leader. */
  readonly nodes: readonly PatroniNode[];
  /** @throws {ServerError} when there is no node of this name */
  node(name: string): PatroniNode;
  /** Adds a line to the record of the run. `console.log` does the same. */
  log(...values: readonly unknown[]): void;
}
