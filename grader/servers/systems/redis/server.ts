/** One Redis process: its configuration file, startup and operations. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ServerError } from '../../common.ts';
import { CLIENTS } from '../../harness/cluster/links.ts';
import { Handle, type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import type { Address } from '../../harness/machines/machine.ts';
import { chownToServerUser } from '../../harness/machines/server-user.ts';
import { waitFor } from '../../wait.ts';
import type { CommandArg, RedisNode, Reply } from './api.ts';
import type { RedisNodeConfig } from './node-config.ts';
import { RespSession } from './session.ts';

const START_TIMEOUT_MS = 30_000;
/** After this long, a workload's client gives up, so that it can try another node. */
const CLIENT_TIMEOUT_MS = 2000;

export interface RedisServerOptions {
  readonly config: RedisNodeConfig;
  /** The lines of its first configuration file. Redis rewrites that file. */
  readonly settings: readonly string[];
  /** The configurations of all nodes. */
  readonly allConfigs: readonly RedisNodeConfig[];
}

export class RedisServer extends Server implements RedisNode {
  readonly kind: RedisNode['kind'] = 'server';
  readonly address: Address;
  /** The file is outside the data directory, so a wiped server still knows its role. */
  protected readonly configFile: string = '../redis.conf';
  protected readonly flags: readonly string[] = [];
  readonly #options: RedisServerOptions;

  constructor(options: RedisServerOptions) {
    super(options.config.machine, options.config.links);
    this.#options = options;
    this.address = options.config.proxyAddress;
  }

  get password(): string {
    return this.#options.config.password;
  }

  /** Creates the data directory and a file in it, unless they exist. */
  async ensureFile(file: string, lines: readonly string[]): Promise<void> {
    if (mkdirSync(this.dataDir, { recursive: true, mode: 0o700 })) chownToServerUser(this.dataDir);
    await this.readFile(file).catch(() => this.writeFile(file, `${lines.join('\n')}\n`));
  }

  async launch(): Promise<void> {
    await this.ensureFile(this.configFile, this.#options.settings);
    await this.machine.launch([join(this.dataDir, this.configFile), ...this.flags]);
  }

  async ready(): Promise<void> {
    const readLogTail = () => this.logTail(4);
    const isResponding = async () => {
      if (await this.isRunning()) return this.command('PING').catch(() => false);
      throw new ServerError(`${this.name} did not start: ${await readLogTail()}`);
    };
    await waitFor(`${this.name} to start`, isResponding, {
      withinMs: START_TIMEOUT_MS,
      everyMs: 40,
      seen: readLogTail,
    });
  }

  /** Connects directly, regardless of cut links. */
  connect(): Promise<RespSession> {
    return RespSession.open({
      name: this.name,
      address: this.machine.address,
      password: this.password,
    });
  }

  /** Connects through the clients' link, which faults act on. */
  connectAsClient(): Promise<RespSession> {
    const { name, password } = this;
    const address = this.links.address(CLIENTS, name);
    return RespSession.open({ name, address, password, withinMs: CLIENT_TIMEOUT_MS });
  }

  async command<T extends Reply = Reply>(...args: readonly CommandArg[]): Promise<T> {
    const session = await this.connect();
    return session.command<T>(...args).finally(() => session.close());
  }

  async info(section = 'replication'): Promise<Readonly<Record<string, string>>> {
    const lines = (await this.command<string>('INFO', section)).matchAll(/^(\w+):(.*)/gm);
    return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
  }

  /** Whether it replicates from `master` and has reached the given replication offset. */
  async follows(master: RedisServer, offset = 0): Promise<boolean> {
    const { master_port, master_link_status, slave_repl_offset } = await this.info();
    const isLinked = Number(master_port) === master.address.port && master_link_status === 'up';
    return isLinked && Number(slave_repl_offset) >= offset;
  }

  /** The name of the node with this advertised port, for messages. */
  nameAt(port: CommandArg | undefined): string {
    const config = this.#options.allConfigs.find(
      ({ proxyAddress }) => proxyAddress.port === Number(port),
    );
    return config?.machine.name ?? `port ${port}`;
  }

  operations(): Operations {
    return {
      ...operationsOf(this, [...MACHINE_OPERATIONS, 'command', 'info']),
      connect: async () =>
        new Handle(this.name, operationsOf(await this.connect(), ['command', 'close'])),
      getPassword: () => this.password,
    };
  }

  async state(): Promise<ServerState> {
    const info = await this.info();
    const isMaster = info.role === 'master';
    return {
      role: isMaster ? 'master' : 'replica',
      takesWrites: isMaster,
      figures: {
        master: isMaster ? '-' : this.nameAt(info.master_port),
        offset: Number(info.master_repl_offset),
      },
      remarks: [
        ...(info.master_link_status === 'down' ? ['its link is down'] : []),
        ...(isMaster && info.min_slaves_good_slaves === '0' ? ['has no good replica'] : []),
      ],
    };
  }
}
