/**
 * Part A: each call of a holder is stopped before its first request, then before its second, and so
 * on.
 */
import type { ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  allowOnly,
  atEachStep,
  CLIENT_OPERATIONS,
  type EtcdContext,
  type EtcdServer,
  holdRequest,
  read,
} from '../../kit/etcd.ts';
import { clauses } from '../checks/clauses.ts';
import { EXPIRES_WITHIN_SECONDS, LockDriver } from '../checks/lock-driver.ts';
import {
  atEachLoss,
  dropFirstReplyOfEachKind,
  refuseNextConnections,
} from '../checks/message-loss.ts';
import {
  expectAcquireAcrossTakeover,
  expectReleaseAcrossTakeover,
  expectWriteAcrossTakeover,
} from '../checks/takeover.ts';
import { LOCK_KEY, type LockHandle } from '../contract.ts';

const SHORT_TTL_SECONDS = 2;
const PAUSE_SECONDS = 20;

/**
 * Lets a rival take and release the lock while an `acquire` waits for a request to arrive, or for
 * its reply. A token that is not fixed when the lock is taken, such as the time, is then out of
 * order.
 */
async function expectTokenOrderUnderRace(
  ctx: EtcdContext,
  driver: LockDriver,
  delayed: 'request' | 'reply',
) {
  const { workerNode, rivalNode } = driver;
  await atEachStep(ctx, async (stop) => {
    const { held, result } = await stop(() => driver.tryAcquire(workerNode));
    if (delayed === 'reply') await held?.deliver();
    const key = await driver.readLockKey();
    const evidence = `a worker stands still in acquire, and the key ${LOCK_KEY} has no lease`;
    ctx.check(key === undefined || key.lease !== undefined, clauses.lockLapses, evidence);
    // A worker whose lease survives can still take the lock after the rival.
    const leasesToExpire = new Set([
      key?.lease,
      ...(delayed === 'reply' ? (held?.leases ?? []) : []),
    ]);
    for (const lease of leasesToExpire)
      if (lease !== undefined) await driver.expireLease({ lease });
    ctx.note(
      `a rival takes the lock and releases it${held ? `, while the ${delayed} for a ${held.op} of acquire is on its way` : ''}`,
    );
    const rivalHandle = await driver.expectAcquire(rivalNode);
    await driver.expectRelease(rivalNode, rivalHandle);
    held?.pass();
    const workerHandle = await result;
    if (workerHandle === undefined) return;
    if (workerHandle.lease === key?.lease)
      return driver.expectTokenOrder(workerHandle, rivalHandle);
    driver.expectTokenOrder(rivalHandle, await driver.expectGranted(workerHandle));
    await driver.expectRelease(workerNode, workerHandle);
  });
}

/**
 * A worker loses its lease in the middle of `acquire`, and wakes up while a rival holds the lock.
 */
async function expectOwnTokenAfterPause(ctx: EtcdContext, driver: LockDriver) {
  const { workerNode, rivalNode } = driver;
  await atEachStep(ctx, async (stop) => {
    const { held, result } = await stop(() => driver.tryAcquire(workerNode));
    const lease = (await driver.readLockKey())?.lease;
    if (lease !== undefined) await driver.expireLease({ lease });
    const rivalHandle = await driver.expectAcquire(rivalNode);
    if (held) ctx.note(`a rival has the lock when the ${held.op} of acquire arrives`);
    held?.pass();
    const workerHandle = await result;
    ctx.check(
      workerHandle === undefined || workerHandle.token < rivalHandle.token,
      clauses.oneHolder,
      `token ${rivalHandle.token} held the lock, and a worker whose lease had ended got token ${workerHandle?.token}`,
      { hint: 'your claim has succeeded: is the key that you read afterwards still yours?' },
    );
    await driver.expectRelease(rivalNode, await driver.expectGranted(rivalHandle));
  });
}

const mutualExclusion: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'of two that want the lock one gets it, with a larger token than any before',
  points: 12,
  nodes: 3,
  hint: 'what can a rival do between two of your requests?',
  async run(ctx) {
    const driver = new LockDriver(ctx);
    const { workerNode, rivalNode } = driver;
    let previous: LockHandle | undefined;
    await atEachStep(ctx, async (stop) => {
      const { held, result } = await stop(() => driver.tryAcquire(workerNode));
      ctx.note(
        `a rival at ${rivalNode.name} calls acquire${held ? `, before the ${held.op} at ${workerNode.name} arrives` : ''}`,
      );
      const rivalHandle = await driver.tryAcquire(rivalNode);
      held?.pass();
      const workerHandle = await result;
      const evidence = `both got it, with tokens ${workerHandle?.token} and ${rivalHandle?.token}`;
      ctx.check(!(workerHandle && rivalHandle), clauses.oneHolder, evidence, {
        hint: mutualExclusion.hint,
      });
      const handle = await driver.expectGranted(workerHandle ?? rivalHandle);
      if (previous) driver.expectTokenOrder(previous, handle);
      previous = handle;
      await driver.expectRelease(workerNode, handle);
    });
    await expectTokenOrderUnderRace(ctx, driver, 'request');
    await expectTokenOrderUnderRace(ctx, driver, 'reply');
    await expectOwnTokenAfterPause(ctx, driver);
  },
};

/** Ends the lease while the keepAlive of a `renew` is on its way. */
async function expireDuringRenew(ctx: EtcdContext, driver: LockDriver, handle: LockHandle) {
  const renew = () => ctx.call('renew', [driver.rivalNode.name, handle]);
  const { held, result } = await holdRequest(ctx, (op) => op === 'keepAlive', renew);
  await driver.expireLease(handle);
  held?.pass();
  const answer = await result;
  const evidence = `the lease had ended when its keepAlive arrived, yet it gave ${JSON.stringify(answer)}`;
  ctx.check(held === undefined || answer === false, clauses.renewTells, evidence, {
    hint: 'what does etcd answer for a lease that has ended, and can an earlier read tell you?',
  });
}

const expiry: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'the lock of a silent holder becomes free, and renew tells it so',
  points: 12,
  nodes: 3,
  hint: 'what ends the lock of a dead holder, and what does etcd answer for a lease that has ended?',
  async run(ctx) {
    const driver = new LockDriver(ctx);
    const { workerNode, rivalNode } = driver;
    const activeHandle = await driver.expectAcquire(rivalNode);
    // A keepalive does not go through the log: a leader that has not applied the grant yet would
    // deny the lease.
    await driver.waitUntilApplied();
    const { held, result } = await holdRequest(
      ctx,
      (op) => op === 'keepAlive',
      () => ctx.call('renew', [rivalNode.name, activeHandle]),
    );
    held?.pass();
    const answer = await result;
    ctx.check(
      held !== undefined && answer === true,
      clauses.renewTells,
      `for the holder it gave ${JSON.stringify(answer)}${held ? '' : ', without a keepAlive'}`,
      { hint: expiry.hint },
    );
    await driver.expectTtl(activeHandle);
    await expireDuringRenew(ctx, driver, activeHandle);
    const expectLost = async ({ name }: EtcdServer, handle: LockHandle, state: string) => {
      const lateAnswer = await ctx.call('renew', [name, handle]);
      const evidence = `${state}, yet it gave ${JSON.stringify(lateAnswer)}`;
      ctx.check(lateAnswer === false, clauses.renewTells, evidence, { hint: expiry.hint });
    };
    await expectLost(rivalNode, activeHandle, 'its lease had ended and the lock was free');
    const releasedHandle = await driver.expectAcquire(rivalNode);
    await driver.expectRelease(rivalNode, releasedHandle);
    await driver.waitUntilApplied();
    await expectLost(rivalNode, releasedHandle, 'it had released the lock');

    // On a slow machine such a short lease can expire before acquire returns, and then the lock
    // need not be granted.
    const unrenewedHandle =
      (await driver.tryAcquire(workerNode, SHORT_TTL_SECONDS)) ?? activeHandle;
    ctx.note(`a worker takes the lock for ${SHORT_TTL_SECONDS} s, and falls silent`);
    await ctx.eventually(
      async () => (await driver.readLockKey()) === undefined,
      clauses.lockLapses,
      () => `a lock for ${SHORT_TTL_SECONDS} s is still held`,
      { withinMs: EXPIRES_WITHIN_SECONDS * 1000 },
    );
    await driver.expectAcquire(rivalNode);
    await expectLost(workerNode, unrenewedHandle, 'its lease had ended and another held the lock');
  },
};

const fenced: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a holder that has overslept neither overwrites its successor nor frees its lock',
  points: 16,
  nodes: 3,
  hint: 'who checks that you still hold the lock, and how long before the change?',
  async run(ctx) {
    const driver = new LockDriver(ctx);
    const { workerNode, rivalNode } = driver;
    const key = pickBySeed(ctx, ['ledger', 'config', 'schedule']);
    for (const [call, ...args] of [['write', key, 'of the sleeper'], ['release']] as const) {
      await atEachStep(ctx, async (stop) => {
        const staleHandle = await driver.expectAcquire(workerNode);
        await driver.expectWrite(workerNode, staleHandle, key, 'old');
        const { held, result } = await stop(() =>
          ctx.call(call, [workerNode.name, staleHandle, ...args]),
        );
        await driver.expireLease(staleHandle);
        const wroteBeforeExpiry = (await driver.expectKeyExists(key)) !== 'old';
        const successor = await driver.expectAcquire(rivalNode);
        await driver.expectWrite(rivalNode, successor, key, 'of the successor');
        if (held) ctx.note(`only now the ${held.op} of the former holder's ${call} arrives`);
        held?.pass();
        const answer = await result;
        const stored = (await read(ctx, rivalNode, key))?.value;
        ctx.check(
          stored === 'of the successor' &&
            (call !== 'write' || wroteBeforeExpiry || answer === false),
          clauses.fenced,
          `token ${successor.token} had written; then ${call} with token ${staleHandle.token} gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(stored)}`,
          { hint: fenced.hint },
        );
        ctx.check(
          call !== 'release' || (await driver.readLockKey())?.lease === successor.lease,
          clauses.releaseIsFenced,
          `token ${successor.token} held the lock, and release with token ${staleHandle.token} has freed it`,
          { hint: fenced.hint },
        );
        await driver.expireLease(await driver.expectGranted(successor));
      });
    }
    for (const end of ['has lapsed', 'is released']) {
      const last = await driver.expectAcquire(workerNode);
      await driver.expectWrite(workerNode, last, key, 'in time');
      if (end === 'has lapsed') await driver.expireLease(last);
      else await driver.expectRelease(workerNode, last);
      ctx.note(`the lock ${end}, and nobody takes it`);
      const answer = await ctx.call('write', [workerNode.name, last, key, 'too late']);
      const stored = await driver.expectKeyExists(key);
      ctx.check(
        answer === false && stored === 'in time',
        clauses.fenced,
        `the lock was free; write with token ${last.token} gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(stored)}`,
        { hint: 'does your fence ask whether you hold the lock, or only whether another does?' },
      );
      const repeated = await ctx.call('write', [workerNode.name, last, key, 'in time']);
      ctx.check(
        repeated === false,
        clauses.fenced,
        `the lock was free; write with token ${last.token} gave ${JSON.stringify(repeated)} for the value that ${key} held already`,
        { hint: 'does a value show which call has written it?' },
      );
    }
  },
};

/** Checks that a `renew` whose keepAlive is lost on its way sends another. */
async function expectKeepAliveRetried(ctx: EtcdContext, { name }: EtcdServer, handle: LockHandle) {
  const renew = () => ctx.call('renew', [name, handle]);
  const { held, result } = await holdRequest(ctx, (op) => op === 'keepAlive', renew);
  let hasArrived = false;
  allowOnly(ctx, CLIENT_OPERATIONS, ({ op }, perform) => {
    hasArrived ||= op === 'keepAlive';
    return perform();
  });
  ctx.note('the keepAlive is lost on its way');
  held?.lose('no-answer');
  const answer = await result;
  const evidence = `it gave ${JSON.stringify(answer)}, and no keepAlive has reached etcd`;
  ctx.check(hasArrived, clauses.renewTells, evidence, {
    hint: 'a lock that is still held: for how much longer?',
  });
}

/** Checks that a former holder's calls stay fenced whichever message is lost. */
async function expectFencedDespiteLoss(
  ctx: EtcdContext,
  driver: LockDriver,
  staleHandle: LockHandle,
) {
  const { workerNode, rivalNode } = driver;
  const successor = await driver.expectAcquire(workerNode);
  await driver.expectWrite(workerNode, successor, 'ledger', 'of the successor');
  const hint = 'does the request after an error have the same condition as the first?';
  for (const [rule, call, ...args] of [
    [clauses.renewTells, 'renew'],
    [clauses.fenced, 'write', 'ledger', 'too late'],
    [clauses.releaseIsFenced, 'release'],
  ] as const) {
    await atEachLoss(ctx, async (withLoss) => {
      const answer = await withLoss(() => ctx.call(call, [rivalNode.name, staleHandle, ...args]));
      const stored = await driver.expectKeyExists('ledger');
      const isHeld = (await driver.readLockKey())?.lease === successor.lease;
      const isRefused = call === 'release' || answer === false;
      const evidence = `token ${successor.token} held the lock, and ${call} with token ${staleHandle.token} ${isHeld ? `gave ${JSON.stringify(answer)}; ledger holds "${stored}"` : 'has freed it'}`;
      ctx.check(isRefused && isHeld && stored === 'of the successor', rule, evidence, { hint });
    });
  }
  await driver.expireLease(successor);
}

/** Checks that each of the four functions outlasts several errors in a row. */
async function expectRetriesDuringOutage(ctx: EtcdContext, driver: LockDriver) {
  const { workerNode } = driver;
  refuseNextConnections(ctx);
  const handle = await driver.expectAcquire(workerNode);
  await driver.waitUntilApplied();
  refuseNextConnections(ctx);
  const answer = await ctx.call('renew', [workerNode.name, handle]);
  const evidence = `for the holder it gave ${JSON.stringify(answer)}`;
  ctx.check(answer === true, clauses.renewTells, evidence, {
    hint: 'what does a refused connection say about the lease?',
  });
  refuseNextConnections(ctx);
  await driver.expectWrite(workerNode, handle, 'ledger', 'after the outage');
  refuseNextConnections(ctx);
  await driver.expectRelease(workerNode, handle);
}

/** Checks that a call succeeds even if its recovery requests also lose their replies. */
async function expectRepeatedLossTolerated(ctx: EtcdContext, driver: LockDriver) {
  const { workerNode } = driver;
  dropFirstReplyOfEachKind(ctx);
  const handle = await driver.expectAcquire(workerNode);
  dropFirstReplyOfEachKind(ctx);
  await driver.expectWrite(workerNode, handle, 'ledger', 'after several losses');
  dropFirstReplyOfEachKind(ctx);
  await driver.expectRelease(workerNode, handle);
}

/**
 * A holder pauses inside `write`. Its lock survives, but any short lease granted during the call
 * expires.
 */
async function expectWriteAcrossPause(ctx: EtcdContext, driver: LockDriver) {
  const { workerNode } = driver;
  await atEachStep(ctx, async (stop) => {
    const handle = await driver.expectAcquire(workerNode);
    const value = `after a pause of token ${handle.token}`;
    const { held, result } = await stop(() =>
      driver.expectWrite(workerNode, handle, 'ledger', value),
    );
    if (held) ctx.note(`the holder pauses before its ${held.op}, as if for ${PAUSE_SECONDS} s`);
    await driver.waitUntilApplied();
    for (const lease of held?.leases ?? [])
      if ((await driver.ttlSecondsOf(lease)) < PAUSE_SECONDS) await driver.expireLease({ lease });
    held?.pass();
    await result;
    await driver.expireLease(handle);
  });
}

const lostReply: ServerScenario<'etcd'> = {
  id: 'A4',
  title: 'a worker whose request or reply is lost finds out what has happened',
  points: 10,
  nodes: 3,
  hint: 'when your second try finds the lock taken, who has taken it?',
  async run(ctx) {
    const driver = new LockDriver(ctx);
    const { workerNode, rivalNode } = driver;
    await atEachLoss(ctx, async (withLoss) => {
      const handle = await driver.expectGranted(
        await withLoss(() => driver.tryAcquire(workerNode)),
      );
      await driver.expectWrite(workerNode, handle, 'ledger', `by token ${handle.token}`);
      await driver.expireLease(handle);
    });
    await atEachLoss(ctx, async (withLoss) => {
      const handle = await driver.expectAcquire(workerNode);
      await withLoss(() => driver.expectRelease(workerNode, handle));
    });

    const handle = await driver.expectAcquire(rivalNode);
    await driver.waitUntilApplied();
    await atEachLoss(ctx, async (withLoss) => {
      const second = await withLoss(() => driver.tryAcquire(workerNode));
      const evidence = `token ${handle.token} held the lock, and another worker got it, too`;
      ctx.check(second === undefined, clauses.oneHolder, evidence, { hint: lostReply.hint });
    });
    await atEachLoss(ctx, async (withLoss) => {
      const answer = await withLoss(() => ctx.call('renew', [rivalNode.name, handle]));
      const evidence = `for the holder it gave ${JSON.stringify(answer)}`;
      ctx.check(answer === true, clauses.renewTells, evidence, {
        hint: 'what does a request without an answer say about the lease?',
      });
    });
    let writes = 0;
    await atEachLoss(ctx, (withLoss) =>
      withLoss(() => driver.expectWrite(rivalNode, handle, 'ledger', `entry ${++writes}`)),
    );
    await expectKeepAliveRetried(ctx, rivalNode, handle);
    await driver.expireLease(handle);
    await expectFencedDespiteLoss(ctx, driver, handle);
    await expectRepeatedLossTolerated(ctx, driver);
    await expectRetriesDuringOutage(ctx, driver);
    await expectWriteAcrossPause(ctx, driver);
    await expectAcquireAcrossTakeover(ctx, driver);
    await expectWriteAcrossTakeover(ctx, driver);
    await expectReleaseAcrossTakeover(ctx, driver);
  },
};

export default [mutualExclusion, expiry, fenced, lostReply];
