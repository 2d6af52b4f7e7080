/** Part C: what is left of a primary when its epoch is over. */
import type { NodeId, Scenario, WireMessage } from 'faultlab';
import { s } from '../../kit/words.ts';
import { type AppendArgs, type AppendReply, VIEW_SERVICE } from '../contract.ts';
import { FAILOVER_WITHIN_MS, replicas } from '../replicas.ts';
import { blackout, both, nextView } from './steer.ts';

const DIRECTED = { test: 3, grade: 20 };
const CREW = { n: 3, v: 1, c: 2 };

export const deposed: readonly Scenario[] = [
  {
    id: 'C11',
    title: 'entries of an older epoch are not committed merely because they are on enough disks',
    points: 2,
    nodes: CREW,
    seeds: DIRECTED,
    lookAt:
      'an old entry is on two disks, and a third replica has a later epoch: who is promoted next?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // n1 has a long tail, of epoch 1, that nobody else has.
      cluster.partition([n1, c1], [n2, VIEW_SERVICE, c2], [n3]);
      for (let i = 1; i <= 250; i++) programs.put(c1, `tail${i}`);
      cluster.run(100);
      both(cluster, 'mend', n3, VIEW_SERVICE);
      // The next primary has an entry of epoch 2 that nobody else has.
      const second = nextView(cluster, 1);
      const [third = ''] = programs.others(n1, second);
      both(cluster, 'mend', second, c2);
      programs.put(c2, 'k2');
      cluster.run(200);
      cluster.onCrash(second, 'keep');
      cluster.crash(second);
      // n1 is promoted again. Its old entries reach the third replica, and its new ones do not.
      let isCounted = false;
      cluster.filter(({ kind, method, from, args, body }: WireMessage) => {
        if (method !== 'append') return undefined;
        if (kind === 'request') return isCounted && from === n1 ? 'drop' : undefined;
        const { entries, epoch } = args as AppendArgs;
        const last = entries.at(-1);
        const isOld = last !== undefined && last.epoch < epoch && (body as AppendReply).ok;
        if (isOld && from === third) isCounted = true;
        return undefined;
      });
      cluster.partition([n1, third, VIEW_SERVICE, c1, c2]);
      nextView(cluster, 2);
      cluster.runUntil(() => isCounted, 500);
      cluster.run(100);
      cluster.onCrash(n1, 'lose');
      cluster.crash(n1);
      cluster.filter(undefined);
      cluster.heal();
      cluster.restart(second);
      nextView(cluster, programs.view?.epoch ?? 0);
      programs.mustPut(c2, 'k3', `${n1} is lost, ${second} is back`, FAILOVER_WITHIN_MS);
      cluster.restart(n1);
      programs.settle();
      for (const key of ['k1', 'k2', 'tail1']) programs.get(c2, key);
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
    },
  },
  {
    id: 'C12',
    title: 'a primary that has promised itself to a later epoch takes nothing more',
    points: 1,
    nodes: CREW,
    seeds: DIRECTED,
    lookAt: 'what does a primary do, at once, when it answers a fence?',
    run(cluster) {
      const { c1, c2, n1, n2 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // n3 becomes primary: it has more than n2.
      both(cluster, 'cut', n1, n2);
      programs.mustPut(c1, 'k2', `only ${n2} is away`);
      cluster.crash(n1);
      const old = nextView(cluster, 1);
      cluster.heal();
      cluster.restart(n1);
      programs.mustPut(c2, 'k1', 'all is well again', FAILOVER_WITHIN_MS);
      programs.expectSame();
      // It is fenced, and so is n1; the third replica hears neither the view service nor n1.
      const [third = ''] = programs.others(n1, old);
      for (const node of [old, third] as NodeId[]) both(cluster, 'cut', n1, node);
      both(cluster, 'cut', third, VIEW_SERVICE);
      cluster.filter(({ from, method }) =>
        from === old && method === 'view' ? 'drop' : undefined,
      );
      nextView(cluster, programs.view?.epoch ?? 0);
      const put = programs.put(c2, 'k3');
      cluster.run(400);
      cluster.expect(programs.primary === old || put.result?.ok !== true, {
        kind: 'safety',
        ruleId: 'taken-after-promise',
        rule: 'A promise to a new epoch: nothing from an earlier one is taken any more (contract, FenceReply)',
        evidence: `${old} promised itself to epoch ${programs.view?.epoch}; then ${put.key}=${put.value} was put and acknowledged, at ${s(put.atMs)}, and ${programs.primary}, the new primary, has not heard of it`,
      });
      cluster.filter(undefined);
      cluster.heal();
      cluster.isolate(old);
      programs.mustPut(c1, 'k2', `${old} is away`, FAILOVER_WITHIN_MS);
      cluster.heal();
      programs.settle();
      for (const key of ['k1', 'k2', 'k3']) programs.get(c1, key);
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
    },
  },
  {
    id: 'C13',
    title: 'a put whose primary was replaced meanwhile may be done, but not twice',
    points: 1,
    nodes: CREW,
    seeds: DIRECTED,
    lookAt: 'the entry is in some logs: what can a replaced primary say of it?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // n1 still reaches the others, but hears nobody; c1 is patient, as its clock is slow.
      for (const other of [n2, n3]) cluster.cut(other, n1);
      both(cluster, 'cut', n1, VIEW_SERVICE);
      cluster.clockRate(c1, 0.2);
      programs.put(c1, 'k1');
      cluster.run(50);
      const second = nextView(cluster, 1);
      programs.mustPut(c2, 'k2', `${second} has replaced ${n1}`, FAILOVER_WITHIN_MS);
      cluster.heal();
      programs.settle();
      programs.mustPut(c2, 'k3', 'all is well again', FAILOVER_WITHIN_MS);
      programs.get(c2, 'k1');
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
    },
  },
  {
    id: 'C14',
    title: 'a replica that has followed a new primary does not go back to an old one after a crash',
    points: 1,
    nodes: { n: 5, v: 1, c: 2 },
    seeds: DIRECTED,
    lookAt: 'a replica learns of a new epoch from an append: where does it keep that?',
    run(cluster) {
      const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // n1 is cut off with a put of its own. n5 hears the next primary, but not the view service.
      cluster.partition([n1, c1], [n2, n3, n4, n5, VIEW_SERVICE, c2]);
      both(cluster, 'cut', n5, VIEW_SERVICE);
      programs.put(c1, 'alone');
      const second = nextView(cluster, 1);
      const [third = '', away = ''] = programs.others(n1, n5, second);
      programs.mustPut(c2, 'k2', `${second} has replaced ${n1}`, FAILOVER_WITHIN_MS);
      for (const node of [second, third, n5]) both(cluster, 'cut', away, node);
      for (const key of ['k3', 'k4']) {
        programs.mustPut(c2, key, `${second}, ${third} and ${n5} hear each other`);
      }
      // After a crash n5 hears nobody but n1, which does not know that it was replaced.
      for (const node of [second, third]) both(cluster, 'cut', n5, node);
      cluster.onCrash(n5, 'lose');
      cluster.crash(n5);
      cluster.restart(n5);
      both(cluster, 'mend', n1, n5);
      cluster.run(600);
      const { epoch = 0 } = programs.view ?? {};
      for (const node of [second, third]) cluster.crash(node);
      cluster.heal();
      nextView(cluster, epoch);
      programs.mustPut(c2, 'k5', `${second} and ${third} are lost`, FAILOVER_WITHIN_MS);
      const [lost] = programs.missing(programs.primary);
      cluster.expect(lost === undefined, {
        kind: 'safety',
        ruleId: 'lost-in-failover',
        rule: 'Failover loses nothing that a quorum has acknowledged (contract, Mode)',
        evidence: `${lost?.key}=${lost?.value} was acknowledged at ${s(lost?.atMs ?? 0)}, when it was on ${second}, ${third} and ${n5}; ${programs.primary} was promoted, and does not have it`,
      });
      for (const node of [second, third]) cluster.restart(node);
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
    },
  },
  {
    id: 'C15',
    title: 'a message of an old primary is refused after a promise to a later epoch',
    points: 1,
    nodes: CREW,
    seeds: DIRECTED,
    lookAt:
      'an append or a snapshot comes late: which epoch is it of, and what was promised since?',
    run(cluster) {
      const { c1, c2, n1, n3 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // n3 misses so much that it may need a snapshot, or so little that entries will do.
      cluster.isolate(n3);
      let left = cluster.seed % 2 ? 450 : 5;
      const work = (): void => {
        if (left-- > 0) programs.put(c1, `k${1 + (left % 4)}`, work, programs.newValue(90));
      };
      for (let i = 0; i < 10; i++) work();
      cluster.runUntil(() => left < 0, 8000);
      programs.settle();
      // What n1 then sends it is under way for a second and a half.
      let isSent = false;
      cluster.filter(({ kind, method, from, to, body }: WireMessage) => {
        if (kind !== 'request' || from !== n1 || to !== n3) return undefined;
        const hasEntries = method === 'append' && (body as AppendArgs).entries.length > 0;
        if (!hasEntries && method !== 'install') return undefined;
        isSent = true;
        return 1500;
      });
      cluster.heal();
      cluster.runUntil(() => isSent, 1000);
      cluster.crash(n1);
      cluster.note(`the last that ${n1} has sent to ${n3} is still under way`);
      nextView(cluster, 1);
      // Until it has come, n3 hears nobody else.
      for (const other of programs.others(n1, n3)) both(cluster, 'cut', n3, other);
      cluster.run(1500);
      cluster.filter(undefined);
      cluster.heal();
      cluster.restart(n1);
      programs.mustPut(c2, 'k5', 'all is well again', FAILOVER_WITHIN_MS);
      for (let i = 1; i <= 4; i++) programs.get(c2, `k${i}`);
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
      cluster.sometimes('something came late', isSent);
    },
  },
  {
    id: 'C16',
    title: 'a new primary answers no get before it knows what was acknowledged',
    points: 1,
    nodes: CREW,
    seeds: DIRECTED,
    lookAt: 'the last primary knew which entries are committed: since when does this one?',
    run(cluster) {
      const { c1, c2, n1 } = cluster.ids;
      const programs = replicas(cluster);
      programs.begin('quorum');
      programs.mustPut(c1, 'k1', 'all is well');
      // The others get this entry, and never hear from n1 that it is committed.
      const last = programs.newValue();
      let index = Number.POSITIVE_INFINITY;
      let isLost = false;
      cluster.filter(({ kind, method, body }: WireMessage) => {
        if (method !== 'append') return undefined;
        // The next primary waits for its first answers.
        if (kind === 'reply') return isLost ? 120 : undefined;
        const { entries, commit } = body as AppendArgs;
        index = entries.find(({ value }) => value === last)?.index ?? index;
        return !isLost && commit >= index ? 'drop' : undefined;
      });
      const put = programs.put(c1, 'k1', undefined, last);
      cluster.runUntil(() => put.result !== undefined, 1000);
      cluster.crash(n1);
      isLost = true;
      nextView(cluster, 1);
      for (let ms = 1; ms < 300; ms += 15) cluster.after(ms, () => programs.get(c2, 'k1'));
      cluster.run(300);
      cluster.filter(undefined);
      cluster.restart(n1);
      programs.mustPut(c2, 'k2', `${n1} was lost, and is back`, FAILOVER_WITHIN_MS);
      programs.settle();
      blackout(cluster, programs.names);
      programs.mustPut(c2, 'k3', 'all have lost power', FAILOVER_WITHIN_MS);
      programs.get(c2, 'k1');
      programs.settle();
      programs.expectSame();
      programs.expectLinearizable();
      cluster.sometimes('the put was acknowledged', put.result?.ok === true);
    },
  },
];
