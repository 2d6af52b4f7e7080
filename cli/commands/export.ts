/** `lab export <folder>`: writes a copy of the course for students, without solutions. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { studentFiles } from '../../grader/authoring/export.ts';
import { course } from '../../grader/lab/catalog.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { requireInstructorCopy } from '../workspace/root.ts';
import { findLab } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

const splitCommas = (list: string | undefined) => (list ?? '').split(',').filter(Boolean);

export const command = defineCommand({
  summary: 'write the course for students, without solutions or hidden parts',
  arguments: { folder: { type: 'required', help: 'a folder that does not exist yet' } },
  options: {
    labs: { type: 'text', value: 'labs', help: 'the labs to include (default: all)' },
    keepReference: {
      type: 'text',
      value: 'labs',
      help: 'include the solutions of these labs, for --with-reference',
    },
  },
  async run(ui, { folder, ...options }) {
    requireInstructorCopy('lab export');
    const target = resolve(folder);
    if (existsSync(target) && readdirSync(target).some((name) => name !== '.git')) {
      const what = `${JSON.stringify(folder)} is not empty`;
      throw new UsageError({ what, todo: 'give a new folder, or one with nothing but .git' });
    }
    const labs =
      options.labs === undefined ? course.map(({ slug }) => slug) : splitCommas(options.labs);
    const references = splitCommas(options.keepReference);
    const all = await Promise.all([...labs, ...references].map((slug) => findLab(slug).load()));
    for (const lab of all.slice(0, labs.length)) {
      const missing = (lab.uses ?? []).filter((slug) => !labs.includes(slug));
      if (missing.length === 0) continue;
      const what = `${lab.slug} is built on ${missing.join(', ')}, which is not among the labs`;
      throw new UsageError({ what, todo: `add it: --labs ${[...missing, ...labs].join(',')}` });
    }
    const files = studentFiles({ labs, references });
    for (const [name, contents] of files) {
      const path = join(target, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, contents, { flag: 'wx', mode: name.startsWith('bin/') ? 0o755 : 0o644 });
    }
    ui.out(
      `${labs.length} labs, ${files.size} files: ${displayPath(target)}`,
      `  then     cd ${displayPath(target)} && git init && npm ci && npx lab`,
    );
    const usedLabs = new Set(all.slice(0, labs.length).flatMap(({ uses = [] }) => uses));
    const withoutReference = [...usedLabs].filter((slug) => !references.includes(slug));
    if (withoutReference.length > 0)
      ui.out(
        `  note     labs that are built on ${withoutReference.join(', ')} need a student’s own;`,
        `           with --keep-reference ${withoutReference.join(',')}, ours can stand in`,
      );
    return 0;
  },
});
