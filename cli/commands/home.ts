/** `lab` without arguments: shows the syllabus, and lets the user start a lab or see its status. */
import { defineCommand } from '../command.ts';
import {
  formatProgress,
  SLUG_COLUMNS,
  syllabusLines,
  syllabusRows,
} from '../workspace/syllabus.ts';
import { findWorkspace } from '../workspace/workspace.ts';
import { command as start } from './start.ts';
import { command as status } from './status.ts';

export const command = defineCommand({
  async run(ui) {
    const rows = await syllabusRows(findWorkspace());
    if (!ui.interactive) {
      ui.out(...syllabusLines(rows, ui), '', `${ui.command} start <lab>   ${ui.command} --help`);
      return 0;
    }
    const { default: enquirer } = await import('enquirer');
    const choices = rows.map((row) => ({
      name: row.slug,
      message: `${row.slug.padEnd(SLUG_COLUMNS)}${row.title}  (${formatProgress(row)})`,
    }));
    const question = { type: 'select', name: 'lab', message: 'Which lab?', choices };
    const answer = await enquirer.prompt<{ lab: string }>(question).catch(() => undefined);
    const row = rows.find((r) => r.slug === answer?.lab);
    if (row === undefined) return 0;
    return row.started ? status.run(ui, { lab: row.slug }) : start.run(ui, { lab: row.slug });
  },
});
