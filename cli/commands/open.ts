/** `lab open [lab]`: serves the course as a page, which tests the student's work on each save. */
import type { Route } from '../../grader/app/routes.ts';
import { defineCommand } from '../command.ts';
import { SERVE_OPTIONS } from '../open/options.ts';
import { assignmentNamed, findLab } from '../workspace/select.ts';

export const command = defineCommand({
  summary: 'work in a browser: handouts, results on each save, hints',
  arguments: {
    lab: { type: 'optional', help: 'a lab or an assignment (default: the list of all)' },
  },
  options: SERVE_OPTIONS,
  async run(ui, { lab: name, ...options }) {
    const assignment = (await assignmentNamed(name))?.assignment;
    const route: Route =
      name === undefined
        ? { page: 'course' }
        : { page: 'lab', lab: findLab(assignment?.lab ?? name).slug, assignment: assignment?.name };
    const { serveApp } = await import('../open/serve.ts');
    return serveApp(ui, { route, ...options });
  },
});
