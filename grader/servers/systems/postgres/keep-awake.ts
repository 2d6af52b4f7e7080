/**
 * Works around a delay in PostgreSQL 15, which can take up to 15 s to restart a standby's
 * walreceiver. If a walreceiver exits while the postmaster forks for a new connection, the
 * postmaster handles the restart request and the exit in the wrong order, and then sleeps until its
 * next event. That delay must not fail a correct submission, so an empty connection wakes the
 * postmaster regularly. Version 16 waits differently.
 */
import { connect } from 'node:net';
import type { Address } from '../../harness/machines/machine.ts';

const WAKE_INTERVAL_MS = 500;

/** Connects periodically if this version needs it. Returns a function that cancels the timer. */
export function keepPostmasterAwake(version: string, addresses: readonly Address[]): () => void {
  if (Number.parseInt(version, 10) > 15) return () => {};
  const wake = (address: Address) => {
    const socket = connect(address, () => socket.end());
    // Give up on a server that is frozen or down.
    socket.setTimeout(WAKE_INTERVAL_MS, () => socket.destroy());
    socket.on('error', () => {});
    socket.unref();
  };
  const timer = setInterval(() => addresses.forEach(wake), WAKE_INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}
