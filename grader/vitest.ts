/**
 * Presents a lab as vitest tests, one per scenario, for editors that run tests: `npx vitest run
 * labs/raft` grades `work/raft`. Scenarios run in the test's own process, so breakpoints in a
 * student's files work. Importing this module also adds the matchers for histories to `expect`.
 */

import { existsSync } from 'node:fs';
import inspector from 'node:inspector';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { asSimulated, type Lab, seedCounts } from './lab/lab.ts';
import { languageOf } from './lab/language.ts';
import { labIn } from './lab/language-offer.ts';
import { loadLab } from './lab/load.ts';
import { readText } from './os/files.ts';
import { solutionFolder } from './os/paths.ts';
import { findWorkspace, stateFile } from './os/workspace.ts';
import type { Finding } from './results/report.ts';
import { openBundle } from './runners/simulation/open.ts';
import { type HistoryMatchers, historyMatchers } from './store-testing/matchers.ts';
import { loadSubmission } from './submission/load.ts';

declare module 'vitest' {
  interface Matchers<R, T> extends HistoryMatchers {}
}

expect.extend(historyMatchers);

/** Defines the tests of a lab, or one skipped test with a hint if the lab has not been started. */
export async function labAsTests(
  slug: string,
  folder = join(findWorkspace(), 'work', slug),
): Promise<void> {
  const wholeLab = await loadLab(slug);
  const lab = asSimulated(labIn(languageOf(wholeLab, folder), wholeLab));
  if (!existsSync(folder)) {
    test.skip(`${slug} is not started: npx lab start ${slug}`, () => {});
    return;
  }
  const submission = await loadSubmission(lab, folder, { uses: readChosenReferences(lab) });
  if ('problems' in submission) {
    test(`${lab.entry} can be loaded`, () => expect(submission.problems).toEqual([]));
    return;
  }
  const isDebugging = inspector.url() !== undefined;
  const session = await openBundle(
    lab,
    submission.loaded,
    isDebugging ? { debugging: folder } : {},
  );
  afterAll(() => session.close());
  // Skip parts that have only questions, because Vitest fails an empty suite.
  for (const part of lab.parts.filter(({ scenarios }) => scenarios.length > 0)) {
    describe(`${part.id}  ${part.title}`, () => {
      for (const scenario of part.scenarios) {
        test(`${scenario.id}  ${scenario.title}`, { timeout: 0 }, async () => {
          for (let seed = 1; seed <= seedCounts(lab, scenario).test; seed++) {
            const { verdict, finding, undecided } = (await session.run(scenario, seed)).result;
            if (verdict === 'passed') continue;
            const replayCommand = `npx lab replay ${slug} ${scenario.id} --seed ${seed}`;
            throw new Error(finding ? formatFinding(finding, replayCommand) : undecided);
          }
        });
      }
    });
  }
}

/**
 * The reference solutions that the last `--with-reference` chose, by slug. `lab test` and
 * `lab replay` use them too, so all three run the same code.
 */
function readChosenReferences({ slug, uses = [] }: Lab): Record<string, string> {
  let chosenSlugs: string[];
  try {
    const { labs } = JSON.parse(readText(stateFile(findWorkspace())));
    chosenSlugs = labs[slug].reference.split(/\s*,\s*/);
  } catch {
    // Nothing was chosen, or the file is damaged, which the `lab` command reports.
    return {};
  }
  const references = uses.filter((usedSlug) => chosenSlugs.includes(usedSlug));
  return Object.fromEntries(references.map((usedSlug) => [usedSlug, solutionFolder(usedSlug)]));
}

function formatFinding(finding: Finding, replayCommand: string): string {
  return [
    finding.rule,
    `Evidence  ${finding.evidence}`,
    ...(finding.lookAt === undefined ? [] : [`Look at   ${finding.lookAt}`]),
    `Replay    ${replayCommand}`,
  ].join('\n');
}
