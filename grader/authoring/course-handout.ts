/** Rewrites the pages of a lab for a course: its deadlines, points and paragraphs. */
import type { CourseFile } from '../lab/course-schema.ts';
import { describeOwnPolicy, formatDue, pointsOfAssignment } from '../lab/course-text.ts';
import { allPartsOf, scenariosOf } from '../lab/lab.ts';
import type { LoadedAssignment } from '../lab/load.ts';
import { headingOf, stepsOf } from '../results/steps.ts';

const PARTS_BLOCK = /<!-- generated: parts -->[\s\S]*?<!-- end -->/;
const SCENARIOS_BLOCK = /<!-- generated: scenarios.*? -->[\s\S]*?<!-- end -->/g;
/** Fenced code is matched too, so that a comment in it does not count as a heading. */
const HEADING = /^(```+|~~~+)[\s\S]*?^\1|^#+ +(.+)$/gm;
const NOT_COUNTED = '**This is not part of your course, and earns no points.**';

const countedScenarios = (assignments: readonly LoadedAssignment[]) =>
  assignments.flatMap(({ lab }) => scenariosOf(lab));

/** Corrects the last column of the tables of scenarios. */
export function withCoursePoints(page: string, assignments: readonly LoadedAssignment[]): string {
  const counted = countedScenarios(assignments);
  return page.replaceAll(SCENARIOS_BLOCK, (block) =>
    block.replaceAll(/^(\| ([A-Z]\d+) \|.*\| )[\d.]+ \|$/gm, (_, cells: string, id: string) => {
      return `${cells}${counted.find((scenario) => scenario.id === id)?.points ?? 'none'} |`;
    }),
  );
}

/** `assignments` are those of one lab. @throws {LabLoadError} for a paragraph without its heading */
export function courseHandout(
  handout: string,
  course: CourseFile,
  assignments: readonly LoadedAssignment[],
): string {
  const [{ lab }] = assignments as [LoadedAssignment];
  const schedule = scheduleOf(course, assignments);
  const hasTable = PARTS_BLOCK.test(handout);
  const headings = [...handout.matchAll(HEADING)].flatMap(([, , heading]) => heading ?? []);
  const findHeading = (name: string) =>
    name.toLowerCase() === 'top'
      ? headings[0]
      : headings.find((heading) =>
          [heading, heading.replace(/:.*| \(hardening\)$/, '')].some(
            (text) => text.toLowerCase() === name.replace(/^#+ */, '').toLowerCase(),
          ),
        );
  const paragraphs = Object.entries(course.labs[lab.slug]?.paragraphs ?? {});
  course.refuse(
    paragraphs
      .filter(([name]) => findHeading(name) === undefined)
      .map(([name]) => ({
        path: ['labs', lab.slug, 'paragraphs', name],
        text: `the handout of ${lab.slug} has no heading "${name}"; give top, or one such as "${headings[1] ?? headings[0]}"`,
      })),
  );
  const countedIds = new Set(countedScenarios(assignments).map(({ id }) => id));
  const leftOut = allPartsOf(lab).flatMap((part) =>
    part.scenarios.some(({ id }) => countedIds.has(id))
      ? stepsOf(part)
          .filter(({ scenarios }) => !scenarios.some((id) => countedIds.has(id)))
          .map(headingOf)
      : `Part ${part.id}`,
  );
  const additions = [
    ...leftOut.map((name) => [name, NOT_COUNTED] as const),
    ...paragraphs,
    ...(hasTable ? [] : [['top', schedule] as const]),
  ];
  const texts = Map.groupBy(additions, ([name]) => findHeading(name));
  return (handout + furtherScenariosOf(assignments))
    .replaceAll(HEADING, (line, _, heading?: string) => {
      const added = heading === undefined ? [] : (texts.get(heading) ?? []);
      texts.delete(heading);
      return [line, ...added.map(([, text]) => text)].join('\n\n');
    })
    .replace(PARTS_BLOCK, () => schedule);
}

function scheduleOf(course: CourseFile, assignments: readonly LoadedAssignment[]): string {
  const rows = assignments.map(({ assignment, lab }) => {
    const { total, hidden } = pointsOfAssignment(assignment, lab);
    const parts = lab.parts
      .filter(({ scenarios }) => scenarios.some((scenario) => !scenario.hidden))
      .map((part) => {
        const steps = assignment.steps ? stepsOf(part) : [];
        const isCore = assignment.steps?.join().toLowerCase() === 'core';
        const names = isCore ? ['without hardening'] : steps.map(({ title }) => title);
        return `${part.id}: ${part.title}${names.length > 0 ? ` (${names.join('; ')})` : ''}`;
      });
    const points = [
      hidden > 0 ? `${total}, of which ${hidden} are hidden` : total,
      ...(assignment.questions ? [`and ${assignment.questions} for questions on your runs`] : []),
    ].join(', ');
    const due = formatDue(assignment, course.timezone);
    return `| \`${assignment.name}\` | ${parts.join(', ')} | ${points} | ${due} |`;
  });
  const [{ lab }] = assignments as [LoadedAssignment];
  const open = scenariosOf({ parts: allPartsOf(lab) }).filter(({ hidden }) => !hidden);
  const waived = open.filter(({ id }) => course.labs[lab.slug]?.waive.includes(id));
  return [
    ['| Assignment | Parts | Points | Due |', '| --- | --- | --- | --- |', ...rows].join('\n'),
    ...assignments.map(({ assignment }) => describeOwnPolicy(course, assignment)),
    'Where this page names other points, this table holds.',
    waived.length > 0 && `Your course waives ${waived.map(({ id }) => id).join(', ')}.`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** The section of the step that the course's own scenarios are in. */
function furtherScenariosOf(assignments: readonly LoadedAssignment[]): string {
  const items = countedScenarios(assignments)
    .filter(({ id, hidden }) => !hidden && assignments[0]?.lab.addedIds?.includes(id))
    .map(({ id, title }) => `- **${id}** ${title}\n`);
  if (items.length === 0) return '';
  return `\n## Further scenarios\n\nYour course adds these to the lab:\n\n${[...new Set(items)].join('')}`;
}
