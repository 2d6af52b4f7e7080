/** The form that every handout of the course has: steps, figures and an appendix. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { handoutProblemsOf } from '../../grader/authoring/handout-form.ts';
import { questionProblemsOf } from '../../grader/authoring/question-form.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated } from '../../grader/lab/lab.ts';
import { labFolder } from '../../grader/os/paths.ts';

/** In outages and in labs on servers or in TLA+, a part with more scenarios than this has steps. */
const SCENARIOS_WITHOUT_STEPS_MAX = 5;

describe.each(course)('$slug', async ({ slug, load }) => {
  const lab = await load();
  const read = (name: string) => readFileSync(join(labFolder(slug), name), 'utf8');
  const handout = read('README.md');
  const buildsProtocol = isSimulated(lab) && !('incident' in lab);
  const parts = lab.parts.filter(({ scenarios }) => scenarios.length > 0);

  test('has a section for each part and step, which says what turns green', () => {
    expect(handoutProblemsOf(lab, handout)).toEqual([]);
  });

  test('ends with a question, each of whose points leads to something that exists', () => {
    expect(questionProblemsOf(lab, read('question.md'), handout)).toEqual([]);
  });

  test('has steps in each part that needs them', () => {
    const partsWithoutSteps = parts.filter(
      ({ steps, scenarios }) =>
        steps === undefined && (buildsProtocol || scenarios.length > SCENARIOS_WITHOUT_STEPS_MAX),
    );
    expect(partsWithoutSteps.map(({ id }) => id)).toEqual([]);
  });

  test('has figures', () => {
    const sections = buildsProtocol
      ? handout.split(/^(?=## )/m).filter((text) => text.startsWith('## Part '))
      : [handout];
    const sectionsWithoutFigure = sections.filter((text) => !text.includes('](figures/'));
    expect(sectionsWithoutFigure.map((text) => text.split('\n')[0])).toEqual([]);
  });

  test('leaves the contract and the common mistakes to their own pages', () => {
    expect(handout).toContain('](CONTRACT.md');
    expect(handout).not.toMatch(/generated: (contract|mistakes|scenarios)/);
  });

  test('gives only commands that work without a checkout', () => {
    const pages = handout + read('CONTRACT.md');
    expect(pages.match(/\bnpx (?!lab\b)\S+|\bnpm (run|test)\b|[ `]solutions\//g)).toBeNull();
  });

  if (buildsProtocol || existsSync(join(labFolder(slug), 'debriefing.md')))
    test('has a debriefing, with sources', () => {
      expect(read('debriefing.md')).toContain('https://');
    });
});
