/** `lab list`: shows the syllabus with your progress, and exports or imports that progress. */
import { defineCommand } from '../command.ts';
import { rejectConflictingFlags } from '../terminal/errors.ts';
import { formatCourse } from '../workspace/assignments.ts';
import { readProgress, warnOfLeftOutLab } from '../workspace/progress.ts';
import { exportProgress, importProgress } from '../workspace/progress-file.ts';
import { readState } from '../workspace/state.ts';
import { formatProgressMarkdown, formatSyllabus, syllabusRows } from '../workspace/syllabus.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show the syllabus or your assignments, with your progress',
  alias: 'progress',
  options: {
    all: { type: 'flag', help: 'show the labs, even if course.yml has assignments' },
    json: { type: 'flag', help: 'print it as JSON' },
    markdown: { type: 'flag', help: 'print your progress as a table to share' },
    export: { type: 'text', value: 'file', help: 'write your progress to a file' },
    import: { type: 'text', value: 'file', help: 'add progress from another machine' },
  },
  async run(ui, options) {
    rejectConflictingFlags(Object.keys(options).map((name) => `--${name}`));
    const root = findWorkspace();
    if (options.export !== undefined) return exportProgress(ui, root, options.export);
    if (options.import !== undefined) return importProgress(ui, root, options.import);
    const progress = await readProgress(root, warnOfLeftOutLab);
    if (options.markdown) ui.out(...formatProgressMarkdown(progress, readState(root)));
    else if (options.json) ui.out(JSON.stringify(syllabusRows(progress), null, 2));
    else if (progress.assignments.length > 0 && !options.all) ui.out(...formatCourse(progress, ui));
    else ui.out(...formatSyllabus(progress, ui));
    return 0;
  },
});
