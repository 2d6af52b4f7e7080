/**
 * Walks the road of each lab that has a solution for each step. A step with code must fail before
 * its patch, and every step so far must pass after it. A step without code must be listed here.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { typeErrors } from '../../cli/grading/typecheck.ts';
import { copySkeleton, listFiles } from '../../cli/workspace/workspace.ts';
import { runUntilFailure } from '../../grader/authoring/first-failure.ts';
import { course } from '../../grader/lab/catalog.ts';
import { asSimulated, type SimulatedLab, seedCounts } from '../../grader/lab/lab.ts';
import { loadDefinition } from '../../grader/lab/load.ts';
import { patchFolder, roadOf, type Sources, type Stage } from '../../grader/lab/road.ts';
import type { PartStep } from '../../grader/results/report.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { DEEP, LONG, temporaryFolder } from '../e2e/shell.ts';

/** The labs that have a road, each with the steps whose handout says that nothing is to be built. */
const STEPS_WITHOUT_CODE: Record<string, readonly string[]> = {
  payments: [],
  'kv-server': [
    'Claim no lease on a maybe',
    'Wait politely, and get your turn',
    'Wait for a lease without flooding',
  ],
  mapreduce: [
    'Keep every worker busy',
    'Crash at every point',
    'Expect a message to arrive late',
    'Stay exact under random faults',
    'Restart under random faults',
    'Stay quiet when idle',
    'Return to normal after an outage',
    'Return to normal after pauses',
    'Return to normal after anything',
  ],
  raft: [
    'Elect under random faults',
    'Replicate under random faults',
    'Crash at random',
    'Take snapshots under random faults',
    'Read under random faults',
    'Stay quiet when idle',
    'Lose power alone',
    'Stop when a snapshot cannot be saved',
  ],
  'kv-raft': [
    'Outlive a change of leader',
    'Take snapshots under random faults',
    'Confirm each read anew',
    'Keep the disk small',
    'Answer a get without delay',
  ],
};

const scratch = temporaryFolder();
let folderCount = 0;

test('each lab with patches is walked', () => {
  const slugs = course.map(({ slug }) => slug).filter((slug) => existsSync(patchFolder(slug)));
  expect(slugs.toSorted()).toEqual(Object.keys(STEPS_WITHOUT_CODE).toSorted());
});

describe.each(Object.entries(STEPS_WITHOUT_CODE))('%s', async (slug, titlesWithoutCode) => {
  const lab = asSimulated(await loadDefinition(slug));
  const road = roadOf(lab);

  test('each step that has code has a patch', () => {
    const titles = road.filter(({ hasCode }) => !hasCode).map(({ step }) => step.title);
    expect(titles).toEqual(titlesWithoutCode);
  });

  test('each solution has the right types, and the last has no TODO', LONG, async () => {
    for (const { step, after } of road.filter(({ hasCode }) => hasCode))
      await writeWork(lab, step, after, join(scratch(), slug, step.title.replaceAll(/\W+/g, '-')));
    const folder = join(scratch(), slug);
    const files = listFiles(folder).filter((name) => name.endsWith('.ts'));
    expect(await typeErrors(folder, files)).toEqual([]);
    expect([...(road.at(-1)?.after.values() ?? [])].join()).not.toContain('TODO');
  });

  describe.each(road.map((stage, i) => ({ ...stage, i })))('$step.title', (stage) => {
    const { step, hasCode, before, after, i } = stage;
    const scenariosSoFar = road.slice(0, i + 1).flatMap((earlier) => earlier.step.scenarios);

    if (hasCode)
      test('fails before its patch', LONG, async () => {
        const failure = await firstFailure(lab, step, before, step.scenarios);
        expect(failure ?? 'it passes already').toMatch(/ failed: /);
      });

    // More seeds, or the earlier steps, at every stage would take the gate too long.
    test('passes with seed 1', LONG, async () => {
      expect(await firstFailure(lab, step, after, step.scenarios, 1)).toBeUndefined();
    });

    if (road[i + 1]?.hasCode !== false)
      test('passes lab test, as do the steps before it', { ...DEEP, timeout: 0 }, async () => {
        expect(await firstFailure(lab, step, after, scenariosSoFar)).toBeUndefined();
      });
  });
});

/** Describes the first run that does not pass, with the seeds of `lab test` unless they are given. */
async function firstFailure(
  lab: SimulatedLab,
  step: PartStep,
  sources: Sources,
  ids: readonly string[],
  seedCount?: number,
): Promise<string | undefined> {
  const work = join(scratch(), String(folderCount++));
  await writeWork(lab, step, sources, work);
  const session = await openSession(lab, join(work, lab.slug));
  const scenarios = lab.parts.flatMap((part) => part.scenarios);
  try {
    for (const scenario of ids.flatMap((id) => scenarios.filter((other) => other.id === id))) {
      const seeds = seedCount ?? seedCounts(lab, scenario).test;
      const { seed, verdict, finding, undecided } = await runUntilFailure(session, scenario, seeds);
      if (verdict !== 'passed')
        return `${scenario.id} with seed ${seed} ${verdict}: ${finding?.evidence ?? undecided}`;
    }
    return undefined;
  } finally {
    session.close();
  }
}

/** Writes a student's `work/` at a step: these sources, and the labs underneath as far as needed. */
async function writeWork(lab: SimulatedLab, step: PartStep, sources: Sources, work: string) {
  const folder = join(work, lab.slug);
  copySkeleton(work, lab, {}, folder);
  for (const [name, text] of sources) writeFileSync(join(folder, name), text);
  for (const slug of lab.uses ?? []) {
    const usedLab = asSimulated(await loadDefinition(slug));
    const stage = stageUnder(lab, step, usedLab);
    await writeWork(usedLab, stage.step, stage.after, work);
  }
}

/** A core step gets only the core steps of the parts that it uses, and hardening gets everything. */
function stageUnder(lab: SimulatedLab, step: PartStep, usedLab: SimulatedLab): Stage {
  const position = lab.parts.findIndex(({ steps }) => steps?.includes(step));
  const ids = lab.parts.slice(0, position + 1).flatMap((p) => p.usesParts?.[usedLab.slug] ?? []);
  const usedSteps = usedLab.parts.filter(({ id }) => ids.includes(id)).flatMap((p) => p.steps);
  const isNeeded = (stage: Stage) =>
    step.kind === 'hardening' ||
    (stage.step.kind !== 'hardening' && usedSteps.includes(stage.step));
  return roadOf(usedLab).findLast(isNeeded) as Stage;
}
