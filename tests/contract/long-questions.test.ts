import { expect, test } from 'vitest';
import { grade } from '../../grader/grading/grade.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { DEEP } from './options.ts';

test.each(['cloudflare-2025', 'facebook-2010'])(
  'the questions about the long runs of %s fit into the memory of a worker',
  DEEP,
  async (lab) => {
    const { explain } = await grade({ lab, submission: solutionFolder(lab), seeds: { count: 1 } });
    expect(explain?.problem).toBeUndefined();
    expect(explain?.questions.length).toBeGreaterThan(0);
  },
);
