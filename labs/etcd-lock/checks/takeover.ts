/** Part A: a call loses a message, and a rival takes the lock before the call can try again. */
import type { EtcdContext } from '../../kit/etcd.ts';
import { clauses } from './clauses.ts';
import type { LockDriver } from './lock-driver.ts';
import { atEachLoss } from './message-loss.ts';

async function expireCurrentLease(driver: LockDriver): Promise<void> {
  const lease = (await driver.readLockKey())?.lease;
  if (lease !== undefined) await driver.expireLease({ lease });
}

export function expectAcquireAcrossTakeover(ctx: EtcdContext, driver: LockDriver): Promise<void> {
  return atEachLoss(ctx, async (withLoss) => {
    let rivalToken = 0;
    const takeOver = async () => {
      await expireCurrentLease(driver);
      rivalToken = (await driver.expectAcquire(driver.rivalNode)).token;
    };
    const handle = await withLoss(() => driver.tryAcquire(driver.workerNode), takeOver);
    const evidence = `token ${rivalToken} held the lock, and a worker that had lost a message got token ${handle?.token}`;
    ctx.check(handle === undefined || handle.token < rivalToken, clauses.oneHolder, evidence, {
      hint: 'what can happen to the lock between two of your tries?',
    });
    await expireCurrentLease(driver);
  });
}

/**
 * Checks that `write` reports whether it took effect, even after a successor overwrites the key.
 */
export function expectWriteAcrossTakeover(ctx: EtcdContext, driver: LockDriver): Promise<void> {
  const { workerNode, rivalNode } = driver;
  return atEachLoss(ctx, async (withLoss) => {
    const handle = await driver.expectAcquire(workerNode);
    await driver.expectWrite(workerNode, handle, 'ledger', 'old');
    let hasTakenEffect = false;
    const takeOver = async () => {
      await driver.expireLease(handle);
      hasTakenEffect = (await driver.expectKeyExists('ledger')) === 'new';
      const successor = await driver.expectAcquire(rivalNode);
      await driver.expectWrite(rivalNode, successor, 'ledger', 'of the successor');
    };
    const write = () => ctx.call('write', [workerNode.name, handle, 'ledger', 'new']);
    const answer = await withLoss(write, takeOver);
    const stored = await driver.expectKeyExists('ledger');
    ctx.check(
      stored === 'of the successor',
      clauses.fenced,
      `a successor had written; then write with token ${handle.token} tried again, and ledger holds "${stored}"`,
      { hint: 'does the request after an error have the same condition as the first?' },
    );
    ctx.check(
      answer === hasTakenEffect,
      hasTakenEffect ? clauses.holderWrites : clauses.fenced,
      `the write had ${hasTakenEffect ? '' : 'not '}happened when its lease ended, and gave ${JSON.stringify(answer)}`,
      { hint: 'when the fence stops your second try, what in etcd tells you about the first?' },
    );
    await expireCurrentLease(driver);
  });
}

export function expectReleaseAcrossTakeover(ctx: EtcdContext, driver: LockDriver): Promise<void> {
  return atEachLoss(ctx, async (withLoss) => {
    const handle = await driver.expectAcquire(driver.workerNode);
    let successor = handle;
    const takeOver = async () => {
      await expireCurrentLease(driver);
      successor = await driver.expectAcquire(driver.rivalNode);
    };
    await withLoss(() => ctx.call('release', [driver.workerNode.name, handle]), takeOver);
    ctx.check(
      (await driver.readLockKey())?.lease === successor.lease,
      clauses.releaseIsFenced,
      `token ${successor.token} held the lock; then release with token ${handle.token} tried again, and has freed it`,
      { hint: 'what can happen to the lock between two of your tries?' },
    );
    await expireCurrentLease(driver);
  });
}
