/** One Cassandra node: its configuration, startup and operations. */
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ServerError, type ToolResult } from '../../common.ts';
import type { Links } from '../../harness/cluster/links.ts';
import { type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import type { Address, Machine } from '../../harness/machines/machine.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import type { CqlOptions, RingMember, Row, Settings } from './api.ts';
import { BASE_YAML, initialTokensOf, propertyFlags } from './conf.ts';
import { formatRows, stripStackTrace } from './format.ts';
import { JMX_USER, jmxPasswordFileOf } from './installation.ts';
import { CqlSession } from './session.ts';
import { applySettings } from './settings.ts';

const START_TIMEOUT_MS = 180_000;
const TOOL_TIMEOUT_MS = 180_000;
/** The errors of a joining node that has not heard from the members within the ring delay. */
const GOSSIP_FAILURE =
  /Unable to gossip with any|Unable to contact any seeds|Unable to find sufficient sources|Necessary replicas for strict consistency|required to move the data consistently is down/;

export const peerAddressOf = ({ otherAddresses }: Machine) => otherAddresses.peer as Address;

export interface CassandraServerOptions {
  readonly machine: Machine;
  readonly links: Links;
  /** Where the other nodes reach it. */
  readonly proxyAddress: Address;
  /** All nodes of the cluster, including this one. */
  readonly nodes: readonly CassandraServer[];
  /** The scenario's settings, which a submission cannot change. */
  readonly yaml: object;
}

export class CassandraServer extends Server {
  readonly address: string;
  readonly #options: CassandraServerOptions;
  readonly #session: CqlSession;
  #settings: Settings = {};
  #logLinesBeforeLaunch = 0;
  #couldReachAllPeers = false;

  constructor(options: CassandraServerOptions) {
    super(options.machine, options.links);
    this.#options = options;
    this.#session = new CqlSession(options.machine);
    this.address = `${options.proxyAddress.host}:${options.proxyAddress.port}`;
  }

  settings(): Settings & { seeds: string } {
    return { seeds: this.#names.join(','), auto_bootstrap: 'true', ...this.#settings };
  }

  configure(changes: object): void {
    this.#settings = applySettings(this.#settings, changes, this.#names);
  }

  get #names(): string[] {
    return this.#options.nodes.map(({ name }) => name);
  }

  #addressOf(name: string): string | undefined {
    return this.#options.nodes.find((node) => node.name === name)?.address;
  }

  #buildYaml(): object {
    const { seeds, auto_bootstrap, replace_address_first_boot } = this.settings();
    const tokens = initialTokensOf(this.#names.indexOf(this.name), this.#names.length);
    const addresses = seeds.split(',').map((name) => this.#addressOf(name));
    return {
      ...BASE_YAML,
      ...this.#options.yaml,
      listen_address: peerAddressOf(this.machine).host,
      storage_port: peerAddressOf(this.machine).port,
      rpc_address: this.machine.address.host,
      native_transport_port: this.port,
      seed_provider: [
        {
          class_name: 'org.apache.cassandra.locator.SimpleSeedProvider',
          parameters: [{ seeds: addresses.join(',') }],
        },
      ],
      auto_bootstrap: auto_bootstrap === 'true',
      num_tokens: tokens.length,
      ...(replace_address_first_boot ? {} : { initial_token: tokens.join(',') }),
    };
  }

  /** The initial nodes start together, so they skip the check of whether their address is taken. */
  async launch({ isInitialMember = false } = {}): Promise<void> {
    if (await this.isRunning()) throw new ServerError(`${this.name} is already running`);
    await this.closeIdleConnections();
    const file = join(dirname(this.dataDir), 'cassandra.yaml');
    await this.writeFile(file, `${JSON.stringify(this.#buildYaml(), null, 2)}\n`);
    await this.writeFile(
      jmxPasswordFileOf(this.machine),
      `${JMX_USER} ${randomBytes(18).toString('hex')}\n`,
    );
    this.#logLinesBeforeLaunch = (await this.#logLines()).length;
    this.#couldReachAllPeers = await this.#canReachAllPeers();
    const replaced = this.#settings.replace_address_first_boot;
    await this.machine.launch(
      propertyFlags({
        'lab.address': this.address,
        'cassandra.config': pathToFileURL(file),
        'cassandra.allow_unsafe_join': isInitialMember,
        ...(replaced ? { 'cassandra.replace_address_first_boot': this.#addressOf(replaced) } : {}),
      }),
    );
  }

  async #canReachAllPeers(): Promise<boolean> {
    for (const other of this.#options.nodes) {
      if (other === this) continue;
      if (other.isPaused || this.links.isCut(other.name, this.name) || !(await other.isRunning()))
        return false;
    }
    return true;
  }

  async #logLines(): Promise<string[]> {
    return (await this.logTail(Number.POSITIVE_INFINITY)).split('\n').filter(Boolean);
  }

  async ready(): Promise<void> {
    const hasStarted = async () => {
      const isRunning = await this.isRunning();
      const lines = (await this.#logLines()).slice(this.#logLinesBeforeLaunch);
      if (!isRunning) throw this.#startupError(lines);
      return lines.some((line) => line.endsWith('Startup complete'));
    };
    await waitFor(`${this.name} to start`, hasStarted, {
      withinMs: START_TIMEOUT_MS,
      everyMs: 200,
      seen: () => this.logTail(1),
    });
  }

  #startupError(lines: readonly string[]): Error {
    const log = lines.join('\n');
    const reason =
      /encountered during startup: (.*)/.exec(log)?.[1] ??
      /(.*)\nFatal configuration error/.exec(log)?.[1] ??
      lines.findLast((line) => /ERROR|Error|Exception/.test(line)) ??
      'its log names no reason';
    const message = `${this.name} did not start: ${reason}`;
    if (/already in use|in use by another process|Failed to bind port/.test(log))
      return new InfrastructureError(`another program has a port of ${this.name}; try again`);
    if (log.includes('failed to map segment'))
      return new InfrastructureError(
        `${this.name} cannot load libraries from ${dirname(this.dataDir)}: set FAULTLAB_STATE to a folder that is not mounted noexec`,
      );
    // Cassandra's own message suggests a flag that would let the node serve without its rows.
    if (reason.startsWith('Replacing a node without bootstrapping'))
      return new ServerError(
        `${this.name} did not start: a replacement has to fetch its rows; take ${this.name} out of its own seeds, and leave auto_bootstrap on`,
      );
    if (this.#couldReachAllPeers && GOSSIP_FAILURE.test(reason))
      return new InfrastructureError(
        `${message}; all other nodes run, so this machine may be too busy: try --jobs 1`,
      );
    return new ServerError(message);
  }

  override async closeIdleConnections(): Promise<void> {
    this.#session.close();
  }

  /** Reaches the node directly, regardless of cut links. */
  cql<R = Row>(statement: string, options?: CqlOptions): Promise<R[]> {
    return this.#session.cql(statement, options);
  }

  async ring(): Promise<RingMember[]> {
    const rows = await this.cql<{
      address: string;
      host_id: string;
      up: boolean;
      state: RingMember['state'];
    }>('SELECT * FROM lab.ring');
    return this.#options.nodes.flatMap(({ name, address }) =>
      rows
        .filter((row) => row.address === address)
        .map(({ host_id, up, state }) => ({ name, hostId: host_id, isUp: up, state })),
    );
  }

  async localRows<R = Row>(table: string): Promise<R[]> {
    const rows = await this.cql<{ content: string }>(
      'SELECT content FROM lab.held WHERE name = ?',
      { values: [table] },
    );
    const { compare } = new Intl.Collator('en', { numeric: true });
    return rows
      .sort((a, b) => compare(a.content, b.content))
      .map(({ content }) => JSON.parse(content));
  }

  override async run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    const { exitCode, output } = await this.machine.run(program, args.map(String), TOOL_TIMEOUT_MS);
    return { exitCode, output: exitCode === 0 ? output : stripStackTrace(output) };
  }

  async nodetool(...args: readonly string[]): Promise<string> {
    const { exitCode, output } = await this.run('nodetool', ...args);
    if (exitCode === 0) return output;
    const reason = /^(?:error|nodetool): (.*)/m.exec(output)?.[1] ?? output.trim();
    throw new ServerError(`${this.name}: nodetool ${args.join(' ')}: ${reason}`);
  }

  operations(): Operations {
    return {
      ...operationsOf(this, [
        ...MACHINE_OPERATIONS,
        'cql',
        'ring',
        'localRows',
        'nodetool',
        'configure',
        'settings',
      ]),
      showCql: async (statement: string, options: CqlOptions) =>
        formatRows(await this.cql(statement, options)),
      showHeld: async (table: string) => formatRows(await this.localRows(table)),
    };
  }

  async state(): Promise<ServerState> {
    const [ring, hints] = await Promise.all([
      this.ring(),
      this.cql('SELECT host_id FROM system_views.pending_hints'),
    ]);
    const up = ring.filter(({ isUp }) => isUp).length;
    const role = ring.find(({ name }) => name === this.name)?.state ?? 'left';
    const hinted = ring.filter(({ hostId }) => hints.some(({ host_id }) => host_id === hostId));
    const moving = ring.filter(({ name, state }) => name !== this.name && state !== 'normal');
    return {
      role,
      takesWrites: role === 'normal' && up > ring.length / 2,
      figures: { members: ring.length, up },
      remarks: [
        ...moving.map(({ name, state }) => `sees ${name} ${state}`),
        ...(hinted.length > 0 ? [`hints for ${hinted.map(({ name }) => name).join(', ')}`] : []),
      ],
    };
  }

  // The remaining methods are for the grader only.

  /** Marks a silent node as down now, as the failure detector would after about 20 s. */
  convict({ address }: CassandraServer): Promise<void> {
    return this.#trigger('convict', address);
  }

  /**
   * Flushes and compacts `keyspace.table` now, which drops the tombstones whose grace period is
   * over.
   */
  compact(table: string): Promise<void> {
    return this.#trigger('compact', table);
  }

  async #trigger(action: string, target: string): Promise<void> {
    await this.cql('UPDATE lab.triggers SET target = ? WHERE action = ?', {
      values: [target, action],
    });
  }
}
