/** A client that does not know of the failover, and keeps writing to the old primary. */
import { type PgServer, type ScenarioContext, sleep } from 'faultlab';

const PAUSE_MS = 20;

export interface StaleClient {
  /** The number of its acknowledged writes. */
  readonly acknowledged: number;
  /** Tries one more write at once. */
  write(): Promise<void>;
  stop(): Promise<void>;
}

export function startStaleClient(ctx: ScenarioContext, oldPrimary: PgServer): StaleClient {
  let isStopped = false;
  const client = {
    acknowledged: 0,
    async write() {
      // Changes nothing, but is a write all the same: a server that refuses it, or is down, is
      // fenced.
      const write = oldPrimary.sql('UPDATE accounts SET balance = balance WHERE id = 199');
      if (await write.then(() => true).catch(() => false)) client.acknowledged++;
    },
    async stop() {
      isStopped = true;
      await done;
    },
  };
  const done = (async () => {
    while (!isStopped) {
      await client.write();
      await sleep(PAUSE_MS);
    }
  })();
  ctx.atEnd(client.stop);
  return client;
}
