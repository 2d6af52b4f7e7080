/** Over seeded runs with crashes, every picture of a run's page claims only what the nodes hold. */
import { expect, test } from 'vitest';
import { type Replay, withSession } from '../../grader/grading/replay.ts';
import { toReplay } from '../../grader/grading/replay-run.ts';
import { course } from '../../grader/lab/catalog.ts';
import { findScenario, type SimulatedLab } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { solutionFolder, solutionFoldersBySlug } from '../../grader/os/paths.ts';
import { type Grid, type Shape, shapesOf } from '../../grader/trace/state-diagram.ts';
import { stateDiagramOf } from '../../grader/trace/state-table.ts';
import { unsyncedAt } from '../../grader/viewer/run/browser/pending.ts';
import { RunModel } from '../../grader/viewer/run/browser/run.ts';
import { runPageData } from '../../grader/viewer/run/convert.ts';
import { advance } from '../../grader/viewer/run/frames.ts';
import { LONG } from './options.ts';
import { CLAIMS, type NodeTruth } from './picture-claims.ts';

/** A node reports its state after a step, so pictures are compared before the next step begins. */
const STEP_STARTS = new Set(['deliver', 'timer', 'disk', 'timeout']);

const GENERIC_TITLES = ['State', 'Latest outputs'];

const isDrawnDown = (row: Shape['rows'][number]) =>
  'bars' in row
    ? row.bars.some(({ text, toMs }) => text === 'down' && toMs === undefined)
    : /\bdown\b/.test(row.note ?? '');

function* falseClaimsOfPicture(
  lab: SimulatedLab,
  { trace, nodes, asides }: Replay,
): Generator<string> {
  const diagram = stateDiagramOf(lab);
  const check = CLAIMS[lab.slug]?.createCheck?.();
  const running = new Map<string, NodeTruth>();
  let shapes: Shape[] = [];
  const changedNodes = new Set<string>();
  diagram.begin?.(nodes);
  for (const [event, record] of trace.entries()) {
    const { node = '', kind, details } = record;
    if (STEP_STARTS.has(kind)) {
      for (const shape of shapes)
        for (const row of shape.rows)
          for (const name of row.label.split(' ').filter((word) => changedNodes.has(word))) {
            const truth = running.get(name);
            const where = `before event ${event}, in ${shape.title}, ${name}`;
            if (isDrawnDown(row) === (truth !== undefined))
              yield `${where} is ${truth ? 'down' : 'up'}`;
            if (truth && check && 'cells' in row && !GENERIC_TITLES.includes(shape.title))
              for (const claim of check(row, shape as Grid, truth)) yield `${where} ${claim}`;
          }
      changedNodes.clear();
    }
    if (kind === 'boot' || kind === 'restart') running.set(node, { state: {}, events: [] });
    if (kind === 'crash') running.delete(node);
    running.get(node)?.events.push(details);
    Object.assign(running.get(node)?.state ?? {}, details.changes);
    if (record.node !== undefined) changedNodes.add(node);
    for (const aside of asides?.get(event) ?? [])
      if (aside.kind === 'poll') {
        changedNodes.add(aside.node);
        running.get(aside.node)?.events.push({
          kind: 'call',
          called: { method: aside.method, args: [] },
          returned: aside.result,
        });
      }
    // As on the page, a picture is drawn only if it says that it has changed.
    if (advance(diagram, record, asides?.get(event))) shapes = shapesOf(diagram.draw());
  }
  if (shapes.every(({ title }) => GENERIC_TITLES.includes(title))) yield 'the lab draws nothing';
}

/** A crash damages only files that were listed as not durable. */
function* falseClaimsOfPending(replay: Replay): Generator<string> {
  const run = new RunModel(runPageData({ replay, title: '', lab: '', scenario: '', command: '' }));
  for (const [event, { node, details }] of replay.trace.entries()) {
    if (details.kind !== 'crash') continue;
    const changes = unsyncedAt(run, event - 1).filter(({ lane }) => run.data.nodes[lane] === node);
    for (const file of [...(details.damagedFiles ?? []), ...(details.failedFiles ?? [])])
      if (!changes.some((change) => change.file === file)) yield `${file} is durable at ${event}`;
    if (details.undoneNames.length > 0 && changes.length === 0) yield `all is durable at ${event}`;
  }
}

async function expectTruePictures(slug: string, seeds: readonly number[]): Promise<void> {
  const { scenarios = [], edits } = CLAIMS[slug] ?? {};
  const uses = solutionFoldersBySlug((await loadLab(slug)).uses);
  await withSession(
    { lab: slug, submission: solutionFolder(slug), uses, edits },
    async (session, lab) => {
      let crashCount = 0;
      for (const id of scenarios)
        for (const seed of seeds) {
          const run = await session.run(findScenario(lab, id) as Scenario, seed, {
            keepTrace: true,
          });
          const replay = toReplay(run, [lab]);
          expect(replay.result.finding).toBeUndefined();
          const claims = [
            ...falseClaimsOfPicture(lab, replay).take(3),
            ...falseClaimsOfPending(replay).take(3),
          ];
          expect.soft(claims, `${id}, seed ${seed}`).toEqual([]);
          crashCount += replay.trace.filter(({ kind }) => kind === 'crash').length;
        }
      expect(crashCount).toBeGreaterThan(0);
    },
  );
}

test('every lab with a picture of its own has claims', LONG, async () => {
  const labs = await Promise.all(course.map((entry) => entry.load()));
  const slugs = labs.flatMap((lab) => ('stateDiagram' in lab ? lab.slug : []));
  expect(Object.keys(CLAIMS).sort()).toEqual(slugs.sort());
});

test.each(Object.keys(CLAIMS))('the picture of %s is true', LONG, (slug) =>
  expectTruePictures(slug, [1]),
);

test.each(Object.keys(CLAIMS))(
  'the picture of %s is true with ten more seeds',
  { ...LONG, tags: ['long', 'deep'] },
  (slug) => expectTruePictures(slug, [2, 3, 4, 5, 6, 7, 8, 9, 10, 11]),
);
