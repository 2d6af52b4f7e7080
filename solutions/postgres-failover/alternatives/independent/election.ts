/**
 * The lease and the election, in one record of the store that only changes by compare-and-swap.
 *
 * Whoever sees the lease expire begins a term without a leader. The second vote of a term decides
 * it for the better of the two logs. The loop never waits for PostgreSQL, so a slow promotion does
 * not cost the lease.
 */
import { lsnToBytes, type PgMachine, sleep } from 'faultlab/postgres';
import type { LogEnd } from './server.ts';

const KEY = 'cluster';
const POLLS_PER_LEASE = 8;
/** A server may take part in commits for this many lease periods after last reaching the store. */
const CONTACT_LEASES = 1.2;
/** For how many lease periods the leader may be silent. */
const EXPIRY_LEASES = 1.5;
/** Replaces `EXPIRY_LEASES` before the first renewal, as controllers start at different times. */
const STARTUP_LEASES = 3;

export interface State {
  readonly term: number;
  /** While `voting`, `node` is the first voter, if any. Afterwards it is the leader. */
  readonly phase: 'voting' | 'promoting' | 'leading';
  readonly node?: string;
  /** The log with which `node` has voted. */
  readonly logEnd?: LogEnd;
  readonly renewals: number;
}

const INITIAL: State = { term: 0, phase: 'leading', node: 'n1', renewals: 0 };

export class Election {
  /** The latest state that this machine has seen. */
  state: State | undefined;
  /** What the controller wants published. Each counts only in the term that it names. */
  vote: { readonly term: number; readonly logEnd: LogEnd } | undefined;
  promotedTerm: number | undefined;
  resignedTerm: number | undefined;

  readonly #machine: PgMachine;
  #contactAtMs = performance.now();
  #readAtMs = performance.now();
  #text: string | undefined;
  #silenceMs = 0;

  constructor(machine: PgMachine) {
    this.#machine = machine;
  }

  /** Whether the store has answered lately; for the leader, whether it has renewed its lease. */
  get hasStoreContact(): boolean {
    return performance.now() - this.#contactAtMs < CONTACT_LEASES * this.#machine.leaseMs;
  }

  async run(): Promise<never> {
    for (;;) {
      await this.#poll().catch((error) => this.#machine.log(error));
      await sleep(this.#machine.leaseMs / POLLS_PER_LEASE);
    }
  }

  async #poll(): Promise<void> {
    const { store, leaseMs } = this.#machine;
    const options = { withinMs: leaseMs / 2 };
    const startMs = performance.now();
    const text = await store.get(KEY, options);
    this.#measureSilence(text);
    this.state = text === '' ? INITIAL : (JSON.parse(text) as State);
    const next = this.#nextState(this.state);
    if (next) {
      if (!(await store.cas(KEY, text, JSON.stringify(next), options))) return;
      this.state = next;
    }
    this.#contactAtMs = startMs;
  }

  /** Caps each gap between reads, as the store may have been unavailable to the leader too. */
  #measureSilence(text: string): void {
    const nowMs = performance.now();
    const gapMs = Math.min(nowMs - this.#readAtMs, this.#machine.leaseMs / 3);
    this.#silenceMs = text === this.#text ? this.#silenceMs + gapMs : 0;
    this.#text = text;
    this.#readAtMs = nowMs;
  }

  #nextState(state: State): State | undefined {
    if (state.phase === 'voting') return this.#addVote(state);
    const { node, leaseMs } = this.#machine;
    const nextTerm: State = { term: state.term + 1, phase: 'voting', renewals: 0 };
    if (state.node !== node.name) {
      const limitMs = leaseMs * (state === INITIAL ? STARTUP_LEASES : EXPIRY_LEASES);
      return this.#silenceMs > limitMs ? nextTerm : undefined;
    }
    if (this.resignedTerm === state.term) return nextTerm;
    const phase = this.promotedTerm === state.term ? 'leading' : state.phase;
    return { ...state, phase, renewals: state.renewals + 1 };
  }

  #addVote(state: State): State | undefined {
    const { name } = this.#machine.node;
    if (this.vote?.term !== state.term || state.node === name) return undefined;
    const own = { ...state, node: name, logEnd: this.vote.logEnd };
    if (!state.logEnd) return own;
    return { ...(isAhead(state.logEnd, own.logEnd) ? state : own), phase: 'promoting' };
  }
}

/** Raft's order of logs: by last term, then by length. */
export function isAhead(a: LogEnd, b: LogEnd): boolean {
  return a.term === b.term ? lsnToBytes(a.lsn) > lsnToBytes(b.lsn) : a.term > b.term;
}
