/** Makes up the report of a test, for tests of what is done with reports. */
import { addQuestionPoints, buildPartResult, buildReport } from '../grading/assemble.ts';
import type { Lab, Part } from '../lab/lab.ts';
import type { PartOutline } from '../progress/outline.ts';
import type { Explanation, Report, ScenarioResult } from '../results/report.ts';

/** One question for each number, which is right at that try. 0 stands for no answer. */
export const explanationWith = (tries: readonly number[], part = 'E'): Explanation => ({
  runs: [{ scenario: 'R1', title: '', seed: 1, verdict: 'passed', part }],
  questions: tries.map((count, i) => ({
    id: `R1.${i}`,
    text: '',
    verdict: count === 0 ? 'open' : 'right',
    tries: count,
  })),
});

/** `passes` returns undefined for a scenario that is not run. */
export function reportWith(
  lab: { readonly slug: string; readonly parts: readonly PartOutline[] },
  passes: (scenario: string) => boolean | undefined,
  explanation?: Explanation,
): Report {
  const parts = lab.parts.flatMap((outline) => {
    const scenarios = outline.scenarios.flatMap(({ id, title, points }): ScenarioResult[] => {
      if (passes(id) === undefined) return [];
      const result = { id, title, points, seedsRun: 1, seedsPassed: 0, virtualMs: 0, events: 0 };
      if (passes(id)) return [{ ...result, verdict: 'passed', earned: points }];
      const firstBad = {
        seed: 1,
        verdict: 'failed',
        traceHash: '',
        virtualMs: 0,
        events: 0,
      } as const;
      return [{ ...result, verdict: 'failed', earned: 0, firstBad }];
    });
    const part = outline as unknown as Part;
    const result = buildPartResult(part, scenarios);
    if (part.explain && explanation) return addQuestionPoints(result, part, explanation);
    return scenarios.length > 0 ? result : [];
  });
  return buildReport(lab as unknown as Lab, '', [], parts, explanation);
}
