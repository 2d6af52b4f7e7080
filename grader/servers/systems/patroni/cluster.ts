/** A cluster of Patroni: its members, and one more node for etcd. */
import type { NodeId } from '../../../node.ts';
import { findNode } from '../../harness/cluster/find-node.ts';
import {
  describeGenericRequest,
  type NodeRequest,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { Machine, MachineBackend, MachineGroupSpec } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { describeRequest } from '../postgres/format.ts';
import { keepPostmasterAwake } from '../postgres/keep-awake.ts';
import { passFile } from '../postgres/password.ts';
import { createWriteStore } from '../postgres/writes.ts';
import { installCallerHeader, parseCaller } from './callers.ts';
import {
  configFileOf,
  DCS_NODE,
  DYNAMIC_CONFIG,
  formatLocalConfig,
  restAddressOf,
} from './conf.ts';
import { DcsServer } from './dcs.ts';
import { PatroniServer } from './server.ts';

const BOOT_TIMEOUT_MS = 120_000;
const DATABASE = 'postgres';

/** `nodes` counts the members, without etcd. */
export interface PatroniSpec extends ServersSpec {
  /** The member that is given the lock. @default 'n1' */
  readonly leader?: NodeId;
  /** Replaces top-level keys of the dynamic configuration: `{ synchronous_mode: true }`. */
  readonly config?: Readonly<Record<string, unknown>>;
  /** The tags of members: `{ n3: { nofailover: true } }`. */
  readonly tags?: Readonly<Record<NodeId, object>>;
}

export class PatroniServers extends Servers<PatroniServer | DcsServer> {
  readonly system = 'patroni';
  readonly writes = createWriteStore(this.links, (name) => this.member(name), DATABASE);
  readonly members: readonly PatroniServer[];
  readonly dcs: DcsServer;
  /** The leader at the end of the boot. */
  firstLeader: PatroniServer;
  #stopKeepAwake = () => {};

  private constructor(
    { kind, capabilities }: MachineBackend,
    infrastructure: Infrastructure,
    leader = 'n1',
  ) {
    const { group, links } = infrastructure;
    const find = (name: string): PatroniServer => findNode(members, name);
    const sharedOptions = {
      links,
      capabilities,
      find,
      database: DATABASE,
      isContainer: kind === 'containers',
    };
    const members = memberMachinesOf(infrastructure).map(
      (machine) => new PatroniServer({ ...sharedOptions, machine }),
    );
    const dcs = new DcsServer(findNode(group.machines, DCS_NODE), links);
    super(infrastructure, [...members, dcs]);
    this.members = members;
    this.dcs = dcs;
    this.firstLeader = find(leader);
  }

  /** Boots a cluster; resolves when every replica streams from the leader. */
  static create(backend: MachineBackend, spec: PatroniSpec): Promise<PatroniServers> {
    const createMachines = (group: MachineGroupSpec) =>
      backend.createMachines({ ...group, names: [...group.names, DCS_NODE] });
    return provision({ ...backend, createMachines }, spec, async (infrastructure) => {
      const cluster = new PatroniServers(backend, infrastructure, spec.leader);
      await cluster.#boot(memberMachinesOf(infrastructure), spec);
      return cluster;
    });
  }

  /** Patroni adopts copies of PostgreSQL's template, which saves an initdb and the base backups. */
  async #boot(machines: readonly Machine[], { config, tags }: PatroniSpec): Promise<void> {
    const { dcs, firstLeader, links } = this;
    const dynamicConfig = { ...DYNAMIC_CONFIG, ...config };
    // The etcd machine also received PostgreSQL's template, so wipe it.
    await dcs.remove();
    await dcs.start();
    await dcs.put('config', JSON.stringify(dynamicConfig));
    await dcs.put('leader', firstLeader.name);
    for (const machine of machines) {
      const route = { to: machine.name, from: parseCaller };
      const proxies = {
        postgres: await links.listenProxy({ ...route, target: machine.address }),
        rest: await links.listenProxy({ ...route, target: restAddressOf(machine) }),
        etcd: links.address(machine.name, DCS_NODE),
      };
      const options = { proxies, dynamicConfig, tags: tags?.[machine.name] ?? {} };
      await machine.writeFile(configFileOf(machine), formatLocalConfig(machine, options));
      await machine.writeFile('standby.signal', '');
      await installCallerHeader(machine);
    }
    await Promise.all(this.members.map((member) => member.start()));
    // If the machine stalls, another member may win the lock.
    this.firstLeader = await waitFor(
      'a leader from which all replicas stream',
      () => this.healthyLeader(),
      {
        withinMs: BOOT_TIMEOUT_MS,
        everyMs: 250,
        seen: () => firstLeader.logTail(1),
      },
    );
    const addresses = machines.map(({ address }) => address);
    this.#stopKeepAwake = keepPostmasterAwake(await firstLeader.readFile('PG_VERSION'), addresses);
  }

  /** @throws {ServerError} when there is no member of this name */
  member(name: string): PatroniServer {
    return findNode(this.members, name);
  }

  /** The holder of the leader lock, if it is a primary from which all others stream. */
  async healthyLeader(): Promise<PatroniServer | undefined> {
    const holder = await this.dcs.lockHolder();
    if (holder === undefined) return undefined;
    const leader = this.member(holder);
    const { role, replication = [] } = await leader.status();
    const rows: { application_name: string; state: string }[] = replication;
    const isStreaming = ({ name }: PatroniServer) =>
      rows.some((row) => row.application_name === name && row.state === 'streaming');
    const areAllStreaming = this.members.every(
      (member) => member === leader || isStreaming(member),
    );
    return role === 'primary' && areAllStreaming ? leader : undefined;
  }

  metadata() {
    return this.members.map(({ name, port, dataDir }) => ({ name, port, dataDir }));
  }

  describeRequest(request: NodeRequest): RequestDescription {
    if (request.op !== 'rest') return describeRequest(request);
    return describeGenericRequest(request, request.args[0] === 'GET' ? [] : ['rest']);
  }

  async describeCluster(): Promise<ClusterDescription> {
    const members = this.members.map(({ restPort }) => `REST API ${restPort}`);
    return { nodes: [...members, 'the store   '], hasArchive: false, passFile: passFile() };
  }

  override destroy(): Promise<void> {
    this.#stopKeepAwake();
    return super.destroy();
  }
}

const memberMachinesOf = ({ group }: Infrastructure) =>
  group.machines.filter(({ name }) => name !== DCS_NODE);
