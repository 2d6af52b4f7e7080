/**
 * Part A: each call of a holder is stopped before its first request, then before its second, and so
 * on.
 */
import type { ServerScenario } from 'faultlab';
import {
  allowOnly,
  atEachStep,
  CLIENT_OPERATIONS,
  type EtcdDrill,
  type EtcdServer,
  holdRequest,
  pickBySeed,
  read,
} from '../../kit/etcd.ts';
import { EXPIRES_WITHIN_SECONDS, LOCK_EXPIRES, LockDriver } from '../checks/lock-driver.ts';
import { atEachLoss } from '../checks/steps.ts';
import { LOCK_KEY, type LockHandle } from '../contract.ts';

const SHORT_TTL_SECONDS = 2;

const ONE_HOLDER = {
  ruleId: 'one-holder',
  rule: 'The lock has at most one holder (handout, The contract)',
};
const RENEW_REPORTS = {
  ruleId: 'renew-tells',
  rule: 'renew keeps the lease alive, and says whether the lock is still held (handout, The contract)',
};
const RELEASE_IS_FENCED = {
  ruleId: 'release-is-fenced',
  rule: 'release by a former holder does nothing (handout, The contract)',
};
const FENCED = {
  ruleId: 'fenced',
  rule: 'A write of a former holder does not happen, and resolves to false (handout, The contract)',
};

/**
 * Lets a rival take and release the lock while an `acquire` waits for a request to arrive, or for
 * its reply. A token that is not fixed when the lock is taken, such as the time, is then out of
 * order.
 */
async function overtake(drill: EtcdDrill, driver: LockDriver, late: 'request' | 'reply') {
  const { workerNode, rivalNode } = driver;
  await atEachStep(drill, async (stop) => {
    const { held, result } = await stop(() => driver.tryAcquire(workerNode));
    if (late === 'reply') await held?.deliver();
    const key = await driver.lockKey();
    drill.expect(key === undefined || key.lease !== undefined, {
      ...LOCK_EXPIRES,
      evidence: `a worker stands still in acquire, and the key ${LOCK_KEY} has no lease`,
    });
    // A worker whose lease survives can still take the lock after the rival.
    const ended = new Set([key?.lease, ...(late === 'reply' ? (held?.leases ?? []) : [])]);
    for (const lease of ended) if (lease !== undefined) await driver.expireLease({ lease });
    drill.note(
      `a rival takes the lock and releases it${held ? `, while the ${late} for a ${held.op} of acquire is on its way` : ''}`,
    );
    const rival = await driver.expectAcquire(rivalNode);
    await driver.expectRelease(rivalNode, rival);
    held?.pass();
    const own = await result;
    if (own === undefined) return;
    if (own.lease === key?.lease) return driver.expectTokenOrder(own, rival);
    driver.expectTokenOrder(rival, await driver.expectGranted(own));
    await driver.expectRelease(workerNode, own);
  });
}

const exclusive: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'of two that want the lock one gets it, with a larger token than any before',
  points: 12,
  nodes: 3,
  lookAt: 'what can a rival do between two of your requests?',
  async run(drill) {
    const driver = new LockDriver(drill);
    const { workerNode, rivalNode } = driver;
    let previous: LockHandle | undefined;
    await atEachStep(drill, async (stop) => {
      const { held, result } = await stop(() => driver.tryAcquire(workerNode));
      drill.note(
        `a rival at ${rivalNode.name} calls acquire${held ? `, before the ${held.op} at ${workerNode.name} arrives` : ''}`,
      );
      const rival = await driver.tryAcquire(rivalNode);
      held?.pass();
      const own = await result;
      drill.expect(!(own && rival), {
        ...ONE_HOLDER,
        evidence: `both got it, with tokens ${own?.token} and ${rival?.token}`,
        lookAt: exclusive.lookAt,
      });
      const hold = await driver.expectGranted(own ?? rival);
      if (previous) driver.expectTokenOrder(previous, hold);
      previous = hold;
      await driver.expectRelease(workerNode, hold);
    });
    await overtake(drill, driver, 'request');
    await overtake(drill, driver, 'reply');
  },
};

const expiry: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'the lock of a silent holder becomes free, and renew tells it so',
  points: 12,
  nodes: 3,
  lookAt:
    'what ends the lock of a dead holder, and what does etcd answer for a lease that has ended?',
  async run(drill) {
    const driver = new LockDriver(drill);
    const { workerNode, rivalNode } = driver;
    const renewRule = {
      ...RENEW_REPORTS,
      lookAt: expiry.lookAt,
    };
    const activeHold = await driver.expectAcquire(rivalNode);
    // A keepalive does not go through the log: a leader that has not applied the grant yet would
    // deny the lease.
    await driver.waitUntilApplied();
    const { held, result } = await holdRequest(
      drill,
      (op) => op === 'keepAlive',
      () => drill.call('renew', [rivalNode.name, activeHold]),
    );
    held?.pass();
    const answer = await result;
    drill.expect(held !== undefined && answer === true, {
      ...renewRule,
      evidence: `for the holder it gave ${JSON.stringify(answer)}${held ? '' : ', without a keepAlive'}`,
    });
    await driver.expectTtl(activeHold);
    await driver.expireLease(activeHold);
    const expectLost = async ({ name }: EtcdServer, hold: LockHandle, state: string) => {
      const lateAnswer = await drill.call('renew', [name, hold]);
      drill.expect(lateAnswer === false, {
        ...renewRule,
        evidence: `its lease had ended and ${state}, yet it gave ${JSON.stringify(lateAnswer)}`,
      });
    };
    await expectLost(rivalNode, activeHold, 'the lock was free');

    // On a slow machine such a short lease can expire before acquire returns, and then the lock
    // need not be granted.
    const silent = (await driver.tryAcquire(workerNode, SHORT_TTL_SECONDS)) ?? activeHold;
    drill.note(`a worker takes the lock for ${SHORT_TTL_SECONDS} s, and falls silent`);
    await drill.eventually(
      async () => (await driver.lockKey()) === undefined,
      {
        ...LOCK_EXPIRES,
        evidence: () => `a lock for ${SHORT_TTL_SECONDS} s is still held`,
      },
      { withinMs: EXPIRES_WITHIN_SECONDS * 1000 },
    );
    await driver.expectAcquire(rivalNode);
    await expectLost(workerNode, silent, 'another held the lock');
  },
};

const fenced: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a holder that has overslept neither overwrites its successor nor frees its lock',
  points: 16,
  nodes: 3,
  lookAt: 'who checks that you still hold the lock, and how long before the change?',
  async run(drill) {
    const driver = new LockDriver(drill);
    const { workerNode, rivalNode } = driver;
    const key = pickBySeed(drill, ['ledger', 'config', 'schedule']);
    for (const [call, ...args] of [['write', key, 'of the sleeper'], ['release']] as const) {
      await atEachStep(drill, async (stop) => {
        const staleHold = await driver.expectAcquire(workerNode);
        await driver.expectWrite(workerNode, staleHold, key, 'old');
        const { held, result } = await stop(() =>
          drill.call(call, [workerNode.name, staleHold, ...args]),
        );
        await driver.expireLease(staleHold);
        const wasInTime = (await driver.expectKept(key)) !== 'old';
        const successor = await driver.expectAcquire(rivalNode);
        await driver.expectWrite(rivalNode, successor, key, 'of the successor');
        if (held) drill.note(`only now the ${held.op} of the former holder's ${call} arrives`);
        held?.pass();
        const answer = await result;
        const found = (await read(drill, rivalNode, key))?.value;
        drill.expect(
          found === 'of the successor' && (call !== 'write' || wasInTime || answer === false),
          {
            ...FENCED,
            evidence: `token ${successor.token} had written; then ${call} with token ${staleHold.token} gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(found)}`,
            lookAt: fenced.lookAt,
          },
        );
        drill.expect(call !== 'release' || (await driver.lockKey())?.lease === successor.lease, {
          ...RELEASE_IS_FENCED,
          evidence: `token ${successor.token} held the lock, and release with token ${staleHold.token} has freed it`,
          lookAt: fenced.lookAt,
        });
        await driver.expireLease(await driver.expectGranted(successor));
      });
    }
    for (const end of ['has lapsed', 'is released']) {
      const last = await driver.expectAcquire(workerNode);
      await driver.expectWrite(workerNode, last, key, 'in time');
      if (end === 'has lapsed') await driver.expireLease(last);
      else await driver.expectRelease(workerNode, last);
      drill.note(`the lock ${end}, and nobody takes it`);
      const answer = await drill.call('write', [workerNode.name, last, key, 'too late']);
      const found = await driver.expectKept(key);
      drill.expect(answer === false && found === 'in time', {
        ...FENCED,
        evidence: `the lock was free; write with token ${last.token} gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(found)}`,
        lookAt: 'does your fence ask whether you hold the lock, or only whether another does?',
      });
    }
  },
};

/** Checks that a `renew` whose keepAlive is lost on its way sends another. */
async function expectKeepAliveRetried(drill: EtcdDrill, { name }: EtcdServer, hold: LockHandle) {
  const renew = () => drill.call('renew', [name, hold]);
  const { held, result } = await holdRequest(drill, (op) => op === 'keepAlive', renew);
  let hasArrived = false;
  allowOnly(drill, CLIENT_OPERATIONS, ({ op }, perform) => {
    hasArrived ||= op === 'keepAlive';
    return perform();
  });
  drill.note('the keepAlive is lost on its way');
  held?.lose('no-answer');
  const answer = await result;
  drill.expect(hasArrived, {
    ...RENEW_REPORTS,
    evidence: `it gave ${JSON.stringify(answer)}, and no keepAlive has reached etcd`,
    lookAt: 'a lock that is still held: for how much longer?',
  });
}

/** Checks that no loss makes a call of a former holder succeed. */
async function expectFencedDespiteLoss(drill: EtcdDrill, driver: LockDriver, former: LockHandle) {
  const { workerNode, rivalNode } = driver;
  const successor = await driver.expectAcquire(workerNode);
  await driver.expectWrite(workerNode, successor, 'ledger', 'of the successor');
  const lookAt = 'does the request after an error have the same condition as the first?';
  for (const [rule, call, ...args] of [
    [RENEW_REPORTS, 'renew'],
    [FENCED, 'write', 'ledger', 'too late'],
    [RELEASE_IS_FENCED, 'release'],
  ] as const) {
    await atEachLoss(drill, async (withLoss) => {
      const answer = await withLoss(() => drill.call(call, [rivalNode.name, former, ...args]));
      const found = await driver.expectKept('ledger');
      const isHeld = (await driver.lockKey())?.lease === successor.lease;
      const isRefused = call === 'release' || answer === false;
      drill.expect(isRefused && isHeld && found === 'of the successor', {
        ...rule,
        evidence: `token ${successor.token} held the lock, and ${call} with token ${former.token} ${isHeld ? `gave ${JSON.stringify(answer)}; ledger holds "${found}"` : 'has freed it'}`,
        lookAt,
      });
    });
  }
}

const lostReply: ServerScenario<'etcd'> = {
  id: 'A4',
  title: 'a worker whose request or reply is lost finds out what has happened',
  points: 10,
  nodes: 3,
  lookAt: 'when your second try finds the lock taken, who has taken it?',
  async run(drill) {
    const driver = new LockDriver(drill);
    const { workerNode, rivalNode } = driver;
    await atEachLoss(drill, async (withLoss) => {
      const hold = await driver.expectGranted(await withLoss(() => driver.tryAcquire(workerNode)));
      await driver.expectWrite(workerNode, hold, 'ledger', `by token ${hold.token}`);
      await driver.expireLease(hold);
    });
    await atEachLoss(drill, async (withLoss) => {
      const hold = await driver.expectAcquire(workerNode);
      await withLoss(() => driver.expectRelease(workerNode, hold));
    });

    const hold = await driver.expectAcquire(rivalNode);
    await driver.waitUntilApplied();
    await atEachLoss(drill, async (withLoss) => {
      const second = await withLoss(() => driver.tryAcquire(workerNode));
      drill.expect(second === undefined, {
        ...ONE_HOLDER,
        evidence: `token ${hold.token} held the lock, and another worker got it, too`,
        lookAt: lostReply.lookAt,
      });
    });
    await atEachLoss(drill, async (withLoss) => {
      const answer = await withLoss(() => drill.call('renew', [rivalNode.name, hold]));
      drill.expect(answer === true, {
        ...RENEW_REPORTS,
        evidence: `for the holder it gave ${JSON.stringify(answer)}`,
        lookAt: 'what does a request without an answer say about the lease?',
      });
    });
    let writes = 0;
    await atEachLoss(drill, (withLoss) =>
      withLoss(() => driver.expectWrite(rivalNode, hold, 'ledger', `entry ${++writes}`)),
    );
    await expectKeepAliveRetried(drill, rivalNode, hold);
    await driver.expireLease(hold);
    await expectFencedDespiteLoss(drill, driver, hold);
  },
};

export default [exclusive, expiry, fenced, lostReply];
