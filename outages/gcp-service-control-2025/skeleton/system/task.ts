/**
 * A Service Control task. It reads all policies at startup, checks requests against them, and
 * rereads a policy when it changes. After a crash or a startup timeout, it starts over.
 */
import { RpcError, sleep } from 'faultlab/node';
import { Check } from '../check.ts';
import type { Policy, Settings, TaskContext } from '../contract.ts';
import { Start } from '../start.ts';

const READ_TIMEOUT = { timeoutMs: 120_000 };
const RPC_TIMEOUT = { timeoutMs: 5000 };
/** A task's failure count resets once it has served for this long. */
const HEALTHY_MS = 60_000;
const PROBE_INTERVAL_MS = 5000;

export class Task {
  readonly #node: TaskContext;
  readonly #store: string;
  readonly #start: Start;
  #settings: Settings = { rows: 0, readMs: 0, startWithinMs: 0 };
  /** Counts restarts. Results that belong to an earlier incarnation are ignored. */
  #incarnation = 0;
  #failures = 0;
  #check: Check | undefined;

  constructor(node: TaskContext) {
    this.#node = node;
    this.#store = node.peers[0] as string;
    this.#start = new Start({
      mayStart: () => node.call(this.#store, 'mayStart', {}, RPC_TIMEOUT),
    });
  }

  /** Called by the grader: the run begins, with all tasks up. */
  begin(settings: Settings, policies: readonly Policy[]): void {
    this.#settings = settings;
    void this.#serve(++this.#incarnation, new Check(policies));
  }

  /** Called by the grader: this row was changed; changes are everywhere within seconds. */
  async policyChanged(row: number): Promise<void> {
    const incarnation = this.#incarnation;
    try {
      const policy = await this.#node.call(this.#store, 'read', { row }, READ_TIMEOUT);
      if (incarnation === this.#incarnation) this.#check?.update(policy);
    } catch (error) {
      if (!(error instanceof RpcError)) this.#fail(incarnation, 'crashed');
    }
  }

  /** Called by the grader: the process is killed. */
  kill(): void {
    this.#fail(this.#incarnation, 'crashed');
  }

  #fail(incarnation: number, reason: 'crashed' | 'too-slow'): void {
    if (incarnation !== this.#incarnation) return;
    this.#check = undefined;
    this.#node.emit('down', { reason });
    this.#boot(++this.#incarnation, this.#failures++);
  }

  async #boot(incarnation: number, failures: number): Promise<void> {
    await this.#start.before({ failures });
    if (incarnation !== this.#incarnation) return;
    this.#node.emit('starting', {});
    const { rows, startWithinMs } = this.#settings;
    const beganAtMs = performance.now();
    let isUp = false;
    setTimeout(() => {
      if (!isUp) this.#fail(incarnation, 'too-slow');
    }, startWithinMs);
    const policies: Policy[] = [];
    try {
      for (let row = 0; row < rows && incarnation === this.#incarnation; row++) {
        policies.push(await this.#node.call(this.#store, 'read', { row }, READ_TIMEOUT));
      }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return;
    }
    // A task that was killed says nothing any more.
    if (incarnation !== this.#incarnation) return;
    this.#node.call(this.#store, 'started', {}, RPC_TIMEOUT).catch(() => {});
    isUp = true;
    this.#node.emit('up', { afterMs: Math.round(performance.now() - beganAtMs) });
    try {
      void this.#serve(incarnation, new Check(policies));
    } catch {
      this.#fail(incarnation, 'crashed');
    }
  }

  async #serve(incarnation: number, check: Check): Promise<void> {
    const upAtMs = performance.now();
    this.#check = check;
    await sleep(PROBE_INTERVAL_MS * Math.random());
    while (incarnation === this.#incarnation) {
      if (performance.now() - upAtMs > HEALTHY_MS) this.#failures = 0;
      try {
        this.#probeQuotas(check);
      } catch {
        this.#fail(incarnation, 'crashed');
        return;
      }
      await sleep(PROBE_INTERVAL_MS);
    }
  }

  /** Two requests under each policy: one far within every quota, and one beyond most. */
  #probeQuotas(check: Check): void {
    const rows = Array.from({ length: this.#settings.rows }, (_, row) => `policy-${row}`);
    this.#node.emit('judged', {
      within: rows.map((policy) => check.allows({ policy, usedThisMinute: 10 })),
      beyond: rows.map((policy) => check.allows({ policy, usedThisMinute: 1000 })),
    });
  }
}
