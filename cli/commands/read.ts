/** `lab read [lab] [page]`: prints a whole page of a lab or of the manual. */

import { course } from '../../grader/lab/catalog.ts';
import { readText } from '../../grader/os/files.ts';
import { defineCommand } from '../command.ts';
import { closestMatches, UsageError } from '../terminal/errors.ts';
import { formatPage, labPages, manualPages } from '../workspace/pages.ts';
import { isLabOrAssignment, resolveLab, startedLabs } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'print a whole handout, or a page of the manual',
  arguments: {
    lab: { type: 'optional', help: 'default: the one that you worked on last' },
    page: {
      type: 'optional',
      help: 'handout (default), contract, api, debriefing, or a page of the manual, such as debugging',
    },
  },
  async run(ui, { lab: first, page: second }) {
    const isLabNamed = second !== undefined || (await isLabOrAssignment(first));
    const [name, page = 'handout'] = isLabNamed ? [first, second] : [undefined, first];
    const root = findWorkspace();
    const manual = manualPages();
    const needsLab = isLabNamed || first === undefined || startedLabs(root).length > 0;
    const lab = needsLab && !manual.has(page) ? await resolveLab(root, name) : undefined;
    const pages = new Map([...(lab ? labPages(lab) : []), ...manual]);
    const file = pages.get(page);
    if (file === undefined) {
      const names = [...pages.keys(), ...(isLabNamed ? [] : course.map(({ slug }) => slug))];
      throw new UsageError({
        problem: `there is no ${isLabNamed ? '' : 'lab or '}page ${JSON.stringify(page)}`,
        value: page,
        allowed:
          closestMatches(page, names).length > 0 ? closestMatches(page, names) : [...pages.keys()],
        advice: isLabNamed ? 'give one of these' : 'give one of these, or a lab of lab list',
      });
    }
    const text = readText(file);
    ui.out(...(file.endsWith('.md') ? formatPage(ui, text, file, lab) : [text.trimEnd()]));
    return 0;
  },
});
