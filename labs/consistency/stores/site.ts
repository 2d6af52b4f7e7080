/**
 * The runtime of one store node (a site) during one experiment: its durable state, and RPCs to its
 * peers. Except with the `late-fsync` flaw, no message is sent before the state is synced, so the
 * stores need not handle durability.
 */
import { type NodeContext, sleep } from 'faultlab/node';
import type { Entry, Log, Rpcs, Setup, Version } from './protocol.ts';

const RPC_TIMEOUT_MS = 100;
const LATE_FSYNC_MS = 300;

export type Context = NodeContext<Rpcs, object>;
type Argument<Method extends keyof Rpcs> = Parameters<Rpcs[Method]>[0];
type Reply<Method extends keyof Rpcs> = ReturnType<Rpcs[Method]>;

/** The RPC handlers that implement a store on one node. */
export type Handlers = {
  readonly [Method in keyof Rpcs]?: (
    args: Argument<Method>,
  ) => Reply<Method> | Promise<Reply<Method>>;
};

/** Each store uses some of these. */
interface State {
  readonly issued?: readonly Entry[];
  readonly received?: readonly Entry[];
  readonly versions?: readonly Version[];
  readonly term?: number;
  readonly log?: Log;
}

export type Site = Awaited<ReturnType<typeof openSite>>;

export async function openSite(node: Context, { experimentNumber, config, leader, lagMs }: Setup) {
  const file = `experiment-${experimentNumber}`;
  const lines = (await node.disk.read(file))?.split('\n').slice(0, -1) ?? [];
  const state: State = Object.assign({}, ...lines.map((line) => JSON.parse(line)));
  let lastFsync = Promise.resolve();
  let isClosed = false;

  function save(change: State): void {
    if (isClosed) return;
    Object.assign(state, change);
    const sync = () => node.disk.fsync(file);
    void node.disk.append(file, `${JSON.stringify(change)}\n`);
    if (config.kind === 'leader' && config.flaw === 'late-fsync')
      void sleep(LATE_FSYNC_MS).then(sync);
    else lastFsync = sync();
  }

  /** Resolves after the pending fsync. Never resolves once the experiment is over. */
  const readyToSend = () =>
    lastFsync.then(() => (isClosed ? new Promise<void>(() => {}) : undefined));

  /** Undefined when no reply came in time. */
  async function call<Method extends keyof Rpcs>(
    peer: string,
    method: Method,
    args: Argument<Method>,
    timeoutMs = RPC_TIMEOUT_MS,
  ) {
    await readyToSend();
    return node.call(peer, method, args, { timeoutMs }).catch(() => undefined);
  }

  /** Calls both peers, for the first accepted reply. With this node, one peer is a majority. */
  function callAny<Method extends keyof Rpcs>(
    method: Method,
    args: Argument<Method>,
    isAccepted: (reply: Reply<Method>) => boolean = () => true,
  ): Promise<Reply<Method> | undefined> {
    return new Promise((resolve) => {
      const calls = node.peers.map(async (peer) => {
        const reply = await call(peer, method, args);
        if (reply !== undefined && isAccepted(reply)) resolve(reply);
      });
      void Promise.all(calls).then(() => resolve(undefined));
    });
  }

  function close(): void {
    isClosed = true;
  }

  return {
    id: node.id,
    peers: node.peers,
    leader,
    lagMs,
    state,
    save,
    readyToSend,
    call,
    callAny,
    close,
  };
}
