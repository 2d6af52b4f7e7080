/** `lab new <slug>`: creates a small working lab for its author to change. */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { scaffoldLab } from '../../grader/authoring/scaffold.ts';
import { course } from '../../grader/lab/catalog.ts';
import { makeFolders } from '../../grader/os/files.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { writeTsconfigs } from '../workspace/editor.ts';
import { ROOT, requireInstructorCopy } from '../workspace/root.ts';
import { displayPath, findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'make a new lab that works at once, for you to change',
  arguments: { slug: { type: 'required', help: 'its folder below labs/' } },
  async run(ui, { slug }) {
    requireInstructorCopy('lab new');
    const workspace = findWorkspace();
    if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(slug) || slug.length > 30) {
      const problem = `${JSON.stringify(slug)} cannot be the name of a lab`;
      throw new UsageError({
        problem,
        advice: 'give lower-case letters, digits and "-", such as two-phase',
      });
    }
    const existingFolder = ['labs', 'solutions']
      .map((name) => join(workspace, name, slug))
      .find((folder) => existsSync(folder));
    if (existingFolder || course.some((entry) => entry.slug === slug)) {
      const problem = `there is already a lab ${JSON.stringify(slug)}${existingFolder ? ` (${displayPath(existingFolder)})` : ''}`;
      throw new UsageError({ problem, advice: 'choose another name' });
    }
    const isInCourse = workspace === ROOT;
    for (const [name, text] of scaffoldLab(slug, { isInCourse })) {
      const file = join(workspace, name);
      makeFolders(dirname(file));
      writeFileSync(file, text, { flag: 'wx' });
      ui.out(`  new      ${displayPath(file)}`);
    }
    if (!isInCourse) writeTsconfigs(workspace, ['labs', 'solutions']);
    ui.out(
      `  then     ${ui.command} check ${slug}`,
      `  read     ${displayPath(join(ROOT, 'docs', 'authors', 'first-lab.md'))}`,
    );
    return 0;
  },
});
