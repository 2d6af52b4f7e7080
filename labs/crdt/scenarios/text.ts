/** Part C: several people edit one text. */
import { type Draw, type NodeId, planned, type Scenario, type StepOf } from 'faultlab';
import { actions, texts } from '../texts.ts';

const DIRECTED = { test: 3, grade: 15 };

export const text: readonly Scenario[] = [
  {
    id: 'C1',
    title: 'two people who edit one after the other write one text',
    points: 3,
    nodes: { t: 2 },
    seeds: DIRECTED,
    lookAt: 'what does an edit look like to a replica on which places have other numbers?',
    run(cluster) {
      const { t1, t2 } = cluster.ids;
      const all = texts(cluster);
      // An ordinary text, in which letters are repeated.
      all.type(t1, 0, 'banana');
      all.tell(t1, t2);
      all.insert(t2, 0, 'a ');
      all.delete(t2, 5, 3);
      all.insert(t2, 5, 'dage');
      all.tell(t2, t1);
      all.insert(t1, all.textOf(t1).length, ' for Anna');
      all.delete(t1, 0, 2);
      all.tell(t1, t2);
      all.insert(t2, 7, 's');
      all.type(t2, 0, 'two ');
      all.meet();
    },
  },
  {
    id: 'C2',
    title: 'words that were typed in the same place at the same time stay whole',
    points: 4,
    nodes: { t: 3 },
    seeds: DIRECTED,
    lookAt: 'what does the second character of a word stand behind?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const all = texts(cluster);
      all.type(t1, 0, all.word(3));
      all.meet();
      const words = [all.word(5), all.word(4), all.word(3)] as const;
      const at = cluster.draw.int(0, 3);
      all.type(t1, at, words[0]);
      all.type(t2, at, words[1]);
      all.insert(t3, at, words[2]);
      all.tell(t1, t2);
      all.tell(t3, t1);
      all.meet();
      all.expectWhole(...words);
      for (const line of all.picture()) cluster.reportMetric(line);
    },
  },
  {
    id: 'C3',
    title: 'whoever has read a text can type anywhere in it',
    points: 4,
    nodes: { t: 3 },
    seeds: DIRECTED,
    lookAt:
      'two characters stand behind the same one: which of them comes first, and who knows that?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const all = texts(cluster);
      all.type(t1, 0, all.word(8));
      // Each replica in turn, in the middle of what the others have written.
      for (const node of cluster.draw.shuffle([t1, t2, t3, t2, t3, t1])) {
        all.meet();
        const { length } = all.textOf(node);
        all.insert(node, cluster.draw.int(1, length - 1), all.word(1));
        all.insert(node, cluster.draw.int(1, length - 1), all.word(2));
      }
      all.meet();
    },
  },
  {
    id: 'C4',
    title: 'what is typed behind a character stays, although another replica deletes that one',
    points: 4,
    nodes: { t: 3 },
    seeds: DIRECTED,
    lookAt: 'does a deleted character still matter to anybody?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const all = texts(cluster);
      all.type(t1, 0, all.word(5));
      all.meet();
      all.delete(t1, 1, 3);
      all.type(t2, 3, all.word(3));
      all.delete(t3, 2, 2);
      all.tell(t1, t2);
      all.meet();
    },
  },
  {
    id: 'C5',
    title: 'after a restart with an old text, old and new edits do not get mixed up',
    points: 3,
    nodes: { t: 2 },
    seeds: DIRECTED,
    lookAt: 'can the others tell what was typed here after the restart from what they had before?',
    run(cluster) {
      const { t1, t2 } = cluster.ids;
      const all = texts(cluster);
      all.type(t1, 0, all.word(3));
      all.save(t1);
      all.type(t1, 3, all.word(4));
      all.tell(t1, t2);
      cluster.note(`${t1} restarts with what it had saved after three characters`);
      all.revive(t1);
      all.type(t1, 3, all.word(4));
      all.meet();
    },
  },
  {
    id: 'C6',
    title: 'whatever three people type and delete, and whenever they hear of it, they agree',
    points: 6,
    nodes: { t: 3 },
    seeds: { test: 6, grade: 60 },
    lookAt: 'which of the edits did this replica know when the texts parted?',
    ...planned(actions, (draw, { t1, t2, t3 }) => {
      let atMs = 1;
      const steps = Array.from({ length: 100 }, () => {
        atMs += draw.pick([0, 1, 5, 20]);
        return stepOf(draw, atMs, [t1, t2, t3]);
      });
      const profile = { duplicateChance: 0.1, tailChance: 0.3, tailMs: 200 };
      return [{ atMs: 0, do: 'network', profile }, ...steps];
    }),
    run(cluster) {
      cluster.run(600); // what is late arrives
      cluster.network({ tailChance: 0 });
      texts(cluster).meet();
    },
  },
];

function stepOf(draw: Draw, atMs: number, nodes: readonly NodeId[]): StepOf<typeof actions> {
  const [node, to] = draw.shuffle(nodes) as [NodeId, NodeId];
  const kind = draw.int(1, 100);
  // People mostly go on where they are; some jump.
  const where = draw.chance(0.3) ? draw.pick([0, 0.5, 1]) : draw.real(0, 1);
  if (kind <= 2) return { atMs, do: 'revive', node };
  if (kind <= 5) return { atMs, do: 'save', node };
  if (kind <= 45) return { atMs, do: 'tell', from: node, to };
  if (kind <= 60) return { atMs, do: 'erase', node, where };
  return { atMs, do: 'type', node, where, letters: draw.pick([1, 1, 1, 2]) };
}
