/** One etcd member: its flags, startup and operations. */

import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { resolve } from 'node:path';
import { ServerError } from '../../common.ts';
import type { Links } from '../../harness/cluster/links.ts';
import { Handle, type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import type { Address, Capability, Machine } from '../../harness/machines/machine.ts';
import { withClusterFile } from '../../harness/machines/path-scope.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import type { EtcdAdmin, EtcdClient, EtcdNode, Flag, WatchOptions } from './api.ts';
import { createAdminClient, createClient } from './client.ts';

const START_TIMEOUT_MS = 30_000;
const PROBE_TIMEOUT_MS = 1000;

const CONFIGURABLE_FLAGS: readonly Flag[] = [
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'force-new-cluster',
  'auto-compaction-retention',
];

const BASE_FLAGS = {
  // Half of etcd's defaults, to shorten the labs.
  'heartbeat-interval': 50,
  'election-timeout': 500,
  // These two are the defaults since etcd 3.5.
  'pre-vote': true,
  logger: 'zap',
  // Skipping fsync is safe here, because the page cache survives a killed process.
  'unsafe-no-fsync': true,
};

export interface EtcdServerOptions {
  readonly machine: Machine;
  readonly links: Links;
  readonly capabilities: ReadonlySet<Capability>;
  readonly peerUrl: string;
  /** The scenario's flags, which a submission cannot change. */
  readonly fixedFlags: Readonly<Record<string, string>>;
}

export const urlOf = ({ host, port }: Address): string => `http://${host}:${port}`;
export const peerAddressOf = ({ otherAddresses }: Machine) => otherAddresses.peer as Address;

const formatFlags = (flags: object) =>
  Object.entries(flags).map(([name, value]) => `--${name}=${value}`);

export class EtcdServer extends Server {
  readonly peerUrl: string;
  /** Reaches the member directly, regardless of cut links. */
  readonly client: EtcdClient & EtcdAdmin;
  readonly #options: EtcdServerOptions;
  readonly #flags = new Map<string, string>();
  #isStarting = false;

  constructor(options: EtcdServerOptions) {
    super(options.machine, options.links);
    this.#options = options;
    this.peerUrl = options.peerUrl;
    this.client = { ...createClient(options.machine), ...createAdminClient(options.machine) };
  }

  /** During startup its port is already open, but requests are not answered. */
  get isStarting(): boolean {
    return this.#isStarting;
  }

  get #identityFlags() {
    return {
      name: this.name,
      'data-dir': this.dataDir,
      'initial-advertise-peer-urls': this.peerUrl,
    };
  }

  async launch(): Promise<void> {
    await this.machine.launch(
      formatFlags({
        ...this.#identityFlags,
        'listen-client-urls': urlOf(this.machine.address),
        'advertise-client-urls': urlOf(this.machine.address),
        'listen-peer-urls': urlOf(peerAddressOf(this.machine)),
        ...BASE_FLAGS,
        ...this.#options.fixedFlags,
        ...this.flags(),
      }),
    );
    this.#isStarting = true;
  }

  async ready(): Promise<void> {
    const isListening = async () => {
      if (await this.isRunning()) return isResponding(peerAddressOf(this.machine));
      throw new ServerError(`${this.name} did not start: ${await this.#describeFailure()}`);
    };
    try {
      await waitFor(`${this.name} to start`, isListening, {
        withinMs: START_TIMEOUT_MS,
        seen: () => this.#describeFailure(),
      });
    } finally {
      this.#isStarting = false;
    }
  }

  async #describeFailure(): Promise<string> {
    return (await this.exitReason()) || (await this.logTail(1)) || '(its log is empty)';
  }

  /**
   * The reason for its exit, or '' if its log has none.
   * @throws {InfrastructureError} when the host is at fault
   */
  async exitReason(): Promise<string> {
    const lines = (await this.logTail(100)).split('\n');
    const sinceLastStart = lines.slice(
      lines.findLastIndex((line) => line.includes('configuring peer listeners')) + 1,
    );
    const fatal = /"level":"(fatal|panic)"|^panic: |^invalid .*value|has been permanently removed/;
    const line = sinceLastStart.findLast((text) => fatal.test(text)) ?? '';
    const bindError = /[\d.:]+: bind: address already in use/.exec(line)?.[0];
    if (bindError)
      throw new InfrastructureError(
        `another program has a port of ${this.name} (${bindError}); try again`,
      );
    try {
      const { msg, error } = JSON.parse(line);
      return error ? `${msg}: ${error}` : msg;
    } catch {
      return line;
    }
  }

  configure(flags: Parameters<EtcdNode['configure']>[0]): void {
    for (const [name, value] of Object.entries(flags)) {
      if (!CONFIGURABLE_FLAGS.includes(name as Flag)) {
        throw new ServerError(
          `${JSON.stringify(name)} is not a flag that can be set here: there are ${CONFIGURABLE_FLAGS.join(', ')}`,
        );
      }
      if (value === null) this.#flags.delete(name);
      else this.#flags.set(name, String(value));
    }
  }

  flags(): Partial<Record<Flag, string>> {
    return Object.fromEntries(this.#flags);
  }

  async restore(snapshotFile: string): Promise<void> {
    if (await this.isRunning()) throw new ServerError(`${this.name} is running: stop it first`);
    const clusterFlags = [...this.#flags].filter(([name]) =>
      /^initial-cluster(-token)?$/.test(name),
    );
    const flags = formatFlags({ ...this.#identityFlags, ...Object.fromEntries(clusterFlags) });
    const tool = this.#options.capabilities.has('etcdutl') ? 'etcdutl' : 'etcdctl';
    await this.mustRun(tool, 'snapshot', 'restore', snapshotFile, ...flags);
  }

  /** Uses etcdctl, which can get the hash from every version of etcd. */
  async hash(revision: number): Promise<number> {
    const output = await this.mustRun(
      'etcdctl',
      'endpoint',
      'hashkv',
      '--command-timeout=30s',
      `--rev=${revision}`,
      '-w',
      'json',
    );
    return Number(/"hash":(\d+)/.exec(output)?.[1] ?? 0);
  }

  /** Runs a tool and resolves to its output. @throws {ServerError} when it fails */
  async mustRun(tool: string, ...args: readonly string[]): Promise<string> {
    const { exitCode, output } = await this.run(tool, ...args);
    if (exitCode === 0) return output;
    throw new ServerError(`${this.name}: ${tool}: ${output.trim().split('\n').at(-1)}`);
  }

  /** Corrupts a file by replacing each occurrence of `from` with `to`, of the same length. */
  corruptFile(path: string, { from, to }: { readonly from: string; readonly to: string }): void {
    const file = resolve(this.dataDir, path);
    withClusterFile(resolve(this.dataDir, '..', '..'), file, (safePath) => {
      const bytes = readFileSync(safePath, 'latin1');
      if (!bytes.includes(from))
        throw new ServerError(`${file} has no ${JSON.stringify(from)} in it`);
      writeFileSync(safePath, bytes.replaceAll(from, to), 'latin1');
    });
  }

  operations(): Operations {
    return {
      ...operationsOf(this, [...MACHINE_OPERATIONS, 'configure', 'flags', 'restore', 'hash']),
      ...this.client,
      watch: async (prefix: string, options?: WatchOptions) =>
        new Handle(
          this.name,
          operationsOf(await this.client.watch(prefix, options), ['next', 'close']),
        ),
    };
  }

  async state(): Promise<ServerState> {
    const { id, leader, isLearner, term, revision, alarms } = await this.client.status();
    const nonLeaderRole = isLearner ? 'learner' : 'follower';
    return {
      role: leader === id ? 'leader' : nonLeaderRole,
      takesWrites: leader === id,
      figures: { term, revision },
      remarks: [...(leader ? [] : ['has no leader']), ...alarms.map((alarm) => `alarm ${alarm}`)],
    };
  }
}

function isResponding(peer: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    get({ ...peer, path: '/version', agent: false, signal }, (response) => {
      response.resume();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}
