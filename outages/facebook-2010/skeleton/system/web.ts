/**
 * A web server. Each page needs a configuration value; `Config` decides how it gets one. A page
 * that has none after five seconds fails.
 */
import { RpcError, sleep } from 'faultlab/node';
import { Config } from '../config.ts';
import type { Settings, Value, WebContext } from '../contract.ts';

const CACHE_TIMEOUT = { timeoutMs: 500 };
const PAGE_TIMEOUT_MS = 5000;

export class WebServer {
  readonly #node: WebContext;
  readonly #cache: string;
  readonly #store: string;
  readonly #config: Config;
  #settings: Settings = { keys: [], pageEveryMs: 0, queryMs: 0 };
  #takesVisitors = true;
  #loadFactor = 1;

  constructor(node: WebContext) {
    this.#node = node;
    [this.#cache, this.#store] = node.peers as [string, string];
    this.#config = new Config(
      {
        get: (key) => this.#get(key),
        set: (key, value) => this.#set(key, value),
        remove: (key) => this.#remove(key),
        acquireLease: (name, forMs) => this.#acquireLease(name, forMs),
      },
      { query: (key, waitMs) => this.#query(key, waitMs) },
    );
  }

  /** Called by the grader: the run begins. */
  begin(settings: Settings): void {
    this.#settings = settings;
    for (const key of settings.keys) void this.#config.get(key);
    setTimeout(() => this.#generateTraffic(), Math.random() * settings.pageEveryMs);
  }

  /** Called by the grader: turns traffic on or off, and multiplies its rate by `loadFactor`. */
  visitors(areAdmitted: boolean, loadFactor: number): void {
    this.#takesVisitors = areAdmitted;
    this.#loadFactor = loadFactor;
  }

  async #get(key: string): Promise<Value | undefined> {
    const value = await this.#ignoreRpcError(
      this.#node.call(this.#cache, 'get', { key }, CACHE_TIMEOUT),
    );
    return value ?? undefined;
  }

  async #set(key: string, value: Value): Promise<void> {
    await this.#ignoreRpcError(this.#node.call(this.#cache, 'set', { key, value }, CACHE_TIMEOUT));
  }

  async #remove(key: string): Promise<void> {
    await this.#ignoreRpcError(this.#node.call(this.#cache, 'remove', { key }, CACHE_TIMEOUT));
  }

  async #acquireLease(name: string, forMs: number): Promise<boolean> {
    const isAcquired = await this.#ignoreRpcError(
      this.#node.call(this.#cache, 'claim', { name, forMs }, CACHE_TIMEOUT),
    );
    return isAcquired ?? false;
  }

  async #query(key: string, waitMs: number): Promise<Value> {
    const sentAtMs = performance.now();
    const value = await this.#node.call(this.#store, 'query', { key }, { timeoutMs: waitMs });
    this.#node.emit('answered', { key, tookMs: Math.round(performance.now() - sentAtMs) });
    return value;
  }

  /** A cache that does not answer is treated as empty. */
  async #ignoreRpcError<T>(reply: Promise<T>): Promise<T | undefined> {
    try {
      return await reply;
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    }
  }

  #generateTraffic(): void {
    if (this.#takesVisitors) void this.#servePage();
    const { pageEveryMs } = this.#settings;
    setTimeout(
      () => this.#generateTraffic(),
      (pageEveryMs * (0.5 + Math.random())) / this.#loadFactor,
    );
  }

  async #servePage(): Promise<void> {
    const { keys } = this.#settings;
    const key = keys[Math.floor(Math.random() * keys.length)] as string;
    const value = await Promise.race([this.#config.get(key), sleep(PAGE_TIMEOUT_MS)]);
    this.#node.emit('page', { key, value: value ?? null });
  }
}
