/** One process of Redis: its configuration file, its start, and the requests that it takes. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ServerError } from '../../common.ts';
import { CLIENTS } from '../../harness/cluster/links.ts';
import { Handle, type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import { hand } from '../../harness/machines/identity.ts';
import type { Address } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import type { RedisNode, Reply, Word } from './api.ts';
import type { Place } from './places.ts';
import { Session } from './session.ts';

const START_WITHIN_MS = 30_000;
/** A client of a workload had better go on with another node. */
const CLIENT_WAITS_MS = 2000;

export interface RedisServerOptions {
  readonly place: Place;
  /** The lines of its first configuration file. Redis rewrites that file. */
  readonly settings: readonly string[];
  /** Of all nodes. */
  readonly places: readonly Place[];
}

export class RedisServer extends Server implements RedisNode {
  readonly kind: RedisNode['kind'] = 'server';
  readonly address: Address;
  /** Beside the data directory: a server that has lost its data still knows its role. */
  protected readonly configFile: string = '../redis.conf';
  protected readonly flags: readonly string[] = [];
  readonly #options: RedisServerOptions;

  constructor(options: RedisServerOptions) {
    super(options.place.machine, options.place.links);
    this.#options = options;
    this.address = options.place.door;
  }

  get password(): string {
    return this.#options.place.password;
  }

  /** Makes the data directory and a file, where they are missing. */
  async provide(file: string, lines: readonly string[]): Promise<void> {
    if (mkdirSync(this.dataDir, { recursive: true, mode: 0o700 })) hand(this.dataDir);
    await this.readFile(file).catch(() => this.writeFile(file, `${lines.join('\n')}\n`));
  }

  async launch(): Promise<void> {
    await this.provide(this.configFile, this.#options.settings);
    await this.machine.launch([join(this.dataDir, this.configFile), ...this.flags]);
  }

  async ready(): Promise<void> {
    const seen = () => this.logTail(4);
    const answers = async () => {
      if (await this.isRunning()) return this.command('PING').catch(() => false);
      throw new ServerError(`${this.name} did not start: ${await seen()}`);
    };
    await waitFor(`${this.name} to start`, answers, {
      withinMs: START_WITHIN_MS,
      everyMs: 40,
      seen,
    });
  }

  /** Directly, whichever links are cut. */
  connect(): Promise<Session> {
    return Session.open({
      name: this.name,
      address: this.machine.address,
      password: this.password,
    });
  }

  /** By the link of the clients. */
  connectAsClient(): Promise<Session> {
    const { name, password } = this;
    const address = this.links.address(CLIENTS, name);
    return Session.open({ name, address, password, withinMs: CLIENT_WAITS_MS });
  }

  async command<T extends Reply = Reply>(...words: readonly Word[]): Promise<T> {
    const session = await this.connect();
    return session.command<T>(...words).finally(() => session.close());
  }

  async info(section = 'replication'): Promise<Readonly<Record<string, string>>> {
    const lines = (await this.command<string>('INFO', section)).matchAll(/^(\w+):(.*)/gm);
    return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
  }

  /** Whether it is a replica of `master`, and has its stream up to an offset. */
  async follows(master: RedisServer, offset = 0): Promise<boolean> {
    const { master_port, master_link_status, slave_repl_offset } = await this.info();
    const isLinked = Number(master_port) === master.address.port && master_link_status === 'up';
    return isLinked && Number(slave_repl_offset) >= offset;
  }

  /** For messages: the node that others reach at a port. */
  nameAt(port: Word | undefined): string {
    const place = this.#options.places.find(({ door }) => door.port === Number(port));
    return place?.machine.name ?? `port ${port}`;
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
