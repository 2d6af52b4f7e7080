/**
 * The contract of the outage: plans, records, and what enactors can do to them; what a trigger may
 * contain. This file is given: the grader uses its own copy.
 */
import type { NodeContext } from 'faultlab/node';

/**
 * A plan is identified by its number. A higher number is newer. It says where every endpoint
 * points.
 */
export type Plan = number;

/** Where an endpoint points. When its plan has been deleted, it has no addresses. */
export interface DnsRecord {
  readonly plan: Plan;
}

/** The preconditions of a change. They are checked atomically with the change. */
export interface Condition {
  /** Only if the endpoint has this plan now. */
  readonly ifPlan?: Plan;
  /** Only if no lease with a newer token has been granted. */
  readonly token?: number;
}

export interface Change extends Condition {
  readonly endpoint: string;
  readonly plan: Plan;
  /**
   * A change removes the addresses of the previous plan and adds the new ones. When the previous
   * plan is gone, the service does not know what to remove, and refuses the change. With `repair`,
   * it removes whatever is there.
   */
  readonly repair?: boolean;
}

export type ChangeOutcome =
  | 'done'
  /** The plan to put in place does not exist, or no longer does. */
  | 'no-such-plan'
  /** The endpoint has no addresses, because its plan is gone. See {@link Change.repair}. */
  | 'inconsistent'
  /** `changed`: the endpoint's plan is not `ifPlan`. `fenced`: `token` is not the latest. */
  | 'changed'
  | 'fenced';

/** The RPCs of the DNS service, which keeps plans, records and leases. */
export interface DnsRpcs {
  /** Called by the planner. */
  publish(args: Record<string, never>): Plan;
  /** All plans that exist, oldest first. */
  plans(args: Record<string, never>): readonly Plan[];
  record(args: { readonly endpoint: string }): DnsRecord;
  change(args: Change): ChangeOutcome;
  remove(args: { readonly plan: Plan; readonly token?: number }): 'done' | 'fenced';
  /** A token higher than all before, or null while another enactor holds an unexpired lease. */
  lease(args: { readonly forMs: number }): number | null;
}

/** What the DNS service reports to the grader. */
export interface DnsOutputs {
  published: { readonly plan: Plan };
  changed: { readonly endpoint: string; readonly plan: Plan; readonly by: string };
  refused: { readonly endpoint: string; readonly outcome: ChangeOutcome; readonly by: string };
  removed: { readonly plan: Plan; readonly by: string };
}

export type DnsContext = NodeContext<DnsRpcs, DnsOutputs>;
export type DnsClientContext = NodeContext<DnsRpcs, Record<string, never>>;

/**
 * The DNS service, as `Enactor` in `enact.ts` sees it. Each call takes 50–150 ms, there and back.
 */
export interface Dns {
  readonly endpoints: readonly string[];
  /**
   * All plans that exist, oldest first.
   * @throws {RpcError} no answer within 2 s; the same holds for all methods below
   */
  plans(): Promise<readonly Plan[]>;
  record(endpoint: string): Promise<DnsRecord>;
  change(change: Change): Promise<ChangeOutcome>;
  remove(plan: Plan, token?: number): Promise<'done' | 'fenced'>;
  /**
   * A token, or undefined while another enactor holds the lease. A call by the holder renews the
   * lease and returns a new token, which fences the previous token.
   */
  lease(forMs: number): Promise<number | undefined>;
}

/** One thing that happens to the control plane. Virtual time. */
export type FaultEvent =
  /**
   * From `atMs` on, this enactor (1 … 3) is paused as soon as it has switched `afterChanges`
   * endpoints to a plan. It resumes where it stopped once all endpoints have a plan that is
   * `generations` newer.
   */
  | {
      readonly do: 'stall-enactor';
      readonly enactor: number;
      readonly afterChanges: number;
      readonly generations: number;
      readonly atMs: number;
    }
  /** The process of an enactor is killed, and started again. */
  | {
      readonly do: 'crash-enactor';
      readonly enactor: number;
      readonly atMs: number;
      readonly forMs: number;
    }
  /** No new plans. */
  | { readonly do: 'stop-planner'; readonly atMs: number; readonly forMs: number }
  /** Somebody deletes the plan that is in use. */
  | { readonly do: 'delete-plan'; readonly atMs: number };

/** What `trigger.ts` exports. */
export type Trigger = readonly FaultEvent[];
