/** A student's own store as a cluster: a process for each node, and one for all clients. */
import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import type { NodeId } from '../../../node.ts';
import { defaultNodeIdsOf, kindOf, type PeerKinds, peersOf } from '../../../sim/names.ts';
import { ServerError, sleep } from '../../common.ts';
import { CLIENTS } from '../../harness/cluster/links.ts';
import { describeGenericRequest, type NodeRequest } from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  type InfrastructureProvider,
  provision,
  Servers,
} from '../../harness/cluster/servers.ts';
import type { WriteStats } from '../../harness/cluster/traffic.ts';
import { MemberControl } from '../../harness/live/control.ts';
import type { Live } from '../../harness/live/declaration.ts';
import { allocatePorts } from '../../harness/machines/ports.ts';
import { ClientHost } from './client-host.ts';
import { Recording } from './history.ts';
import { Ledger } from './ledger.ts';
import { StoreServer } from './server.ts';
import { type Answer, Session, type SessionContext } from './session.ts';
import { StoreWrites } from './writes.ts';

const FIRST_WRITE_TIMEOUT_MS = 15_000;
const READERS_MAX = 5;

export interface StoreSpec {
  readonly live: Live;
  readonly peers?: PeerKinds | undefined;
  /** Whether the submission has a class for clients. */
  readonly hasClient: boolean;
  readonly bundle: LoadedBundle;
  /** Builds the code as it is now, for a restart. @throws {ServerError} */
  readonly rebuild: () => Promise<LoadedBundle>;
}

export class StoreServers extends Servers<StoreServer> {
  readonly system = 'store';
  readonly live: Live;
  readonly writes: StoreWrites;
  readonly recording: Recording;
  readonly ledger: Ledger;
  readonly clients: ClientHost;
  readonly #context: SessionContext;

  private constructor(
    infrastructure: Infrastructure,
    nodes: readonly StoreServer[],
    context: SessionContext,
  ) {
    super(infrastructure, nodes);
    this.#context = context;
    this.live = context.live;
    this.recording = context.recording;
    this.ledger = context.ledger;
    this.clients = context.host;
    const readerCount = Math.min(nodes.length, READERS_MAX);
    this.writes = new StoreWrites((first) => this.openSession(first), readerCount);
  }

  /** Boots a cluster, and resolves once it has taken a write. @throws {ServerError} */
  static create(backend: InfrastructureProvider, spec: StoreSpec): Promise<StoreServers> {
    const { live, bundle } = spec;
    return provision(backend, { nodes: live.nodes }, async (infrastructure) => {
      const { group, links } = infrastructure;
      const names = defaultNodeIdsOf(live.nodes);
      const addressesOf = (from: NodeId) =>
        Object.fromEntries(
          group.machines.map(({ name, address }) => [
            name,
            name === from ? address : links.address(from, name),
          ]),
        );
      const [port = 0] = await allocatePorts(group.folder, 1);
      const address = { host: '127.0.0.1', port };
      const context: SessionContext = {
        live,
        host: new ClientHost(group.folder, { bundle, address, addresses: addressesOf(CLIENTS) }),
        recording: new Recording(),
        ledger: new Ledger(),
        nodes: new Map(names.map((id) => [id, new MemberControl(links.address(CLIENTS, id))])),
        peers: peersOf('c1', names, spec.peers),
      };
      const nodes = group.machines.map((machine) => {
        const id = machine.name;
        let hasStarted = false;
        const prepareBoot = async (isEmpty: boolean) => {
          const current = hasStarted ? await spec.rebuild() : bundle;
          if (hasStarted) noteRestart(context, id, isEmpty);
          hasStarted = true;
          context.host.useBundle(current);
          const node = { id, peers: peersOf(id, names, spec.peers) };
          return { node, bundle: current, addresses: addressesOf(id) };
        };
        return new StoreServer(machine, links, { live, prepareBoot });
      });
      const cluster = new StoreServers(infrastructure, nodes, context);
      await cluster.#boot(spec).catch((error) => {
        context.host.close();
        throw error;
      });
      return cluster;
    });
  }

  async #boot({ hasClient }: StoreSpec): Promise<void> {
    // If the process of the clients cannot start, the first write says why.
    if (hasClient) this.clients.start().catch(() => {});
    await Promise.all(this.nodes.map((node) => node.start()));
    const session = this.openSession();
    const { setUp } = this.live;
    if (setUp) await this.#retry(() => session.run(setUp));
    await this.#retry(() => session.perform({ kind: 'put', key: 'a-traffic-0', value: 'up' }));
  }

  async #retry(attempt: () => Promise<Answer<unknown>>): Promise<void> {
    const deadlineMs = performance.now() + FIRST_WRITE_TIMEOUT_MS;
    for (;;) {
      const answer = await attempt();
      if (answer.outcome === 'ok') return;
      for (const node of this.nodes) {
        const reason = await node.whyDown();
        if (reason) throw new ServerError(`${node.name} ${reason}`);
      }
      if (this.clients.lastError) throw new ServerError(answer.reason);
      if (performance.now() > deadlineMs) {
        const waited = `${FIRST_WRITE_TIMEOUT_MS / 1000} s`;
        throw new ServerError(`the store took no write in its first ${waited}: ${answer.reason}`);
      }
      await sleep(50);
    }
  }

  openSession(first = 0): Session {
    return new Session(this.#context, first);
  }

  /** Any write may be lost now, so all keys are read back. */
  noteFault(text: string): void {
    noteFault(this.#context, text);
  }

  /** The table's own clients measure the gaps. The counts are those of all clients. */
  completeStats({ longestGapMs, isWriting }: WriteStats): WriteStats {
    const { acknowledged, refused, unknown, lostCount, unreadKeyCount } = this.ledger.tally();
    const lost = [{ count: lostCount }];
    return { acknowledged, refused, unknown, lost, unreadKeyCount, longestGapMs, isWriting };
  }

  metadata() {
    return {};
  }

  describeRequest(request: NodeRequest) {
    return describeGenericRequest(request, []);
  }

  async describeCluster(): Promise<ClusterDescription> {
    const describe = async (node: StoreServer) => {
      const { role, figures } = await node.state();
      return `${role}, pid ${figures.pid}`;
    };
    const nodes = await Promise.all(this.nodes.map((node) => describe(node).catch(() => 'down')));
    return { nodes, hasArchive: false };
  }

  override async destroy(): Promise<void> {
    this.writes.stop();
    this.clients.close();
    await super.destroy();
  }
}

function noteFault({ recording, ledger }: SessionContext, text: string): void {
  recording.annotate(text);
  ledger.doubtAll();
}

/** A fault outside the lab's contract ends the recording, as a correct store may break after it. */
function noteRestart(context: SessionContext, node: NodeId, isEmpty: boolean): void {
  const { live, recording, ledger } = context;
  noteFault(context, `start ${node}`);
  const isRuledOut = live.neverCrash?.includes(kindOf(node));
  if (!isRuledOut && !isEmpty) return;
  ledger.excuseLosses();
  recording.stop(
    isRuledOut
      ? `${node} was restarted, which this lab's contract rules out`
      : `${node} came back without its data, which no lab has to survive`,
  );
}
