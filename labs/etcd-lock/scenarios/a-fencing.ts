/**
 * Part A: each call of a holder is stopped before its first request, then before its second, and so
 * on.
 */
import type { ServerScenario } from 'faultlab';
import { type EtcdDrill, holdRequest, pickBySeed, read } from '../../kit/etcd.ts';
import { Holders } from '../checks/holders.ts';

const STEPS_MAX = 8;
const SHORT_TTL_SECONDS = 2;

const ONE_HOLDER = {
  ruleId: 'one-holder',
  rule: 'The lock has at most one holder (handout, The contract)',
};
const RENEW_REPORTS = {
  ruleId: 'renew-tells',
  rule: 'renew keeps the lease alive, and says whether the lock is still held (handout, The contract)',
};
const FENCED = {
  ruleId: 'fenced',
  rule: 'A write of a former holder does not happen, and resolves to false (handout, The contract)',
};

type StopAtStep = <T>(call: () => Promise<T>) => ReturnType<typeof holdRequest<T>>;

/**
 * Runs one round for each request at which the call can be stopped, and a last round in which it
 * completes.
 */
async function atEachStep(
  drill: EtcdDrill,
  round: (stop: StopAtStep) => Promise<void>,
): Promise<void> {
  for (let step = 1, isOver = false; !isOver && step <= STEPS_MAX; step++) {
    await round(async (call) => {
      const stopped = await holdRequest(drill, (_, count) => count === step, call);
      isOver = stopped.held === undefined;
      return stopped;
    });
  }
}

const exclusive: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'of two that want the lock one gets it, with a larger token than any before',
  points: 12,
  nodes: 3,
  lookAt: 'what can a rival do between two of your requests?',
  async run(drill) {
    const holders = new Holders(drill);
    const { workerNode, rivalNode } = holders;
    let lastToken = Number.NEGATIVE_INFINITY;
    await atEachStep(drill, async (stop) => {
      const { held, result } = await stop(() => holders.tryAcquire(workerNode));
      drill.note(
        `a rival at ${rivalNode.name} calls acquire${held ? `, before the ${held.op} at ${workerNode.name} arrives` : ''}`,
      );
      const rival = await holders.tryAcquire(rivalNode);
      held?.pass();
      const own = await result;
      drill.expect(!(own && rival), {
        ...ONE_HOLDER,
        evidence: `both got it, with tokens ${own?.token} and ${rival?.token}`,
        lookAt: exclusive.lookAt,
      });
      const hold = await holders.expectGranted(own ?? rival);
      drill.expect(hold.token > lastToken, {
        ruleId: 'tokens-grow',
        rule: 'A token is larger than that of every earlier holder (contract, Hold)',
        evidence: `token ${hold.token} came after token ${lastToken}`,
        lookAt: 'which number in etcd only grows, whoever asks?',
      });
      lastToken = hold.token;
      await holders.expectRelease(workerNode, hold);
    });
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
    const holders = new Holders(drill);
    const { workerNode, rivalNode } = holders;
    const renewRule = {
      ...RENEW_REPORTS,
      lookAt: expiry.lookAt,
    };
    const activeHold = await holders.expectAcquire(rivalNode);
    // A keepalive does not go through the log: a leader that has not applied the grant yet would
    // deny the lease.
    await holders.waitUntilApplied();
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
    await holders.expireLease(activeHold);

    // On a slow machine such a short lease can expire before acquire returns, and then the lock
    // need not be granted.
    const silent = (await holders.tryAcquire(workerNode, SHORT_TTL_SECONDS)) ?? activeHold;
    drill.note(`a worker takes the lock for ${SHORT_TTL_SECONDS} s, and falls silent`);
    await drill.eventually(
      async () => (await holders.lockKey()) === undefined,
      {
        ruleId: 'lock-lapses',
        rule: 'A lock that is not renewed becomes free (handout, The contract)',
        evidence: () => `a lock for ${SHORT_TTL_SECONDS} s is still held`,
        lookAt: 'how long is the lease, and who keeps it alive?',
      },
      { withinMs: 30_000 },
    );
    await holders.expectAcquire(rivalNode);
    const lateAnswer = await drill.call('renew', [workerNode.name, silent]);
    drill.expect(lateAnswer === false, {
      ...renewRule,
      evidence: `its lease had ended and another held the lock, yet it gave ${JSON.stringify(lateAnswer)}`,
    });
  },
};

const fenced: ServerScenario<'etcd'> = {
  id: 'A3',
  title: 'a holder that has overslept neither overwrites its successor nor frees its lock',
  points: 16,
  nodes: 3,
  lookAt: 'who checks that you still hold the lock, and how long before the change?',
  async run(drill) {
    const holders = new Holders(drill);
    const { workerNode, rivalNode } = holders;
    const key = pickBySeed(drill, ['ledger', 'config', 'schedule']);
    for (const [call, ...args] of [['write', key, 'of the sleeper'], ['release']] as const) {
      await atEachStep(drill, async (stop) => {
        const staleHold = await holders.expectAcquire(workerNode);
        await holders.expectWrite(workerNode, staleHold, key, 'old');
        const { held, result } = await stop(() =>
          drill.call(call, [workerNode.name, staleHold, ...args]),
        );
        await holders.expireLease(staleHold);
        const wasInTime = (await read(drill, rivalNode, key))?.value !== 'old';
        const successor = await holders.expectAcquire(rivalNode);
        await holders.expectWrite(rivalNode, successor, key, 'of the successor');
        if (held)
          drill.note(
            `only now the ${held.op} of the former holder's ${call} arrives; its lease has ended`,
          );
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
        await holders.expireLease(await holders.expectGranted(successor));
      });
    }
    const last = await holders.expectAcquire(workerNode);
    await holders.expireLease(last);
    drill.note('a lease ends, and nobody takes the lock');
    const answer = await drill.call('write', [workerNode.name, last, key, 'too late']);
    const found = (await read(drill, rivalNode, key))?.value;
    drill.expect(answer === false && found !== 'too late', {
      ...FENCED,
      evidence: `the lock was free; write with token ${last.token} gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(found)}`,
      lookAt: 'does your fence ask whether you hold the lock, or only whether another does?',
    });
  },
};

type WithLoss = <T>(call: () => Promise<T>) => Promise<T>;

/** Runs rounds in which a call loses each of its replies in turn, and then each of its requests. */
async function atEachLoss(
  drill: EtcdDrill,
  round: (withLoss: WithLoss) => Promise<void>,
): Promise<void> {
  for (const arrives of [true, false]) {
    const loss = arrives ? 'is carried out, and its reply is lost' : 'is lost on its way';
    await atEachStep(drill, (stop) =>
      round(async (call) => {
        const { held, result } = await stop(call);
        if (held) {
          if (arrives) await held.deliver();
          drill.note(`the ${held.op} ${loss}`);
          held.lose(pickBySeed(drill, ['no-answer', 'unavailable'] as const));
        }
        return result;
      }),
    );
  }
}

const lostReply: ServerScenario<'etcd'> = {
  id: 'A4',
  title: 'a worker whose request or reply is lost finds out what has happened',
  points: 10,
  nodes: 3,
  lookAt: 'when your second try finds the lock taken, who has taken it?',
  async run(drill) {
    const holders = new Holders(drill);
    const { workerNode, rivalNode } = holders;
    await atEachLoss(drill, async (withLoss) => {
      const hold = await holders.expectGranted(
        await withLoss(() => holders.tryAcquire(workerNode)),
      );
      await holders.expectWrite(workerNode, hold, 'ledger', `by token ${hold.token}`);
      await holders.expireLease(hold);
    });
    await atEachLoss(drill, async (withLoss) => {
      const hold = await holders.expectAcquire(workerNode);
      await withLoss(() => holders.expectRelease(workerNode, hold));
    });

    const hold = await holders.expectAcquire(rivalNode);
    await holders.waitUntilApplied();
    await atEachLoss(drill, async (withLoss) => {
      const second = await withLoss(() => holders.tryAcquire(workerNode));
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
      withLoss(() => holders.expectWrite(rivalNode, hold, 'ledger', `entry ${++writes}`)),
    );
  },
};

export default [exclusive, expiry, fenced, lostReply];
