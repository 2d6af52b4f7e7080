/**
 * The grader's model of the control plane: it follows the outputs of the DNS service, injects
 * faults into the enactors, and measures. No measurement relies on what the student's code reports.
 */
import { type EmitArguments, nodesOfKind } from 'faultlab';
import type { FaultEvent, Plan } from '../contract.ts';
import type { DnsCluster, DnsRaceContract } from './types.ts';

const DNS = 'd1';
export const PLANNER = 'p1';
const ENDPOINTS = 12;
/** A plan that is more than this many generations older than the one applied is cleaned up. */
export const GENERATIONS_KEPT = 10;
/**
 * With at most this many endpoints left to update, a round may end while another enactor's change
 * is in flight.
 */
const LAGGING_ENDPOINTS_MAX = 3;
/**
 * This delay outlasts the end of a round and its clean-up, but is shorter than an enactor's RPC
 * timeout.
 */
const CHANGE_DELAY_MS = 1200;

interface RecordChange {
  readonly endpoint: string;
  readonly plan: Plan;
  /** The plan that the endpoint had before this change. */
  readonly previousPlan: Plan;
  readonly writer: string;
  readonly atMs: number;
  /** The newest plan at that time. */
  readonly newestPlan: Plan;
}

export interface RecordWithStaleness extends RecordChange {
  readonly staleForMs: number;
}

const INITIAL_RECORD: RecordChange = {
  endpoint: '',
  plan: 1,
  previousPlan: 1,
  writer: '',
  atMs: 0,
  newestPlan: 1,
};

export const controlPlaneOf = (cluster: DnsCluster) =>
  cluster.state('control plane', () => new ControlPlane(cluster));

export class ControlPlane {
  readonly enactors: readonly string[];
  /** When a plan was last deleted by hand. */
  deletedAtMs = Number.NEGATIVE_INFINITY;
  readonly #cluster: DnsCluster;
  readonly #publishedAtMs = new Map<Plan, number>([[1, 0]]);
  readonly #plans = new Set<Plan>([1]);
  /** For each removed plan, the node that removed it. */
  readonly #removedBy = new Map<Plan, string>();
  readonly #records = new Map<string, RecordChange>();
  #newestPlan: Plan = 1;
  #inconsistentRefusals = 0;
  #refusalsBeforeDeletion = 0;
  #onChange: ((change: RecordChange) => void) | undefined;

  constructor(cluster: DnsCluster) {
    this.#cluster = cluster;
    this.enactors = nodesOfKind(cluster, 'e');
    // Every endpoint starts with a record, so that one which no enactor ever writes is checked too.
    for (let i = 1; i <= ENDPOINTS; i++) {
      const endpoint = `endpoint-${i}`;
      this.#records.set(endpoint, { ...INITIAL_RECORD, endpoint, writer: 'console' });
    }
    // A round trip takes 50–150 ms.
    cluster.network({ minMs: 25, typicalMs: 50, tailChance: 0 });
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.chart(1000, [
      { name: 'with addresses', unit: '%', of: 'level', read: () => 100 * this.resolvableShare },
      {
        name: 'oldest plan',
        unit: 's',
        of: 'level',
        read: () => this.stalestRecord.staleForMs / 1000,
      },
      { name: 'plans kept', unit: '', of: 'level', read: () => this.planCount },
      { name: 'refused', unit: '/s', of: 'count', read: () => this.#inconsistentRefusals },
    ]);
  }

  /** The share of the endpoints that have addresses, 0 … 1. */
  get resolvableShare(): number {
    return (ENDPOINTS - this.emptyRecords.length) / ENDPOINTS;
  }

  /** The endpoints without addresses: their plan is gone. */
  get emptyRecords(): readonly RecordChange[] {
    return [...this.#records.values()].filter(({ plan }) => !this.#plans.has(plan));
  }

  /** The endpoint that has gone longest without the plan that it should have. */
  get stalestRecord(): RecordWithStaleness {
    const records = [...this.#records.keys()].map((endpoint) => this.recordOf(endpoint));
    return records.reduce((stalest, record) =>
      record.staleForMs > stalest.staleForMs ? record : stalest,
    );
  }

  /** The last change of an endpoint, and for how long its plan has been outdated. */
  recordOf(endpoint: string): RecordWithStaleness {
    const { nowMs } = this.#cluster;
    const record = this.#records.get(endpoint) ?? INITIAL_RECORD;
    return { ...record, staleForMs: nowMs - (this.#publishedAtMs.get(record.plan + 1) ?? nowMs) };
  }

  /** How many plans the service keeps. */
  get planCount(): number {
    return this.#plans.size;
  }

  get newestPlan(): Plan {
    return this.#newestPlan;
  }

  /** Changes that were refused because the previous plan was gone. */
  get inconsistentRefusals(): number {
    return this.#inconsistentRefusals;
  }

  get refusalsSinceDeletion(): number {
    return this.#inconsistentRefusals - this.#refusalsBeforeDeletion;
  }

  removedBy(plan: Plan): string | undefined {
    return this.#removedBy.get(plan);
  }

  injectFault(event: FaultEvent): void {
    const cluster = this.#cluster;
    switch (event.do) {
      case 'stall-enactor':
        this.#stallAfterChanges(`e${event.enactor}`, event.afterChanges, event.generations);
        break;
      case 'crash-enactor': {
        const enactor = `e${event.enactor}`;
        cluster.markChart(`${enactor} is killed`);
        cluster.crash(enactor);
        cluster.after(event.forMs, () => cluster.restart(enactor));
        break;
      }
      case 'stop-planner':
        cluster.markChart('the planner stops');
        cluster.pause(PLANNER);
        cluster.after(event.forMs, () => cluster.resume(PLANNER));
        break;
      case 'delete-plan':
        this.deletePlanInUse();
        break;
    }
  }

  /** Simulates an operator who deletes the newest plan that an endpoint has. */
  deletePlanInUse(): void {
    const plan = Math.max(...[...this.#records.values()].map((record) => record.plan));
    this.deletedAtMs = this.#cluster.nowMs;
    this.#refusalsBeforeDeletion = this.#inconsistentRefusals;
    this.#cluster.markChart(`plan ${plan}, which is in use, is deleted by hand`);
    this.#cluster.invoke(DNS, 'removePlan', plan, 'console');
  }

  repairByHand(): void {
    this.#cluster.markChart('the records are repaired by hand');
    this.#cluster.invoke(DNS, 'repairByHand');
  }

  /** Crashes the first enactor that gives an endpoint this plan, right after it has done so. */
  killFirstToEnact(plan: Plan): void {
    this.#onChange = ({ plan: appliedPlan, writer, endpoint }) => {
      if (appliedPlan !== plan) return;
      this.#onChange = undefined;
      this.#cluster.after(0, () => {
        this.#cluster.markChart(`${writer} has given ${endpoint} plan ${plan}, and is killed`);
        this.#cluster.crash(writer);
      });
    };
  }

  /** Pauses an enactor, and resumes it after `forMs`. */
  stall(enactor: string, forMs: number): void {
    const cluster = this.#cluster;
    cluster.markChart(`${enactor} stalls for ${Number((forMs / 1000).toFixed(1))} s`);
    cluster.pause(enactor);
    cluster.after(forMs, () => {
      cluster.markChart(`${enactor} goes on`);
      cluster.resume(enactor);
    });
  }

  /**
   * Pauses an enactor until all endpoints have a plan `generations` newer than `plan`, and for
   * `extraMs` longer.
   */
  stallUntil(enactor: string, plan: Plan, generations: number, extraMs = 0): void {
    const cluster = this.#cluster;
    cluster.markChart(`${enactor} stalls`);
    cluster.pause(enactor);
    const { nowMs } = cluster;
    this.#onChange = () => {
      const plans = [...this.#records.values()].map((record) => record.plan);
      if (Math.min(...plans) < plan + generations) return;
      this.#onChange = undefined;
      cluster.after(extraMs, () => {
        const seconds = ((cluster.nowMs - nowMs) / 1000).toFixed(1);
        cluster.markChart(
          `${enactor} goes on after ${seconds} s; plan ${plan + generations} is everywhere`,
        );
        cluster.resume(enactor);
      });
    };
  }

  /**
   * Pauses an enactor after `count` changes to one plan, while the reply to the last one is in
   * flight.
   */
  #stallAfterChanges(enactor: string, count: number, generations: number): void {
    let plan: Plan = 0;
    let changes = 0;
    this.#onChange = (change) => {
      if (change.writer !== enactor) return;
      changes = change.plan === plan ? changes + 1 : 1;
      plan = change.plan;
      if (changes !== count) return;
      this.#onChange = undefined;
      this.#cluster.after(0, () => this.stallUntil(enactor, plan, generations));
      if (generations > GENERATIONS_KEPT)
        this.#delayInterferingChange(`endpoint-${count + 1}`, plan, plan + generations);
    };
  }

  /**
   * Between the late change and the clean-up, the third enactor could repair the endpoint by
   * chance, and no trigger can prevent that. So that one change is delayed when the stall is about
   * to end. That is no fault of the trigger, so the story does not tell it.
   */
  #delayInterferingChange(endpoint: string, oldPlan: Plan, newPlan: Plan): void {
    let requests = 0;
    const wouldInterfere = (change: { readonly endpoint: string; readonly plan: Plan }) => {
      if (change.endpoint !== endpoint || change.plan !== newPlan) return false;
      const laggingCount = [...this.#records.values()].filter(({ plan }) => plan < newPlan).length;
      return ++requests > 1 && laggingCount <= LAGGING_ENDPOINTS_MAX && this.#plans.has(oldPlan);
    };
    this.#cluster.delay(
      { request: 'change', where: (m) => wouldInterfere(m.args) },
      CHANGE_DELAY_MS,
      { isTold: false },
    );
  }

  #onEmit(...[, name, value]: EmitArguments<DnsRaceContract>): void {
    const { nowMs } = this.#cluster;
    if (name === 'published') {
      const { plan } = value;
      this.#newestPlan = plan;
      this.#plans.add(plan);
      this.#publishedAtMs.set(plan, nowMs);
    } else if (name === 'removed') {
      const { plan, by: writer } = value;
      this.#plans.delete(plan);
      this.#removedBy.set(plan, writer);
    } else if (name === 'changed') {
      const { plan, endpoint, by: writer } = value;
      const previousPlan = this.#records.get(endpoint)?.plan ?? 1;
      const change = {
        endpoint,
        plan,
        previousPlan,
        writer,
        atMs: nowMs,
        newestPlan: this.#newestPlan,
      };
      this.#records.set(endpoint, change);
      this.#onChange?.(change);
    } else if (name === 'refused' && value.outcome === 'inconsistent') this.#inconsistentRefusals++;
  }
}
