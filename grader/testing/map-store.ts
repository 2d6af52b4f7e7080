/** A gateway in front of a store that is a map, for the tests of one file. */
import type { AddressInfo } from 'node:net';
import { afterAll, beforeEach } from 'vitest';
import { sleep } from '../servers/common.ts';
import type { Live } from '../servers/harness/live/declaration.ts';
import { Gateway } from '../servers/systems/store/gateway.ts';
import { Recording } from '../servers/systems/store/history.ts';
import { Ledger } from '../servers/systems/store/ledger.ts';
import { openPort, serveGateway } from '../servers/systems/store/port.ts';
import { Session, type SessionContext } from '../servers/systems/store/session.ts';

/** The keys `siblings`, `refused` and `unknown` do what they say. A put is slower than a get. */
export async function serveMapStore() {
  const data = new Map<string, string>();
  const live: Live = {
    nodes: 1,
    get: async (_, key) => (key === 'siblings' ? ['a\n', 'b'] : (data.get(key) ?? null)),
    async put(client, key, value) {
      if (key === 'refused') client.refuse('no primary');
      if (key === 'unknown') throw new Error('maybe');
      await sleep(1);
      data.set(key, value);
    },
    cas: async (_, key, from, to) => (data.get(key) ?? '') === from && Boolean(data.set(key, to)),
    remove: async (_, key) => data.delete(key),
    row: () => ({ role: 'map', takesWrites: true }),
  };
  const context: SessionContext = {
    live,
    host: { generation: 0 } as SessionContext['host'],
    recording: new Recording(),
    ledger: new Ledger(),
    nodes: new Map(),
    peers: [],
  };
  const listener = await openPort(0);
  serveGateway(new Gateway(live, () => new Session(context)), listener);
  beforeEach(() => data.clear());
  afterAll(() => void listener.close());
  return { data, ...(listener.address() as AddressInfo) };
}
