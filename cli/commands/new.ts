/** `lab new <slug>`: creates a small working lab for its author to change. */
import { join } from 'node:path';
import { listFiles, readSource } from '../../grader/authoring/export-sources.ts';
import { scaffoldLab } from '../../grader/authoring/scaffold.ts';
import { course } from '../../grader/lab/catalog.ts';
import { replaceFiles } from '../../grader/os/replace-files.ts';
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
    const isInCourse = workspace === ROOT;
    const files = scaffoldLab(slug, { isInCourse });
    const definition = `labs/${slug}/lab.ts`;
    // What an attempt that was killed has left is no obstacle.
    const foreignFile = [`labs/${slug}`, `solutions/${slug}`, ...files.keys()]
      .flatMap((name) => listFiles(name, workspace))
      .find(
        (name) => name === definition || String(readSource(name, workspace)) !== files.get(name),
      );
    if (foreignFile || slug === 'kit' || course.some((entry) => entry.slug === slug)) {
      const problem = `there is already a lab ${JSON.stringify(slug)}${foreignFile ? ` (${displayPath(join(workspace, foreignFile))})` : ''}`;
      throw new UsageError({ problem, advice: 'choose another name' });
    }
    // The definition comes last, because it makes the folder a lab.
    const names = [...[...files.keys()].filter((name) => name !== definition), definition];
    await replaceFiles(
      workspace,
      names.map((name) => ({ name, contents: files.get(name) })),
    );
    for (const name of files.keys()) ui.out(`  new      ${displayPath(join(workspace, name))}`);
    if (!isInCourse) writeTsconfigs(workspace, ['labs', 'solutions']);
    ui.out(`  then     ${ui.command} check ${slug}`, `  read     ${ui.command} read first-lab`);
    return 0;
  },
});
