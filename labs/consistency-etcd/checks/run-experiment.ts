/**
 * Runs an experiment on etcd. Its times only give the order of the steps: each step waits until all
 * connected members have caught up, so the history does not depend on the speed of the machine.
 * Each read is made both as a serializable and as a linearizable read, which yields two histories.
 */
import { type Drill, EtcdError, sleep } from 'faultlab';
import type { CompletedOperation, ExperimentHistory } from '../../consistency/checks/history.ts';
import { NODES } from '../../consistency/checks/validation.ts';
import type { Experiment, Fault, Operation } from '../../consistency/contract.ts';
import type { Answer } from '../../consistency/stores/protocol.ts';
import { createClients, type SessionPolicy } from './clients.ts';

/** The timeout for a member that cannot answer, because it has no majority. */
const WITHOUT_QUORUM = { withinMs: 600 };
const PER_ATTEMPT = { withinMs: 2000 };
const ALL_ATTEMPTS = { withinMs: 60_000 };
const DATA_PREFIX = 'data/';

type NumberedOperation = Operation & { readonly id: number };
type Request<Reply> = (options: { withinMs: number }) => Promise<Reply>;

export interface Histories {
  readonly serializable: ExperimentHistory;
  readonly linearizable: ExperimentHistory;
}

export async function runExperiment(
  drill: Drill<'etcd'>,
  { operations, faults = [] }: Experiment,
  remembers: SessionPolicy,
): Promise<Histories> {
  const runner = new ExperimentRunner(drill, remembers);
  const lastMs = Math.max(...operations.map(({ atMs }) => atMs));
  const steps = [
    ...faults.map((fault, i) => ({ atMs: fault.atMs, run: () => runner.begin(i, fault) })),
    ...faults.map((fault, i) => ({ atMs: fault.atMs + fault.forMs, run: () => runner.end(i) })),
    ...operations.map((operation, i) => ({
      atMs: operation.atMs,
      run: () => runner.operate({ ...operation, id: i + 1 }),
    })),
  ];
  for (const { run } of steps.filter(({ atMs }) => atMs <= lastMs).sort((a, b) => a.atMs - b.atMs))
    await run();
  return runner.histories();
}

function ignoreEtcdError(error: unknown): undefined {
  if (!(error instanceof EtcdError)) throw error;
}

class ExperimentRunner {
  readonly #drill: Drill<'etcd'>;
  readonly #clients: ReturnType<typeof createClients>;
  readonly #serializable: CompletedOperation[] = [];
  readonly #linearizable: CompletedOperation[] = [];
  /** Active faults by their index in the experiment, with the times at which they really began. */
  readonly #active = new Map<number, Fault>();
  readonly #ended: Fault[] = [];

  constructor(drill: Drill<'etcd'>, remembers: SessionPolicy) {
    this.#drill = drill;
    this.#clients = createClients(remembers);
  }

  async begin(index: number, fault: Fault): Promise<void> {
    await this.#catchUp();
    this.#active.set(index, { ...fault, atMs: this.#drill.nowMs });
    this.#drill.cluster.links.isolate(fault.node);
  }

  end(index: number): void {
    this.#ended.push(this.#untilNow(this.#active.get(index)!));
    this.#active.delete(index);
    const connected = this.#majority();
    for (const a of connected)
      for (const b of connected) if (a < b) this.#drill.cluster.links.heal(a, b);
  }

  async operate(operation: NumberedOperation): Promise<void> {
    await this.#catchUp();
    const [action] = operation.do;
    if (action?.kind === 'write') {
      const performed = await this.#timed(operation, () => this.#write(operation, action));
      this.#serializable.push(performed);
      this.#linearizable.push(performed);
    } else {
      this.#serializable.push(
        await this.#timed(operation, () => this.#read(operation, { serializable: true })),
      );
      this.#linearizable.push(
        await this.#timed(operation, () => this.#read(operation, { serializable: false })),
      );
    }
  }

  histories(): Histories {
    const faults = [
      ...this.#ended,
      ...[...this.#active.values()].map((fault) => this.#untilNow(fault)),
    ];
    const recorded = (operations: CompletedOperation[]) => ({
      operations: operations.toSorted((a, b) => a.id - b.id),
      faults,
    });
    return {
      serializable: recorded(this.#serializable),
      linearizable: recorded(this.#linearizable),
    };
  }

  #untilNow(fault: Fault): Fault {
    return { ...fault, forMs: this.#drill.nowMs - fault.atMs };
  }

  /** The members that reach each other; none if each is alone. */
  #majority(): string[] {
    const isolated = [...this.#active.values()].map(({ node }) => node);
    const others = NODES.filter((node) => !isolated.includes(node));
    return others.length > 1 ? others : [];
  }

  /**
   * A member that answers a linearizable read has a leader, and has applied all that was committed.
   */
  async #catchUp(): Promise<void> {
    for (const node of this.#majority())
      await this.#retry(node, (options) =>
        this.#drill.node(node).client.range(DATA_PREFIX, options),
      );
  }

  /**
   * Retries, because on a busy machine an election can swallow any request. If none gets through,
   * the run is undecided.
   */
  async #retry<Reply>(node: string, request: Request<Reply>): Promise<Reply> {
    let reply: Reply | undefined;
    const answers = async () => {
      reply = await request(PER_ATTEMPT).catch(ignoreEtcdError);
      return reply !== undefined;
    };
    await this.#drill.assume(`${node} to answer`, answers, ALL_ATTEMPTS);
    return reply!;
  }

  #withQuorum<Reply>(node: string, request: Request<Reply>): Promise<Reply | undefined> {
    return this.#majority().includes(node)
      ? this.#retry(node, request)
      : request(WITHOUT_QUORUM).catch(ignoreEtcdError);
  }

  async #timed(
    operation: NumberedOperation,
    request: () => Promise<Answer>,
  ): Promise<CompletedOperation> {
    // The checkers treat operations whose times touch as concurrent.
    await sleep(2);
    const calledMs = this.#drill.nowMs;
    const answer = await request();
    return { ...operation, calledMs, answer, endedMs: this.#drill.nowMs };
  }

  /**
   * A deduplication key is written with the value, so that of several attempts only one takes
   * effect.
   */
  async #write(
    operation: NumberedOperation,
    { key, value }: { key: string; value: number },
  ): Promise<Answer> {
    const dedupKey = `done/${operation.id}`;
    const once = {
      compare: [{ key: dedupKey, createRevision: 0 }],
      success: [
        { put: DATA_PREFIX + key, value: `${value}` },
        { put: dedupKey, value: '' },
      ],
    };
    const { node } = operation;
    const result = await this.#withQuorum(node, (options) =>
      this.#drill.node(node).client.txn(once, options),
    );
    if (result === undefined) return { outcome: 'unknown' };
    this.#clients.learn(operation, result.revision);
    return { outcome: 'ok', values: [value] };
  }

  async #read(
    operation: NumberedOperation,
    { serializable }: { serializable: boolean },
  ): Promise<Answer> {
    const { node } = operation;
    const request = (options: object) =>
      this.#drill.node(node).client.range(DATA_PREFIX, { ...options, serializable });
    const listing = await (serializable
      ? this.#retry(node, request)
      : this.#withQuorum(node, request));
    if (listing === undefined) return { outcome: 'unknown' };
    if (serializable) {
      if (!this.#clients.accepts(operation, listing.revision)) return { outcome: 'fail' };
      this.#clients.learn(operation, listing.revision);
    }
    const stored = new Map(listing.entries.map(({ key, value }) => [key, Number(value)]));
    return {
      outcome: 'ok',
      values: operation.do.map(({ key }) => stored.get(DATA_PREFIX + key) ?? null),
    };
  }
}
