/** One member: a PostgreSQL server whose life cycle belongs to Patroni. */
import { ServerError, type ToolResult } from '../../common.ts';
import { type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import type { ServerState } from '../../harness/cluster/server.ts';
import { freeze, killTree, thaw } from '../../harness/machines/process-tree.ts';
import { removeSegmentsOf } from '../../harness/machines/shared-memory.ts';
import { DeadlineError, waitFor } from '../../wait.ts';
import { PgServer, type PgServerOptions } from '../postgres/server.ts';
import type { PatroniNode, RestMethod, RestOptions, RestResponse } from './api.ts';
import { DCS_NODE, restAddressOf } from './conf.ts';
import { findPostmasterPids } from './processes.ts';
import { sendRequest } from './rest.ts';

const START_TIMEOUT_MS = 90_000;
const START_ATTEMPTS_MAX = 4;
const STATUS_TIMEOUT_MS = 5000;
/** Slightly below the timeout for a whole row of the live status table. */
const LIVE_STATUS_TIMEOUT_MS = 600;

/** The flags of `GET /patroni` that the live table shows. */
const STATUS_FLAG_LABELS = {
  sync_standby: 'synchronous',
  quorum_standby: 'in the quorum',
  pending_restart: 'pending restart',
  failsafe_mode_is_active: 'failsafe mode',
  pause: 'paused',
};

export class PatroniServer extends PgServer implements PatroniNode {
  readonly #isContainer: boolean;
  #isPatroniFrozen = false;

  constructor(options: PgServerOptions & { readonly isContainer: boolean }) {
    super(options);
    this.#isContainer = options.isContainer;
  }

  get restPort(): number {
    return restAddressOf(this.machine).port;
  }

  rest(method: RestMethod, path: string, options?: RestOptions): Promise<RestResponse> {
    const endpoint = { name: this.name, address: restAddressOf(this.machine) };
    return sendRequest(endpoint, { ...options, method, path });
  }

  /** The body of `GET /patroni`; empty if Patroni does not answer. */
  async status(withinMs = STATUS_TIMEOUT_MS): Promise<RestResponse['body']> {
    if (this.#isPatroniFrozen) return {};
    return this.rest('GET', '/patroni', { withinMs }).then(
      ({ body }) => body,
      () => ({}),
    );
  }

  /** Patroni exits if its first request to etcd times out. Like a service manager, this retries. */
  override async ready(): Promise<void> {
    let attempts = 1;
    const isResponding = async () => {
      if (await this.isRunning()) return (await this.status()).state !== undefined;
      if (attempts++ === START_ATTEMPTS_MAX)
        throw new ServerError(`${this.name} did not start: ${await this.logTail(1)}`);
      await this.launch();
      return false;
    };
    await waitFor(`Patroni on ${this.name} to answer`, isResponding, {
      withinMs: START_TIMEOUT_MS,
      everyMs: 200,
      seen: () => this.logTail(1),
    });
  }

  /** Patroni can hang after it has stopped PostgreSQL. Like a service manager, this then kills it. */
  override async stop(): Promise<void> {
    this.#isPatroniFrozen = false;
    try {
      await this.stopWithSignal('SIGTERM');
    } catch (error) {
      if (!(error instanceof DeadlineError) || (await this.list()).includes('postmaster.pid'))
        throw error;
      await this.crash();
    }
  }

  override async run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    if (program === 'etcdctl') throw new ServerError(`etcdctl runs on the node ${DCS_NODE}`);
    const result = await super.run(program, ...args);
    if (program !== 'patronictl' || !/Aborted!|Editor exited/.test(result.output)) return result;
    const advice = 'There is no prompt or editor here: give all values as options, and --force.';
    return { ...result, output: `${result.output}${advice}\n` };
  }

  /** Suspends Patroni alone. PostgreSQL keeps its role, and goes on serving. */
  async freezePatroni(): Promise<void> {
    if (!(await this.isRunning())) throw new ServerError(`${this.name} is down: start it first`);
    await this.machine.signalServer('SIGUSR1');
    this.#isPatroniFrozen = true;
  }

  async thawPatroni(): Promise<void> {
    await this.machine.signalServer('SIGUSR2');
    this.#isPatroniFrozen = false;
  }

  /**
   * The processes outside Patroni's process tree. Killing or freezing the machine does not reach
   * them, unless it is a container.
   */
  #detachedPids(): number[] {
    return this.#isContainer ? [] : findPostmasterPids(this.machine);
  }

  override async crash(): Promise<void> {
    // Patroni dies first, or it would restart PostgreSQL.
    await this.machine.powerOff();
    for (const pid of this.#detachedPids()) removeSegmentsOf(await killTree(pid));
    await this.machine.remove('postmaster.pid');
    this.#isPatroniFrozen = false;
    await super.crash();
  }

  override async pause(): Promise<void> {
    await super.pause();
    for (const pid of this.#detachedPids()) freeze(pid);
  }

  override async resume(): Promise<void> {
    for (const pid of this.#detachedPids()) thaw(pid);
    await super.resume();
    await this.thawPatroni();
  }

  override operations(callerEnded?: AbortSignal): Operations {
    // Patroni owns the configuration and the replication of PostgreSQL.
    const { configure, conninfo, baseBackup, ...inherited } = super.operations(callerEnded);
    return {
      ...inherited,
      ...operationsOf(this, ['rest', 'freezePatroni', 'thawPatroni']),
      formatGet: async (path: string) => {
        const { status, body } = await this.rest('GET', path, { withinMs: STATUS_TIMEOUT_MS });
        return `HTTP ${status}\n${typeof body === 'string' ? body : JSON.stringify(body, null, 2)}`;
      },
    };
  }

  /** Reports PostgreSQL's role and not Patroni's, so the live table shows a split brain. */
  override async state(): Promise<ServerState> {
    const [database, status] = await Promise.all([
      super.state().catch(() => undefined),
      this.status(LIVE_STATUS_TIMEOUT_MS),
    ]);
    const remarks = [
      ...(database?.remarks ?? ['PostgreSQL takes no connections']),
      ...Object.entries(STATUS_FLAG_LABELS).flatMap(([flag, label]) =>
        status[flag] ? [label] : [],
      ),
      ...(this.#isPatroniFrozen ? ['Patroni is frozen (thaw-patroni)'] : []),
    ];
    return {
      role: status.state ?? 'silent',
      takesWrites: false,
      figures: {},
      ...database,
      remarks,
    };
  }
}
