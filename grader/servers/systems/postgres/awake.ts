/**
 * PostgreSQL 15 can forget for up to 15 s to start a standby's walreceiver: when one ends while the main
 * process forks for a new connection, that process learns of the request and of the end in the wrong order,
 * and then sleeps until something else happens. No right program should be accused of that wait, so something
 * happens: a connection that says nothing. Version 16 waits in another way.
 */
import { connect } from 'node:net';
import type { Address } from '../../harness/machines/machine.ts';

const EVERY_MS = 500;

/** Knocks at servers of this version, where they need it. Returns what ends it. */
export function keepAwake(version: string, addresses: readonly Address[]): () => void {
  if (Number.parseInt(version, 10) > 15) return () => {};
  const knock = (address: Address) => {
    const socket = connect(address, () => socket.end());
    // A server that is frozen or down needs no knocking.
    socket.setTimeout(EVERY_MS, () => socket.destroy());
    socket.on('error', () => {});
    socket.unref();
  };
  const timer = setInterval(() => addresses.forEach(knock), EVERY_MS);
  timer.unref();
  return () => clearInterval(timer);
}
