/** `lab list`: shows what you follow with your progress, and exports or imports that progress. */
import type { Progress } from '../../grader/progress/progress.ts';
import { plural } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { rejectConflictingFlags } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatCourse } from '../workspace/assignments.ts';
import { formatTrack } from '../workspace/format-tracks.ts';
import { readProgress, warnOfLeftOutLab } from '../workspace/progress.ts';
import { exportProgress, importProgress } from '../workspace/progress-file.ts';
import { readState } from '../workspace/state.ts';
import {
  formatProgressMarkdown,
  formatShortSyllabus,
  formatSyllabus,
  syllabusRows,
} from '../workspace/syllabus.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show your track, assignments or labs, with your progress',
  alias: 'progress',
  options: {
    all: { type: 'flag', help: 'show every lab, with what it is about' },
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
    else if (options.all) ui.out(...formatSyllabus(progress, ui));
    else ui.out(...formatOverview(progress, ui));
    return 0;
  },
});

function formatOverview(progress: Progress, ui: Ui): string[] {
  const { assignments, track, tracks, labs } = progress;
  if (assignments.length > 0) return formatCourse(progress, ui);
  const allLabs = `${ui.command} list --all`.padEnd(22);
  return [
    ...(track ? formatTrack(track, ui) : formatShortSyllabus(progress, ui)),
    '',
    `  ${allLabs}all ${plural(labs.length, 'lab')}, with what they are about`,
    ...(tracks.length > 0
      ? [
          `  ${`${ui.command} track`.padEnd(22)}${track ? 'other' : 'shorter'} paths through the course`,
        ]
      : []),
  ];
}
