/**
 * The contract of the outage: configuration values, where they are kept, what your class is given,
 * and what a trigger may contain. This file is given: the grader uses its own copy.
 */
import type { NodeContext } from 'faultlab/node';

/** A configuration value. Each change gives it a higher version. */
export interface Value {
  readonly version: number;
  readonly limit: number;
}

/** Whether a page can be rendered with a value. A corrupt or mistyped value is invalid. */
export function isValid({ limit }: Value): boolean {
  return limit >= 1 && limit <= 1000;
}

/** The RPCs of the cache, which all web servers share. They cost it practically nothing. */
export interface CacheRpcs {
  get(args: { readonly key: string }): Value | null;
  set(args: { readonly key: string; readonly value: Value }): null;
  remove(args: { readonly key: string }): null;
  /** The RPC behind `CacheClient.acquireLease`. */
  claim(args: { readonly name: string; readonly forMs: number }): boolean;
}

/** The RPCs of the database. */
export interface StoreRpcs {
  query(args: { readonly key: string }): Value;
}

/** What a web server reports to the grader. */
export interface WebOutputs {
  /** A page was made with this value, or could not be made. */
  page: { readonly key: string; readonly value: Value | null };
  /** The database answered while the web server was still waiting. */
  answered: { readonly key: string; readonly tookMs: number };
}

/** What the cache reports to the grader. */
export interface CacheOutputs {
  /** The key had a value, and has none any more. */
  removed: { readonly key: string; readonly value: Value; readonly by: string };
  filled: { readonly key: string; readonly value: Value; readonly by: string };
}

export type WebContext = NodeContext<CacheRpcs & StoreRpcs, WebOutputs>;
export type CacheContext = NodeContext<CacheRpcs, CacheOutputs>;
export type StoreContext = NodeContext<StoreRpcs, Record<string, never>>;

/** How a run is set up. The grader chooses it. */
export interface Settings {
  readonly keys: readonly string[];
  /** A web server makes a page this often, ±50 %. Each needs the value of one key. */
  readonly pageEveryMs: number;
  /** CPU time of the database for one query. */
  readonly queryMs: number;
}

/**
 * The cache, as `Config` in `config.ts` sees it. If the cache does not answer within 500 ms, it is
 * treated as empty.
 */
export interface CacheClient {
  get(key: string): Promise<Value | undefined>;
  set(key: string, value: Value): Promise<void>;
  remove(key: string): Promise<void>;
  /**
   * Takes a lease: true for the first call with this name, then false for every call, even the
   * holder's, until `forMs` have passed. You choose what a name means.
   */
  acquireLease(name: string, forMs: number): Promise<boolean>;
}

/** The database: it has the value that somebody entered last. */
export interface Store {
  /**
   * Costs the database CPU time, whether somebody still waits for the answer or not.
   * @throws {RpcError} no answer within `waitMs`
   */
  query(key: string, waitMs: number): Promise<Value>;
}

/** One thing that happens to the site, from `atMs` on. Virtual time. */
export type FaultEvent =
  /**
   * Somebody changes a value, in the database and in the cache, into one that is not valid. `forMs`
   * later it is corrected in both.
   */
  | { readonly do: 'publish-invalid'; readonly atMs: number; readonly forMs: number }
  /** The cached value is corrupted; the database still has the right one. */
  | { readonly do: 'damage-cache'; readonly atMs: number }
  /** The cache is switched off; it comes back empty. */
  | { readonly do: 'stop-cache'; readonly atMs: number; readonly forMs: number }
  /** The database answers nothing. */
  | { readonly do: 'stop-database'; readonly atMs: number; readonly forMs: number }
  /** The page rate of the web servers grows by a factor of `times`. */
  | {
      readonly do: 'more-pages';
      readonly times: number;
      readonly atMs: number;
      readonly forMs: number;
    };

/** What `trigger.ts` exports. */
export type Trigger = readonly FaultEvent[];
