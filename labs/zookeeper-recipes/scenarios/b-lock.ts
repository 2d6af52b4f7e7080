/**
 * Part B: a competing client, a lost message or a session expiry is injected at each request of a
 * call.
 */
import type { ServerScenario } from 'faultlab';
import {
  Client,
  connectionLoss,
  type Fault,
  injectLag,
  LEADER_OPS,
  leaderBySeed,
  setUp,
  sweepFaultPoints,
  type ZooKeeperContext,
} from '../checks/client.ts';
import { LockMonitor } from '../checks/lock-monitor.ts';
import { MonitoredStorage } from '../checks/storage.ts';
import { LOCK } from '../contract.ts';

const HOUR_MS = 3_600_000;
const LOSSES_IN_A_ROW = 8;
/** These outlast retry loops that give up after 10 s and 5 s. Later deadlines go unnoticed. */
const ACQUIRE_DISCONNECTED_MS = 11_000;
const RELEASE_DISCONNECTED_MS = 6000;
/** The longest pause between retries that the handout allows. */
const BACKOFF_MS_MAX = 1000;
const LOSSES_IN_RECOVERY = 4;
const LATE_WRITES_IN_A_ROW = 12;

function loseNextRequests(ctx: ZooKeeperContext, client: Client, losses: number): void {
  let count = 0;
  ctx.note(`the next ${losses} requests of ${client.name} are lost`);
  client.fault = (op, perform) => (count++ < losses ? connectionLoss(op) : perform());
}

/**
 * Drops requests until the client has retried for `forMs`, counted from the first dropped request.
 * A backoff counts only up to the handout's limit, so a client cannot sleep through the fault.
 */
function disconnect(ctx: ZooKeeperContext, client: Client, forMs: number): void {
  let retriedForMs = 0;
  let lastRequestMs: number | undefined;
  ctx.note(
    `the requests of ${client.name} are lost during ${forMs / 1000} s of retries; a pause counts as at most ${BACKOFF_MS_MAX / 1000} s`,
  );
  client.fault = (op, perform) => {
    const nowMs = performance.now();
    retriedForMs += Math.min(nowMs - (lastRequestMs ?? nowMs), BACKOFF_MS_MAX);
    lastRequestMs = nowMs;
    return retriedForMs < forMs ? connectionLoss(op) : perform();
  };
}

async function setUpLock(ctx: ZooKeeperContext) {
  const { leader, follower, admin } = await setUp(ctx);
  const connect = (name: string, server = leader) => Client.connect(ctx, name, server);
  const [alice, bob] = [await connect('alice'), await connect('bob')];
  alice.clockSkewMs = HOUR_MS;
  // Both clients play both roles, so the result does not depend on the order of their session ids.
  const rolePairs = [
    [alice, bob],
    [bob, alice],
  ] as const;
  const lock = new LockMonitor(ctx, admin);
  return {
    leader,
    follower,
    admin,
    connect,
    alice,
    bob,
    lock,
    rolePairs: ctx.seed % 2 ? rolePairs : rolePairs.toReversed(),
  };
}

const mutualExclusion: ServerScenario<'zookeeper'> = {
  id: 'B1',
  title: 'the lock has one holder, ends with its session, and its tokens grow',
  points: 15,
  nodes: 1,
  hint: 'what can a rival do between two of your requests?',
  async run(ctx) {
    const { admin, connect, alice, bob, rolePairs, lock } = await setUpLock(ctx);
    for (const [client, contender] of rolePairs) {
      await lock.acquire(client);
      await lock.tryAcquire(contender);
      await lock.endRound();
      await sweepFaultPoints(async (withFault) => {
        await withFault(
          client,
          (_, perform) => lock.tryAcquire(contender).then(perform),
          () => lock.tryAcquire(client),
        );
        await lock.expectHeld();
        await lock.endRound();
      });
      // If the client picks its token too early, this rival's token is larger.
      const acquireAndRelease: Fault = async (_, perform) => {
        await lock.tryAcquire(contender);
        await lock.release();
        return perform();
      };
      await sweepFaultPoints(async (withFault) => {
        await withFault(client, acquireAndRelease, () => lock.tryAcquire(client));
        await lock.endRound();
      });
      // A znode that the client has seen may be gone at its next request.
      await sweepFaultPoints(async (withFault) => {
        await lock.acquire(contender);
        await withFault(
          client,
          (_, perform) => lock.release().then(perform),
          () => lock.tryAcquire(client),
        );
        await lock.endRound();
      });
      // The loser's znode, not yet deleted, may make the rival give up. Either client may win.
      const releaseAndAcquire: Fault = async (_, perform) => {
        await lock.release();
        await lock.tryAcquire(contender);
        return perform();
      };
      await sweepFaultPoints(async (withFault) => {
        await lock.acquire(contender);
        await withFault(client, releaseAndAcquire, () => lock.tryAcquire(client));
        await lock.expectHeld();
        await lock.endRound();
      });
    }
    // Carol's session expires while she gets the lock, is refused it, or releases it.
    for (const holder of ['nobody', 'bob', 'carol']) {
      await sweepFaultPoints(async (withFault) => {
        const carol = await connect('carol');
        if (holder !== 'nobody') await lock.acquire(holder === 'bob' ? bob : carol);
        await withFault<unknown>(
          carol,
          (_, perform) => lock.expire(carol).then(perform),
          () => (holder === 'carol' ? lock.release() : lock.tryAcquire(carol)),
        );
        await lock.endRound();
      });
    }
    const expiredHandle = await lock.acquire(alice);
    await lock.expire(alice);
    await lock.endRound();
    await admin.delete(LOCK);
    await admin.create(LOCK);
    ctx.note(`a cleanup job deletes the empty ${LOCK}, and creates it anew`);
    await lock.acquire(bob);
    await alice.call('release', expiredHandle);
    await lock.tryAcquire(await connect('carol'));
    await lock.endRound();
    await lock.beginNewEpoch();
    await lock.acquire(await connect('dave'));
  },
};

const losses: ServerScenario<'zookeeper'> = {
  id: 'B2',
  title: 'a lost request or reply leaves neither an orphan nor two holders',
  points: 15,
  nodes: 1,
  hint: 'after connection-loss, how do you find out whether your request took effect?',
  async run(ctx) {
    const { alice, rolePairs, lock } = await setUpLock(ctx);
    for (const [client, contender] of rolePairs) {
      for (const lostMessage of ['reply', 'request']) {
        const messageLoss =
          (beforeError?: () => Promise<unknown>): Fault =>
          async (op, perform) => {
            if (lostMessage === 'reply') await perform().catch(() => {});
            ctx.note(`the ${lostMessage} of ${client.name}'s ${op} is lost`);
            await beforeError?.();
            // The second client also loses the requests with which it recovers.
            if (client !== rolePairs[0]?.[0]) loseNextRequests(ctx, client, LOSSES_IN_RECOVERY);
            return connectionLoss(op);
          };
        await sweepFaultPoints(async (withFault) => {
          await withFault(client, messageLoss(), () => lock.acquire(client));
          await lock.tryAcquire(contender);
          await lock.endRound();
        });
        await sweepFaultPoints(async (withFault) => {
          await lock.acquire(contender);
          await withFault(client, messageLoss(), () => lock.tryAcquire(client));
          await lock.endRound();
        });
        // A znode that appears during the loss may be the rival's.
        await sweepFaultPoints(async (withFault) => {
          await withFault(
            client,
            messageLoss(() => lock.tryAcquire(contender)),
            () => lock.tryAcquire(client),
          );
          await lock.expectHeld();
          await lock.endRound();
        });
        await sweepFaultPoints(async (withFault) => {
          await lock.acquire(client);
          await withFault(
            client,
            messageLoss(() => lock.tryAcquire(contender)),
            () => lock.release(),
          );
          // The next acquire could adopt an orphan, and be blamed for its old token.
          await lock.expectNoOrphans();
          if (lostMessage === 'reply') await lock.tryAcquire(client);
          await lock.endRound();
        });
        // Without a successor, a retry finds no znode at all.
        await sweepFaultPoints(async (withFault) => {
          await lock.acquire(client);
          await withFault(client, messageLoss(), () => lock.endRound());
        });
      }
      for (const action of [() => lock.acquire(client), () => lock.endRound()]) {
        loseNextRequests(ctx, client, LOSSES_IN_A_ROW);
        await action();
      }
      client.fault = undefined;
    }
    if (ctx.seed % 3 === 1) disconnect(ctx, alice, ACQUIRE_DISCONNECTED_MS);
    await lock.acquire(alice);
    if (ctx.seed % 3 === 2) disconnect(ctx, alice, RELEASE_DISCONNECTED_MS);
    await lock.endRound();
  },
};

const fence: ServerScenario<'zookeeper'> = {
  id: 'B3',
  title: 'a holder that has outlived its session does not overwrite its successor',
  points: 20,
  nodes: 3,
  cluster: leaderBySeed,
  hint: 'who knows of the later holder at the moment at which the value is replaced?',
  async run(ctx) {
    const { leader, follower, connect, bob, lock } = await setUpLock(ctx);
    const storage = new MonitoredStorage(ctx);
    const setUpFirstHolder = async () => {
      const client = await connect('alice', follower);
      const handle = await lock.acquire(client);
      await storage.write(client, handle, 'holder');
      return { client, handle, writeLate: () => storage.write(client, handle, 'former holder') };
    };
    const takeOver = async () => storage.write(bob, await lock.acquire(bob), 'holder');

    const staleHolder = await setUpFirstHolder();
    await storage.write(staleHolder.client, staleHolder.handle, 'holder');
    ctx.cluster.links.isolate(follower.name);
    ctx.note(`${follower.name}, which has the session of alice, is cut off`);
    await lock.expire(staleHolder.client, () => staleHolder.client.session.expireVia(leader));
    await takeOver();
    // Alice learns of the expiry only from a request that needs the leader.
    staleHolder.client.fault = async (op, perform) => {
      if (LEADER_OPS.includes(op)) void staleHolder.client.session.close().catch(() => {});
      return perform();
    };
    await staleHolder.writeLate();
    ctx.cluster.links.heal();
    ctx.note(`${follower.name} is connected again`);
    await lock.endRound();

    await sweepFaultPoints(async (withFault) => {
      const { client, writeLate } = await setUpFirstHolder();
      await withFault(
        client,
        (_, perform) => lock.expire(client).then(takeOver).then(perform),
        writeLate,
      );
      await lock.endRound();
      await writeLate();
    });
    // The late write lands in the middle of the successor's first one.
    await sweepFaultPoints(async (withFault) => {
      const { client, writeLate } = await setUpFirstHolder();
      await lock.expire(client);
      const handle = await lock.acquire(bob);
      await withFault(
        bob,
        (_, perform) => writeLate().then(perform),
        () => storage.write(bob, handle, 'holder'),
      );
      await lock.endRound();
    });

    const earlierHolder = await setUpFirstHolder();
    await lock.expire(earlierHolder.client);
    await storage.write(bob, await lock.acquire(bob), 'holder', { repeatsValue: true });
    ctx.note('bob has written the same value as alice');
    await earlierHolder.writeLate();
    await lock.endRound();

    const busyHolder = await setUpFirstHolder();
    await lock.expire(busyHolder.client);
    ctx.note(`alice writes before each compareAndSet of bob, up to ${LATE_WRITES_IN_A_ROW} times`);
    let lateWrites = 0;
    bob.fault = async (op, perform) => {
      if (op === 'compareAndSet' && lateWrites++ < LATE_WRITES_IN_A_ROW)
        await busyHolder.writeLate();
      return perform();
    };
    await takeOver();

    // Carol's server still shows the znode of bob when the lock is free.
    const carol = await connect('carol', follower);
    injectLag(ctx, follower, carol);
    await lock.release();
    await lock.acquire(carol);
  },
};

export default [mutualExclusion, losses, fence];
