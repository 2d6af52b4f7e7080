/** Tests the viewer's state diagrams against the traces of real runs. */
import { expect, test } from 'vitest';
import { replay } from '../../grader/grading/replay.ts';
import { asSimulated } from '../../grader/lab/lab.ts';
import { loadLab, loadSolutionList } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { subjectOf } from '../../grader/trace/diagnosis.ts';
import { type DiagramContent, type Grid, shapesOf } from '../../grader/trace/state-diagram.ts';
import { LONG } from './options.ts';

async function replayWithDiagram(slug: string, scenario: string, mutant?: string, seed = 1) {
  const mutants = await loadSolutionList<Mutant>(slug, 'mutants');
  const edits = mutants.find(({ name }) => name === mutant)?.edit;
  const submission = solutionFolder(slug);
  const { trace, result, nodes, about } = await replay({
    lab: slug,
    submission,
    scenario,
    seed,
    edits,
  });
  const diagram = asSimulated(await loadLab(slug)).stateDiagram?.();
  if (diagram === undefined) throw new Error(`${slug} has no state diagram`);
  diagram.begin?.(nodes);
  const { finding } = result;
  if (finding) diagram.focusOn?.(finding, subjectOf({ finding, trace, about }));
  return { trace, diagram, finding };
}

const lanesOf = (diagram: DiagramContent) =>
  shapesOf(diagram).flatMap((shape) => (shape.kind === 'bars' ? shape.rows : []));

const ringOf = (diagram: DiagramContent) =>
  shapesOf(diagram).find((shape) => shape.kind === 'ring');

test(
  'a lost reply is a timeout for the shop, and a completed charge for the bank',
  LONG,
  async () => {
    const { trace, diagram } = await replayWithDiagram('payments', 'A3', 'retries-without-a-key');
    for (const record of trace) diagram.update(record);
    const [shop, bank] = lanesOf(diagram.draw());
    expect(shop?.bars.map(({ text }) => text)).toEqual([
      "pay Ada's $42",
      'charge → timeout (reply lost)',
      'charge',
    ]);
    const [charge, fsync] = bank?.bars ?? [];
    expect([charge?.text, fsync?.text]).toEqual(['charge from s1 → done', 'fsync']);
    expect(fsync?.fromMs).toBeGreaterThan(charge?.fromMs ?? Infinity);
    expect(fsync?.toMs).toBe(charge?.toMs);
  },
);

test.each([
  ['payments', 'A5'],
  ['kv-server', 'B1'],
])(
  'in %s %s, the open bars of a node are never more than what it waits for',
  LONG,
  async (slug, id) => {
    const { trace, diagram } = await replayWithDiagram(slug, id);
    const openCalls = new Map<string | undefined, number>();
    let checkedCount = 0;
    for (const record of trace) {
      const delta = record.kind === 'call' ? 1 : record.kind === 'return' ? -1 : 0;
      openCalls.set(record.node, (openCalls.get(record.node) ?? 0) + delta);
      diagram.update(record);
      if (record.kind !== 'return') continue;
      // Each call of the reference has at most one request under way.
      const bars = lanesOf(diagram.draw()).find(({ label }) => label === record.node)?.bars ?? [];
      const openCount = bars.filter(({ toMs }) => toMs === undefined).length;
      expect(openCount).toBeGreaterThanOrEqual(openCalls.get(record.node) ?? 0);
      expect(openCount).toBeLessThanOrEqual(2 * (openCalls.get(record.node) ?? 0));
      checkedCount++;
    }
    expect(checkedCount).toBeGreaterThan(3);
  },
);

test(
  'the ring has the owners that the scenario names, each with its own sibling',
  LONG,
  async () => {
    const { trace, diagram } = await replayWithDiagram('leaderless-kv', 'B4', 'last-write-wins');
    for (const record of trace) diagram.update(record);
    const { origin, rows = [] } = ringOf(diagram.draw()) ?? {};
    const [a, b, c] = rows.map(({ label }) => label);
    expect(trace.map(({ text }) => text)).toContain(
      `the owners of ${origin} are ${a}, ${b} and ${c}`,
    );
    expect(rows.map(({ cells }) => cells.map((cell) => cell?.text ?? '·').join(' '))).toEqual([
      '· fig-2 ·',
      'nut-1 · ·',
      '· · nut-3',
      '· · ·',
      '· · ·',
    ]);
  },
);

test.each(['B4', 'B7', 'D2', 'E2'])(
  'in %s, the ring agrees with what each owner reads of its own copy',
  LONG,
  async (id) => {
    const { trace, diagram } = await replayWithDiagram('leaderless-kv', id);
    const keys = new Map<string, unknown>();
    let [comparedCount, putAtMs] = [0, -1];
    for (const record of trace) {
      diagram.update(record);
      const { call, called, answered } = record.details;
      const name = `${record.node} ${call}`;
      if (called)
        keys.set(name, called.method === 'get' && called.args[1] === 'one' && called.args[0]);
      // A put changes the memory first, and the ring shows the disk.
      if (called?.method === 'put') putAtMs = record.atMs;
      if (putAtMs === record.atMs) continue;
      const ring = answered && ringOf(diagram.draw());
      if (ring === undefined || ring.origin !== keys.get(name)) continue;
      const cells = ring.rows.find(({ label }) => label === record.node)?.cells ?? [];
      const { values }: { values: string[] } = Object(answered?.value);
      expect(cells.flatMap((cell) => cell?.text ?? []).sort()).toEqual(values.toSorted());
      comparedCount++;
    }
    expect(comparedCount).toBeGreaterThan(0);
  },
);

test('the first step of a restarted replica starts from no value', LONG, async () => {
  const { trace, diagram } = await replayWithDiagram('crdt', 'A3');
  const crashIndex = trace.findIndex(({ kind }) => kind === 'crash');
  const crashedNode = trace[crashIndex]?.node;
  const cellsAfterCrash = trace.flatMap((record, i) => {
    if (!diagram.update(record) || i < crashIndex || record.node !== crashedNode) return [];
    const rows = shapesOf(diagram.draw()).flatMap((shape) =>
      shape.title === 'Replicas' && 'columns' in shape ? shape.rows : [],
    );
    return [rows.find(({ label }) => label === crashedNode)?.cells.map((cell) => cell?.text)];
  });
  expect(cellsAfterCrash.slice(0, 3)).toEqual([
    [],
    [],
    [undefined, `merges the state of ${crashedNode}`, expect.any(String)],
  ]);
});

/** The first shape at the end of the first run in which a planted bug dies. */
async function pictureOfFailure(slug: string, name: string) {
  const mutants = await loadSolutionList<Mutant>(slug, 'mutants');
  const { killedBy = '' } = mutants.find((mutant) => mutant.name === name) ?? {};
  for (let seed = 1; seed <= 20; seed++) {
    const { trace, diagram, finding } = await replayWithDiagram(slug, killedBy, name, seed);
    if (finding === undefined) continue;
    for (const record of trace) diagram.update(record);
    return { finding, picture: shapesOf(diagram.draw())[0] as Grid };
  }
  throw new Error(`${name} survives ${killedBy}`);
}

test.each([
  ['raft', 'conflicts-never-replaced', /index (\d+)/],
  ['paxos', 'slots-sorted-as-text', /(slot \d+)/],
])(
  'the picture of %s centres on the column that %s fails in',
  LONG,
  async (slug, name, pattern) => {
    const { finding, picture } = await pictureOfFailure(slug, name);
    const [centre = -1] = picture.subjectColumns ?? [];
    expect(picture.columns[centre]).toBe(pattern.exec(finding.evidence)?.[1]);
  },
);

test('a value is drawn as chosen only with a majority of all acceptors', LONG, async () => {
  const { trace, diagram } = await replayWithDiagram('paxos', 'C14');
  const votes = new Map<number, Set<unknown>>();
  let chosenCount = 0;
  for (const record of trace) {
    const { wire } = record.details;
    if (record.kind === 'send' && wire?.kind === 'reply' && wire.method === 'accept') {
      const { slot } = wire.args as { slot: number };
      votes.getOrInsert(slot, new Set()).add(record.node);
    }
    if (!diagram.update(record)) continue;
    const { columns, rows } = diagram.draw() as Grid;
    for (const [i, column] of columns.entries()) {
      if (!rows.some(({ cells }) => cells[i]?.style === 'solid')) continue;
      expect(2 * (votes.get(Number(column.slice(5)))?.size ?? 0)).toBeGreaterThan(rows.length);
      chosenCount++;
    }
  }
  expect(chosenCount).toBeGreaterThan(0);
});

test('the picture of siblings has the one that was lost', LONG, async () => {
  const { picture } = await pictureOfFailure('leaderless-kv', 'siblings-capped');
  expect(picture.rows.flatMap(({ cells }) => cells.map((cell) => cell?.text))).toContainEqual(
    expect.stringMatching(/^no /),
  );
});
