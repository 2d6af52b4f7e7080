/** One caller of a store. It performs an operation as the lab declares, in time, and records it. */
import type { NodeId } from '../../../node.ts';
import type { MemberControl } from '../../harness/live/control.ts';
import type { Live, LiveClient } from '../../harness/live/declaration.ts';
import type { ClientHost } from './client-host.ts';
import type { Recording, StoreInput, StoreOutput } from './history.ts';
import type { Ledger, PendingWrite } from './ledger.ts';

export const OPERATION_TIMEOUT_MS = 5000;
/** Leaves time to try another node. */
const NODE_TIMEOUT_MS = 2200;

/** `fail`: it certainly had no effect. `unknown`: it may have had one, or may still get one. */
export type Answer<Output = StoreOutput> =
  | { readonly outcome: 'ok'; readonly output: Output }
  | { readonly outcome: 'fail' | 'unknown'; readonly reason: string };

export interface SessionContext {
  readonly live: Live;
  readonly host: ClientHost;
  readonly recording: Recording;
  readonly ledger: Ledger;
  /** The connection to each node, over the clients' link. */
  readonly nodes: ReadonlyMap<NodeId, MemberControl>;
  /** The peers of a client. */
  readonly peers: readonly NodeId[];
}

class Refusal extends Error {}

/** Servers deduplicate requests by client id, so ids must never repeat. */
let clientCount = 0;

export class Session {
  readonly #context: SessionContext;
  #nodes: readonly NodeId[];
  #client: { readonly id: NodeId; readonly generation: number } | undefined;

  /** The list of its peers begins at position `first`, so sessions ask different nodes first. */
  constructor(context: SessionContext, first = 0) {
    this.#context = context;
    const { peers } = context;
    this.#nodes = peers.map((_, i) => peers[(first + i) % peers.length] as NodeId);
  }

  /** The current instance of the client. One whose call has not ended is replaced. */
  get #id(): NodeId {
    const { generation } = this.#context.host;
    if (this.#client?.generation !== generation)
      this.#client = { id: `c${++clientCount}`, generation };
    return this.#client.id;
  }

  /** Never rejects. */
  async perform(input: StoreInput, withinMs = OPERATION_TIMEOUT_MS): Promise<Answer> {
    const { live, recording, ledger } = this.#context;
    const beganMs = performance.now();
    const complete = recording.begin(this.#id, input);
    const write = input.kind === 'get' ? undefined : ledger.beginWrite(input);
    const answer = await this.run((client) => dispatch(live, client, input), withinMs, write);
    const output = answer.outcome === 'ok' ? answer.output : undefined;
    complete(answer.outcome, output);
    write?.complete(answer.outcome, output);
    if (output?.values) ledger.noteRead(input.key, output.values, beganMs);
    return answer;
  }

  /**
   * Reads a key for the ledger, and resolves to whether that has succeeded. The history gets only a
   * result that says something new, so that reading a large store back does not fill it.
   */
  async readBack(key: string, withinMs = OPERATION_TIMEOUT_MS): Promise<boolean> {
    const { live, recording, ledger } = this.#context;
    const [id, beganMs, input] = [this.#id, performance.now(), { kind: 'get', key } as const];
    const answer = await this.run((client) => dispatch(live, client, input), withinMs);
    if (answer.outcome !== 'ok') return false;
    const isPlain = ledger.noteRead(key, answer.output.values ?? [], beganMs);
    if (!isPlain) recording.begin(id, input, beganMs)('ok', answer.output);
    return true;
  }

  /** Counts a write that the gateway has refused by itself. */
  refuseWrite(reason: string): Answer<never> {
    this.#context.ledger.noteRefusal();
    return { outcome: 'fail', reason };
  }

  /** Runs an action of the lab's declaration without recording it. Never rejects. */
  async run<Output>(
    action: (client: LiveClient) => Promise<Output>,
    withinMs = OPERATION_TIMEOUT_MS,
    write?: PendingWrite,
  ): Promise<Answer<Output>> {
    const deadlineMs = performance.now() + withinMs;
    try {
      return { outcome: 'ok', output: await action(this.#clientUntil(deadlineMs, write)) };
    } catch (error) {
      if (error instanceof Refusal) return { outcome: 'fail', reason: error.message };
      const isLate = performance.now() >= deadlineMs - 1;
      const reason = isLate ? `no answer within ${withinMs / 1000} s` : (error as Error).message;
      return { outcome: 'unknown', reason };
    }
  }

  #clientUntil(deadlineMs: number, write: PendingWrite | undefined): LiveClient {
    const { host, nodes } = this.#context;
    const leftMs = () => {
      const ms = Math.ceil(deadlineMs - performance.now());
      if (ms <= 0) throw new Error('the time is over');
      return ms;
    };
    const avoid = (node: NodeId) => {
      this.#nodes = [...this.#nodes.filter((other) => other !== node), node];
    };
    const session = this;
    return {
      get nodes() {
        return session.#nodes;
      },
      avoid,
      replaces: (values) => write?.replace(values),
      call: async (method, ...args) => {
        const client = { id: this.#id, peers: this.#nodes };
        try {
          return (await host.call({ client, method, args }, leftMs())) as never;
        } catch (error) {
          host.abandon(client.id);
          this.#client = undefined;
          throw error;
        }
      },
      async callNode(node, method, ...args) {
        const control = nodes.get(node);
        if (control === undefined) throw new Error(`there is no node ${JSON.stringify(node)}`);
        const timeoutMs = Math.min(leftMs(), NODE_TIMEOUT_MS);
        try {
          return (await control.call('$call', { method, args }, timeoutMs)) as never;
        } catch {
          avoid(node);
          throw new Error(`${node} did not answer`);
        }
      },
      refuse(reason) {
        throw new Refusal(reason);
      },
    };
  }
}

async function dispatch(live: Live, client: LiveClient, input: StoreInput): Promise<StoreOutput> {
  const { kind, key } = input;
  if (kind === 'get') {
    const result: unknown = await live.get(client, key);
    const values: unknown[] = result === null ? [] : Array.isArray(result) ? result : [result];
    if (values.every((value) => typeof value === 'string')) return { values };
    throw new Error(`the result of a get is ${JSON.stringify(result)}, and not a string`);
  }
  if (live[kind] === undefined) client.refuse(`this store has no ${kind}`);
  if (kind === 'remove') return { done: (await live.remove?.(client, key)) === true };
  if (kind === 'cas')
    return { done: (await live.cas?.(client, key, input.from, input.to)) === true };
  await live[kind]?.(client, key, input.value);
  return {};
}
