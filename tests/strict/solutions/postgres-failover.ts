/** Asserts what the handout of `postgres-failover` promises, and then runs the reference. */
import { type PgMachine, type PgNode, type Store, StoreError } from 'faultlab/postgres';
import * as reference from '../../../solutions/postgres-failover/controller.ts';
import { precondition } from '../precondition.ts';

const MIN_LEASE_MS = 1500;

const portOf = (conninfo: string) => /\bport=(\d+)/.exec(conninfo)?.[1];

async function assertInitialState(node: PgNode): Promise<void> {
  const [row] = await node.sql<{ standby: boolean; names: string; source: string }>(`
    SELECT pg_is_in_recovery() AS standby,
      current_setting('synchronous_standby_names') AS names,
      current_setting('primary_conninfo') AS source`);
  const isN1 = node.name === 'n1';
  precondition(row?.standby === !isN1, 'n1 begins as the only primary', node.name);
  if (isN1) {
    precondition(row.names === 'ANY 1 (n2, n3)', 'a commit waits for n2 or n3', row.names);
  } else {
    const port = portOf(row.source);
    precondition(port === portOf(node.conninfo('n1')), 'n2 and n3 begin as standbys of n1', port);
  }
}

function rethrow(error: unknown): never {
  precondition(error instanceof StoreError, 'the store fails only with StoreError', error);
  throw error;
}

/** Orders leases by epoch, and then by renewals. The reference never writes a lower one. */
function versionOf(text: string): number {
  if (text === '') return 0;
  const { epoch, renewals }: { epoch: number; renewals: number } = JSON.parse(text);
  return epoch * 2 ** 32 + renewals;
}

/** Checks replies, and adds no requests. The reference sends one operation at a time. */
function strictStore(store: Store): Store {
  let latest = '';
  function observeLease(text: string): void {
    const isCurrent = versionOf(text) >= versionOf(latest);
    precondition(isCurrent, 'the store never goes back to an older value', { latest, text });
    latest = text;
  }
  return {
    async get(key, options) {
      const text = await store.get(key, options).catch(rethrow);
      if (key === 'lease') observeLease(text);
      return text;
    },
    put: (key, value, options) => store.put(key, value, options).catch(rethrow),
    async cas(key, from, to, options) {
      const isWritten = await store.cas(key, from, to, options).catch(rethrow);
      if (isWritten && key === 'lease') for (const text of [from, to]) observeLease(text);
      return isWritten;
    },
  };
}

let hasStarted = false;

export async function control(machine: PgMachine): Promise<never> {
  const { node, peers, store, leaseMs } = machine;
  precondition(!hasStarted, 'a controller starts afresh, in a process of its own', node.name);
  hasStarted = true;
  const names = [node.name, ...peers].sort().join();
  precondition(names === 'n1,n2,n3', 'the peers are the other two machines', names);
  const isInRange = leaseMs >= MIN_LEASE_MS && leaseMs <= 8 * MIN_LEASE_MS;
  precondition(isInRange, 'a lease lasts from 1.5 s to eight times as long', leaseMs);
  const hasApplicationName = peers.every((peer) =>
    node.conninfo(peer).includes(`_name=${node.name}`),
  );
  precondition(hasApplicationName, 'conninfo gives a standby its name', node.name);
  // After a power loss the server is down, so one that runs is in its initial state.
  if (await node.isRunning()) await assertInitialState(node);
  return reference.control({ ...machine, store: strictStore(store) });
}
