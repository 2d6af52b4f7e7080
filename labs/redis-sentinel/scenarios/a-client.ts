/**
 * Part A: the submission is the client. Each fault is injected at the request that carries an
 * entry.
 */
import type { ServerScenario } from 'faultlab';
import { firstWith, type RequestHooks } from '../../kit/redis.ts';
import { LedgerChecker } from '../checks/ledger.ts';
import { catchUp, failOver, ignoringErrors, rolesOf } from '../checks/steps.ts';

const HEALTHY = 'while all nodes were healthy';

const beforeWrite =
  (injectFault: () => void) =>
  (entry: string): RequestHooks => {
    const isWrite = firstWith(entry);
    return { before: (sent) => isWrite(sent) && injectFault() };
  };

const findsMaster: ServerScenario<'redis'> = {
  id: 'A1',
  title: 'entries reach the new master after the old one and a Sentinel have died',
  points: 10,
  nodes: 6,
  lookAt: 'who knows where the master is, and what if that one is down?',
  async run(drill) {
    const { master, successor, other, sentinels } = rolesOf(drill);
    const [dead, ...surviving] = sentinels;
    const ledger = new LedgerChecker(drill);
    await ledger.expect('ok', HEALTHY);
    await catchUp(drill, master, successor, other);
    await Promise.all([master.crash(), dead.crash()]);
    drill.note(`${master.name} and ${dead.name} have lost their power`);
    await ledger.append();
    await failOver(drill, surviving);
    await ledger.expect(
      'ok',
      `while ${successor.name} was the master and ${other.name} its replica`,
    );
    await ledger.audit(successor);
  },
};

const cutOff: ServerScenario<'redis'> = {
  id: 'A2',
  title: 'a master that is cut off says OK, and append does not',
  points: 20,
  nodes: 6,
  lookAt: 'who has a write when the master answers, and who still names that master?',
  async run(drill) {
    const { master, successor, other, sentinels } = rolesOf(drill);
    const [stale, ...majority] = sentinels;
    const ledger = new LedgerChecker(drill);
    await ledger.expect('ok', HEALTHY);
    await catchUp(drill, master, successor, other);
    const partition = () => {
      for (const majorityNode of [successor, other, ...majority])
        for (const minorityNode of [master, stale])
          drill.cluster.links.cut(minorityNode.name, majorityNode.name);
      drill.note(`${master.name} and ${stale.name} are cut from the other nodes`);
    };
    await ledger.append(beforeWrite(partition));
    // Partition anyway if the client gave up before it wrote.
    if (!drill.cluster.links.isCut(master.name, successor.name)) partition();
    await failOver(drill, majority);
    await ledger.audit(successor);
    await ledger.expect(
      'ok',
      `while two Sentinels named ${successor.name}, and ${stale.name} still named ${master.name}`,
    );
    await ledger.audit(successor);
  },
};

const indeterminate: ServerScenario<'redis'> = {
  id: 'A3',
  title: 'a write in doubt is unknown and happens once; one that is refused fails',
  points: 20,
  nodes: 6,
  lookAt: 'for each way in which append can end: can the master have the entry?',
  async run(drill) {
    const { master, successor, other } = rolesOf(drill);
    const ledger = new LedgerChecker(drill);
    const appendAndAudit = async (hooks: (entry: string) => RequestHooks) => {
      await ledger.append(hooks);
      await ledger.audit(master);
    };
    await ledger.expect('ok', HEALTHY);
    await appendAndAudit((entry) => ({ losesAnswer: firstWith(entry) }));
    await appendAndAudit(() => ({ losesAnswer: firstWith('WAIT') }));
    await appendAndAudit(
      beforeWrite(() => {
        drill.cluster.links.isolate(master.name);
        drill.note(`${master.name} is cut off for a while, and stays the master`);
      }),
    );
    drill.cluster.links.heal();
    await Promise.all([successor.crash(), other.crash()]);
    await master.command('CONFIG', 'SET', 'min-replicas-to-write', 1);
    const isAlone = async () => (await master.info()).min_slaves_good_slaves === '0';
    await drill.assume(`${master.name} to miss its replicas`, ignoringErrors(isAlone));
    drill.note('both replicas are down, and min-replicas-to-write is 1');
    await ledger.expect('fail', `while ${master.name} answered NOREPLICAS`);
    await ledger.audit(master);
  },
};

export default [findsMaster, cutOff, indeterminate];
