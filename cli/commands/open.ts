/** `lab open [lab]`: serves the course as a page, which tests the student's work on each save. */
import type { Route } from '../../grader/app/routes.ts';
import { defineCommand } from '../command.ts';
import { SERVE_OPTIONS } from '../open/options.ts';
import { findLab } from '../workspace/select.ts';

export const command = defineCommand({
  summary: 'work in a browser: handouts, results on each save, hints',
  arguments: { lab: { type: 'optional', help: 'default: the list of all labs' } },
  options: SERVE_OPTIONS,
  async run(ui, { lab, ...options }) {
    const route: Route =
      lab === undefined ? { page: 'course' } : { page: 'lab', lab: findLab(lab).slug };
    const { serveApp } = await import('../open/serve.ts');
    return serveApp(ui, { route, ...options });
  },
});
