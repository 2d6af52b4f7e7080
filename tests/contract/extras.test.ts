/** Tests the extras of each simulated lab: its benchmark, state diagram and example scenarios. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { addOwnScenarios, writeExampleScenarios } from '../../cli/workspace/own-scenarios.ts';
import { referenceFoldersOf } from '../../cli/workspace/select.ts';
import { copySkeleton } from '../../cli/workspace/workspace.ts';
import { runBenchmark } from '../../grader/grading/benchmark.ts';
import { grade } from '../../grader/grading/grade.ts';
import { replay } from '../../grader/grading/replay.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, scenariosOf } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { firstScenarioOfEachPart } from '../../grader/testing/first-scenarios.ts';
import { type StateDiagram, shapesOf } from '../../grader/trace/state-diagram.ts';
import { DEEP, LONG } from './options.ts';

/** The gate has time for the diagrams and examples of a few labs. */
const LABS_IN_THE_GATE = ['kv-server', 'raft', 'twilio-2013'];

const labs = (await Promise.all(course.map(({ load }) => load()))).filter(isSimulated);

describe.each(labs)('$slug', (lab) => {
  const { slug, benchmark } = lab;
  const options = LABS_IN_THE_GATE.includes(slug) ? LONG : DEEP;
  const reference = {
    lab: slug,
    submission: solutionFolder(slug),
    uses: referenceFoldersOf(lab, lab.uses?.join(',')),
  };

  if (benchmark !== undefined) {
    test('the figures to beat are those of the reference', LONG, async () => {
      const measurement = await runBenchmark(benchmark, reference);
      expect(measurement).toEqual({ kind: 'measured', metrics: benchmark.reference });
    });
  }

  if (lab.stateDiagram !== undefined) {
    test('the state diagram follows the first scenario of each part', options, async () => {
      const rowCounts: number[] = [];
      for (const { id } of firstScenarioOfEachPart(lab.parts)) {
        const { trace, nodes } = await replay({ ...reference, scenario: id, seed: 1 });
        const diagram = lab.stateDiagram?.();
        diagram?.begin?.(nodes);
        for (const record of trace) diagram?.update(record);
        for (const shape of shapesOf(diagram?.draw())) {
          const cells = shape.rows.map((row) => ('bars' in row ? row.bars : row.cells));
          if ('columns' in shape)
            expect(cells.filter(({ length }) => length > shape.columns.length)).toEqual([]);
          rowCounts.push(cells.filter((row) => row.some((cell) => cell !== null)).length);
        }
      }
      expect(Math.max(...rowCounts)).toBeGreaterThan(0);
    });
  }

  test('the example of own scenarios tells the reference from the skeleton', options, async () => {
    const root = mkdtempSync(join(tmpdir(), 'faultlab-own-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    copySkeleton(root, lab);
    writeExampleScenarios(root, lab);
    const { lab: extendedLab, ownScenarios } = await addOwnScenarios(root, lab);
    const only = extendedLab.parts.at(-1)?.scenarios.map(({ id }) => id);
    const grading = { ...reference, ownScenarios, only, seeds: { count: 2 }, jobs: 1 };
    const report = await grade(grading);
    expect(report.parts).toMatchObject([{ id: 'M', verdict: 'passed', points: 0 }]);
    const submission = join(root, 'work', slug);
    expect((await grade({ ...grading, submission, shrinkBudget: 0 })).verdict).toBe('failed');
  });
});

test('an own scenario that adds nothing to its base has the same run', LONG, async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-based-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const lab = labs.find(({ slug }) => slug === 'raft') ?? expect.fail('there is no raft');
  copySkeleton(root, lab);
  const source = "export default [{ title: 'the swarm', basedOn: 'C21', run() {} }];";
  writeFileSync(join(root, 'work', 'raft', 'my.scenarios.ts'), source);
  const { ownScenarios } = await addOwnScenarios(root, lab);
  const options = { lab: 'raft', submission: solutionFolder('raft'), ownScenarios, seed: 2 };
  const resultOf = async (scenario: string) => {
    // The count includes the timers of monitors, which watch only the lab's own scenarios.
    const { events, ...result } = (await replay({ ...options, scenario })).result;
    return result;
  };
  expect(await resultOf('M1')).toEqual(await resultOf('C21'));
});

test.each(['raft', 'replicated-kv'])(
  'the logs of %s are drawn with the entries that are applied',
  LONG,
  async (slug) => {
    const lab = labs.find((candidate) => candidate.slug === slug);
    if (lab?.stateDiagram === undefined) throw new Error(`${slug} has no state diagram`);
    let [comparedCount, unknownCount] = [0, 0];
    // Part C is about crashes and changes of leaders.
    for (const { id } of scenariosOf(lab).filter(({ id }) => /^C[1-8]$/.test(id))) {
      const { trace } = await replay({
        lab: slug,
        submission: solutionFolder(slug),
        scenario: id,
        seed: 1,
      });
      const diagram: StateDiagram = lab.stateDiagram();
      const appliedTerms = new Map<string, number | undefined>();
      for (const record of trace) {
        const { emitted } = record.details;
        if (emitted?.name === 'apply') {
          const { index, term, epoch } = emitted.value as Record<string, number>;
          appliedTerms.set(`${record.node} ${index}`, term ?? epoch);
        }
        if (!diagram.update(record) || record.kind !== 'change') continue;
        const grid = diagram.draw();
        if (!('columns' in grid)) throw new Error(`the picture of ${slug} is no grid`);
        const { columns, rows } = grid;
        for (const [i, cell] of rows.find(({ label }) => label === record.node)?.cells.entries() ??
          []) {
          const term = appliedTerms.get(`${record.node} ${columns[i]}`);
          if (cell?.style !== 'solid' || term === undefined) continue;
          if (cell.text === '?') unknownCount++;
          else if (cell.text !== String(term))
            expect.fail(`${id}: ${record.node} has ${cell.text} at ${columns[i]}, not ${term}`);
          comparedCount++;
        }
      }
    }
    expect(comparedCount).toBeGreaterThan(100);
    expect(unknownCount / comparedCount).toBeLessThan(0.02);
  },
);
