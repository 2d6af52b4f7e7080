/**
 * A TCP proxy that injects network faults between a user's clients and one server. It reuses the
 * labs' links.
 */
import { CLIENTS, Links } from '../servers/harness/cluster/links.ts';

const SERVER = 'server';
const LOOPBACK = '127.0.0.1';

export interface FaultyProxy {
  /** Where clients connect, in place of the server. */
  readonly host: string;
  readonly port: number;
  /**
   * Holds back all bytes, or those of one direction, until `heal`. Connections hang, as in a
   * partition. With `'replies'`, the server executes requests, but clients get no response.
   */
  cut(direction?: 'requests' | 'replies'): void;
  /** Delays each direction by this long, until `heal`. */
  delay(delayMs: number): void;
  /** Closes all open connections, and drops the bytes that were held back. */
  reset(): void;
  /** Ends all faults, and delivers the bytes that were held back. */
  heal(): void;
  close(): void;
}

/** Starts a TCP proxy to `target` on a free port of the loopback interface. */
export async function startProxy(target: {
  readonly host: string;
  readonly port: number;
}): Promise<FaultyProxy> {
  const { host, port } = target;
  if (typeof host !== 'string' || !Number.isInteger(port) || port < 1 || port > 65_535)
    throw new TypeError(`the target is ${host}:${port}; expected a host, and a port as a number`);
  const targets = { [SERVER]: { host, port } };
  const links = await Links.open({ targets, proxyHost: LOOPBACK, proxyAddress: LOOPBACK });
  return {
    ...links.address(CLIENTS, SERVER),
    cut(direction) {
      if (direction !== 'replies') links.shape(CLIENTS, SERVER, { cut: true });
      if (direction !== 'requests') links.shape(SERVER, CLIENTS, { cut: true });
    },
    delay(delayMs) {
      links.shape(CLIENTS, SERVER, { delayMs, cut: links.isCut(CLIENTS, SERVER) });
      links.shape(SERVER, CLIENTS, { delayMs, cut: links.isCut(SERVER, CLIENTS) });
    },
    reset: () => links.reset(CLIENTS, SERVER),
    heal: () => links.heal(),
    close: () => links.close(),
  };
}
