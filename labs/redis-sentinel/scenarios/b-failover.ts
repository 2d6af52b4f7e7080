/** Part B: the submission is the operator, and the clients believe every OK. */
import { type RedisError, type ServerScenario, sleep, type Workload } from 'faultlab';
import { type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { expectFailoverComplete } from '../checks/failover.ts';
import { hardenServers, rememberHardening } from '../checks/hardening.ts';
import { Lag, letClientWrite } from '../checks/lag.ts';
import {
  catchUp,
  failOver,
  type RedisDrill,
  type RedisServer,
  rolesOf,
  setPriority,
  withRetries,
} from '../checks/steps.ts';
import { SILENCE_MAX_SECONDS } from '../contract.ts';

/** Extra time, because Redis counts whole seconds and checks once a second. */
const GRACE_SECONDS = 3;
const WRITE_TRIES = 15;

const takesWrite = (master: RedisServer) =>
  master.command('INCR', 'visits').then(
    () => true,
    (error: RedisError) => (error.code === 'refused' ? false : Promise.reject(error)),
  );

async function expectWrites(
  drill: RedisDrill,
  master: RedisServer,
  replica: RedisServer,
): Promise<void> {
  for (let tries = 1; !(await takesWrite(master)); tries++) {
    drill.expect(tries < WRITE_TRIES, {
      ruleId: 'one-replica-suffices',
      rule: 'A master with one replica takes writes (handout, The contract)',
      evidence: `${master.name} refuses writes, although ${replica.name} follows it and has caught up`,
      lookAt: 'how many replicas are left after one machine has failed?',
    });
    await sleep(200);
  }
}

/**
 * Checks that an isolated master starts to refuse writes. It uses the master's own lag, read before
 * each write, so that a slow grader cannot cause a false positive.
 */
async function expectRefusal(drill: RedisDrill, master: RedisServer): Promise<void> {
  for (;;) {
    const lag = /lag=(\d+)/.exec((await master.info()).slave0 ?? '')?.[1];
    if (!(await takesWrite(master))) return;
    drill.expect(Number(lag) < SILENCE_MAX_SECONDS + GRACE_SECONDS, {
      ruleId: 'loss-bounded',
      rule: `A master that has heard no replica for over ${SILENCE_MAX_SECONDS} s refuses writes (handout, The contract)`,
      evidence: `${master.name} acknowledged a write ${lag ? `${lag} s after it last heard its` : 'without any'} replica`,
      lookAt: `which settings does ${master.name} have now, after its restart?`,
    });
    await sleep(200);
  }
}

const bounded: ServerScenario<'redis'> = {
  id: 'B1',
  title: 'whoever is master soon stops acknowledging when it is cut off',
  points: 15,
  nodes: 6,
  lookAt: 'which server will be the master next month, and with which settings?',
  async run(drill) {
    const { master, successor, other, sentinels } = rolesOf(drill);
    const next = drill.seed % 3 === 0 ? master : successor;
    await drill.call('harden');
    await next.restart();
    drill.note(`${next.name} is restarted`);
    await catchUp(drill, master, successor, other);
    const dead = next === master ? successor : master;
    await dead.crash();
    drill.note(`${dead.name} has lost its power`);
    if (dead === master) await failOver(drill, sentinels);
    await expectWrites(drill, next, other);
    drill.cluster.links.isolate(next.name);
    drill.note(`${next.name} is cut off`);
    await expectRefusal(drill, next);
  },
};

/** Starts a client that keeps writing to n1, and makes these replicas miss its latest writes. */
async function leaveBehind(drill: RedisDrill, ...replicas: RedisServer[]): Promise<Workload> {
  const workload = await drill.workload({ to: () => 'n1', clients: 1, pauseMs: 40, sizeBytes: 10 });
  const writeMore = () => {
    const wanted = workload.acknowledged + 5;
    return drill.assume('n1 to take writes', async () => workload.acknowledged >= wanted);
  };
  await writeMore();
  for (const { name } of replicas) drill.cluster.links.cut('n1', name);
  await writeMore();
  return workload;
}

/** Writes until the replication offset has one digit more, so that offsets do not compare as text. */
async function lengthenOffset(master: RedisServer): Promise<void> {
  const { master_repl_offset: offset = '0' } = await withRetries(() => master.info());
  const padding = 'x'.repeat(10 ** offset.length - Number(offset));
  await withRetries(() => master.command('PUBLISH', 'padding', padding));
}

const lostDisk: ServerScenario<'redis'> = {
  id: 'B2',
  title: 'the master has lost its disk, and the replica with all writes takes over',
  points: 15,
  nodes: 6,
  byHand: true,
  lookAt: 'which replica has the most, and which one would the Sentinels choose?',
  async run(drill) {
    const { master, successor, other, sentinels } = rolesOf(drill);
    const [ranked, priority] = drill.seed % 3 === 0 ? [successor, 0] : [other, 1];
    await setPriority(drill, ranked, priority, sentinels);
    const workload = await leaveBehind(drill, other);
    await workload.stop();
    if (drill.seed % 2 === 1) await lengthenOffset(master);
    await catchUp(drill, master, successor);
    if (drill.seed % 2 === 0) await hardenServers(drill);
    const expectStillHardened = await rememberHardening(drill);
    await master.wipe();
    drill.cluster.links.heal();
    drill.note(`${other.name} is behind, and ${ranked.name} has replica-priority ${priority}`);
    drill.note(`${master.name} has lost its disk`);
    await drill.repair();
    await expectFailoverComplete(
      drill,
      workload,
      'which server had these writes, and whom has it copied since?',
    );
    await expectStillHardened();
  },
};

const planned: ServerScenario<'redis'> = {
  id: 'B3',
  title: 'a planned switch to a replica that lags loses no write',
  points: 20,
  nodes: 6,
  lookAt: 'from when on does the old master refuse writes, and does the new one have all before?',
  async run(drill) {
    const { successor, other } = rolesOf(drill);
    // A hardened master needs one replica that does not lag, or it would refuse the client.
    const isHardened = drill.seed % 3 !== 1;
    const lagging = isHardened ? [successor] : [successor, other];
    const workload = await leaveBehind(drill, ...lagging);
    drill.note(
      `a client writes to n1, and ${isHardened ? `${successor.name} lags` : 'both replicas lag'}`,
    );
    if (isHardened) await drill.call('harden');
    const expectStillHardened = await rememberHardening(drill);
    const lag = new Lag(drill, workload, lagging);
    const hooks: RequestHooks = {
      async before(request) {
        await lag.before(request);
        // The client gets its turn before the old master steps down.
        if (request.node === 'n1' && /^(replica|slave)of/i.test(request.text))
          await letClientWrite(drill, workload);
      },
      around: (request, perform) => lag.around(request, perform),
    };
    await withRequestHooks(drill, hooks, () => drill.call('switchOver', [successor.name]));
    drill.cluster.links.heal();
    const master = await expectFailoverComplete(
      drill,
      workload,
      `did n1 take these writes before ${successor.name} was promoted, or after?`,
    );
    drill.expect(master === successor, {
      ruleId: 'named-master',
      rule: 'switchOver makes the replica that it is given the master (handout, The contract)',
      evidence: `it was given ${successor.name}, and ${master.name} is the master`,
      lookAt: 'by what does a Sentinel choose, and how old is what it knows?',
    });
    await expectStillHardened();
  },
};

export default [bounded, lostDisk, planned];
