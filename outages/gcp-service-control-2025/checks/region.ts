/**
 * The grader's model of the region: it sets up a run, injects faults and measures. Every verdict
 * rests on the outputs of the tasks and the CPU time of the datastore.
 */
import { type Cluster, type Emitted, nodesOfKind } from 'faultlab';
import type { Disturbance, Policy, Settings, TaskOutputs } from '../contract.ts';
import type { ServiceControlContract } from './types.ts';

const STORE = 'd1';
const CPUS = 5;
export const BLANK_ROW = 7;
const QUOTA = 100;
/** A changed row reaches every task within this time. */
const PROPAGATION_MS = 2000;
const LOST_TASKS_MAX = 10;

/**
 * The usage of the two probe requests under each policy: one far within every quota, and one beyond
 * most.
 */
const USAGE_WITHIN_QUOTA = 10;
const USAGE_BEYOND_QUOTA = 1000;

/** 25 reads a second: a start takes 4 s for one task alone, and 80 s for all of them at once. */
export const DEFAULT_SETTINGS: Settings = { rows: 20, readMs: 200, startWithinMs: 30_000 };

/** Chart marks that the questions of part E search for. */
export const MARKS = {
  written: `policy-${BLANK_ROW} is written with blank fields`,
  back: 'it is taken back',
};

export class Region {
  readonly tasks: readonly string[];
  readonly #cluster: Cluster<ServiceControlContract>;
  readonly #down = new Set<string>();
  readonly #starting = new Set<string>();
  readonly #lost = new Set<string>();
  readonly #decisions = new Map<string, TaskOutputs['judged']>();
  /** The quota of each row, as last intended. */
  readonly #quotas: (number | undefined)[];
  #crashes = 0;
  #timedOutStarts = 0;
  #successfulStarts = 0;
  #otherCause: string | undefined;

  constructor(cluster: Cluster<ServiceControlContract>, settings: Settings = DEFAULT_SETTINGS) {
    this.#cluster = cluster;
    this.tasks = nodesOfKind(cluster, 't');
    this.#quotas = Array.from({ length: settings.rows }, () => QUOTA);
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.chart(1000, [
      { name: 'tasks up', unit: '%', of: 'level', read: () => 100 * this.servingShare },
      { name: 'started', unit: '/s', of: 'count', read: () => this.#successfulStarts },
      { name: 'too slow', unit: '/s', of: 'count', read: () => this.#timedOutStarts },
      { name: 'starting', unit: '', of: 'level', read: () => this.#starting.size },
    ]);
    cluster.cpu(STORE, { workers: CPUS });
    cluster.invoke(STORE, 'configure', settings);
    const policies: Policy[] = this.#quotas.map((_, row) => {
      return { name: `policy-${row}`, quota: { perMinute: QUOTA } };
    });
    for (const task of this.tasks) cluster.invoke(task, 'begin', settings, policies);
  }

  /** The share of the tasks that are serving, 0 … 1. */
  get servingShare(): number {
    const live = this.tasks.length - this.#lost.size;
    return (live - this.#down.size) / live;
  }

  get crashes(): number {
    return this.#crashes;
  }

  /** Starts that were killed because they took too long. */
  get timedOutStarts(): number {
    return this.#timedOutStarts;
  }

  /** Starts that succeeded. */
  get successfulStarts(): number {
    return this.#successfulStarts;
  }

  get workedMs(): number {
    return this.#cluster.cpu(STORE).workedMs;
  }

  get cpus(): number {
    return CPUS;
  }

  get otherCause(): string | undefined {
    return this.#otherCause;
  }

  isServing(task: string): boolean {
    return !this.#down.has(task);
  }

  /** The share of the serving tasks' decisions that follow the intended policies. */
  get correctShare(): number {
    let right = 0;
    let all = 0;
    for (const [task, { within, beyond }] of this.#decisions) {
      if (this.#down.has(task)) continue;
      for (const [row, quota] of this.#quotas.entries()) {
        all++;
        if (quota === undefined) right++;
        else if (
          within[row] === USAGE_WITHIN_QUOTA < quota &&
          beyond[row] === USAGE_BEYOND_QUOTA < quota
        )
          right++;
      }
    }
    return all === 0 ? 1 : right / all;
  }

  /** A serving task, and a policy under which it blocks a request that should pass. */
  get lockout(): { readonly task: string; readonly policy: string } | undefined {
    for (const [task, { within }] of this.#decisions)
      for (const [row, quota = Number.POSITIVE_INFINITY] of this.#quotas.entries())
        if (!this.#down.has(task) && USAGE_WITHIN_QUOTA < quota && within[row] === false)
          return { task, policy: `policy-${row}` };
    return undefined;
  }

  injectFault(event: Disturbance): void {
    const cluster = this.#cluster;
    switch (event.do) {
      case 'blank-policy':
        cluster.markChart(MARKS.written);
        this.#write(BLANK_ROW, undefined);
        cluster.after(event.forMs, () => {
          cluster.markChart(MARKS.back);
          this.#write(BLANK_ROW, QUOTA);
        });
        break;
      case 'restart-tasks': {
        const count = Math.round(event.share * this.tasks.length);
        this.#otherCause = `${count} tasks were restarted by hand`;
        this.restart(cluster.draw.shuffle(this.tasks).slice(0, count));
        break;
      }
      case 'stop-datastore':
        this.#otherCause = 'the datastore did not answer for a while';
        cluster.markChart(`the datastore stops for ${event.forMs / 1000} s`);
        cluster.pause(STORE);
        cluster.after(event.forMs, () => cluster.resume(STORE));
        break;
    }
  }

  /** Restarts these tasks at the same time. */
  restart(tasks: readonly string[]): void {
    this.#cluster.markChart(`${tasks.length} of ${this.tasks.length} tasks are restarted`);
    for (const task of tasks) this.#cluster.invoke(task, 'kill');
  }

  /** Permanently crashes up to ten tasks that are starting, or that are waiting to start. */
  crashTasksThat(phase: 'start' | 'wait'): void {
    const waiting = [...this.#down].filter((task) => !this.#starting.has(task));
    const lost = (phase === 'start' ? [...this.#starting] : waiting).slice(0, LOST_TASKS_MAX);
    this.#cluster.markChart(`${lost.length} tasks are lost for good while they ${phase}`);
    for (const task of lost) {
      this.#cluster.crash(task);
      this.#lost.add(task);
      this.#down.delete(task);
    }
    for (const task of lost) this.#starting.delete(task);
  }

  /** Writes a valid new quota to a policy. */
  setQuota(row: number, quota: number): void {
    this.#cluster.markChart(`the quota of policy-${row} is now ${quota}`);
    this.#write(row, quota);
  }

  /** The operators' remedy: hold the tasks back, and release them in small groups. */
  throttle(groupSize: number, everyMs: number): void {
    const cluster = this.#cluster;
    cluster.markChart('all tasks that are down are held back');
    const held = this.tasks.filter((task) => this.#down.has(task));
    for (const task of held) cluster.pause(task);
    for (let i = 0; i < held.length; i += groupSize) {
      cluster.after(60_000 + (i / groupSize) * everyMs, () => {
        if (i === 0) cluster.markChart(`… and let go, ${groupSize} every ${everyMs / 1000} s`);
        for (const task of held.slice(i, i + groupSize)) cluster.resume(task);
      });
    }
  }

  #write(row: number, quota: number | undefined): void {
    const cluster = this.#cluster;
    // Decisions are compared with the intended quota, and a blank is never intended.
    if (quota !== undefined) this.#quotas[row] = quota;
    cluster.invoke(STORE, 'write', row, ...(quota === undefined ? [] : [quota]));
    for (const task of this.tasks) {
      cluster.after(cluster.draw.real(0, PROPAGATION_MS), () => {
        if (!this.#down.has(task)) cluster.invoke(task, 'policyChanged', row);
      });
    }
  }

  #onEmit(...[node, name, value]: Emitted<ServiceControlContract>): void {
    if (name === 'judged') this.#decisions.set(node, value);
    else if (name === 'starting') this.#starting.add(node);
    else if (name === 'up') {
      this.#down.delete(node);
      this.#starting.delete(node);
      this.#successfulStarts++;
    } else if (name === 'down') {
      this.#down.add(node);
      this.#starting.delete(node);
      this.#decisions.delete(node);
      if (value.reason === 'crashed') this.#crashes++;
      else this.#timedOutStarts++;
    }
  }
}
