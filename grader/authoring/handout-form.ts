/** Checks that a handout has a section for each part and each step, and says what turns green. */
import type { Lab, Part } from '../lab/lab.ts';
import { headingOf } from '../results/steps.ts';

/** A longer title does not fit its line of `lab test`. */
const TITLE_LENGTH_MAX = 44;

/** Returns a line for each thing that is wrong. */
export function handoutProblemsOf(lab: Lab, handout: string): string[] {
  const sections = handout.replaceAll('\r\n', '\n').split(/^(?=##+ )/m);
  return lab.parts.flatMap((part) => [
    ...(sections.some((text) => new RegExp(`^## Part ${part.id}\\b`).test(text))
      ? []
      : [`it has no section "## Part ${part.id}: …"`]),
    ...stepProblemsOf(part),
    ...(part.steps ?? []).flatMap((step) => {
      const heading = `### ${headingOf(step)}`;
      const section = sections.find((text) => text.startsWith(`${heading}\n`));
      if (section === undefined) return `it has no section "${heading}"`;
      const time = step.minutes ? ` · **Takes** ${step.minutes.join('–')} minutes` : '';
      const line = `**Turns green:** ${step.scenarios.join(', ')}${time}`;
      return section.split('\n').includes(line) ? [] : `"${heading}" lacks the line "${line}"`;
    }),
  ]);
}

function stepProblemsOf({ id: partId, steps, scenarios }: Part): string[] {
  if (steps === undefined) return [];
  const named = steps.flatMap((step) => step.scenarios);
  const ids = scenarios.filter(({ hidden }) => !hidden).map(({ id }) => id);
  return [
    ...ids.filter((id) => !named.includes(id)).map((id) => `${id} is in no step`),
    ...named.flatMap((id, i) => {
      if (!ids.includes(id)) return `a step names ${id}, which is hidden or not in part ${partId}`;
      return named.indexOf(id) < i ? `${id} is in two steps` : [];
    }),
    ...steps.flatMap(({ title, kind }, i) => [
      ...(title.length > TITLE_LENGTH_MAX
        ? [`the title "${title}" has more than ${TITLE_LENGTH_MAX} characters`]
        : []),
      ...(kind !== 'hardening' && steps[i - 1]?.kind === 'hardening'
        ? [`the core step "${title}" comes after a hardening step`]
        : []),
    ]),
  ];
}
