/** `lab check-history FILE… --model M`: checks history files, whichever tool recorded them. */
import { defineCommand } from '../command.ts';
import { checkInWorker } from '../histories/check-in-worker.ts';
import { CHECK_HISTORY_OPTIONS } from '../histories/request.ts';
import { UsageError } from '../terminal/errors.ts';

/** With several files, the first of these codes that any file produced is the exit code. */
const EXIT_CODES_BY_PRIORITY = [1, 2, 3, 0];

/** The width of a verdict that is indented below its file name. */
const INDENTED_COLUMNS = 78;

export const command = defineCommand({
  summary: 'judge histories, wherever they were recorded',
  arguments: { files: { type: 'some', help: "JSON lines, or Jepsen's EDN, JSON or log" } },
  options: CHECK_HISTORY_OPTIONS,
  async run(ui, { files, ...options }) {
    const [file, ...others] = files;
    if (file !== undefined && others.length === 0) {
      const result = await checkInWorker(file, options);
      if ('problem' in result) throw new UsageError(result.problem);
      ui.out(...result.lines);
      return result.code;
    }
    const codes: number[] = [];
    for (const path of files) {
      const result = await checkInWorker(path, { ...options, width: INDENTED_COLUMNS });
      if ('problem' in result) ui.err(`lab: ${result.problem}`);
      else if (options.json) {
        const verdict = JSON.parse(result.lines.join('\n')) as object;
        ui.out(JSON.stringify({ file: path, ...verdict }));
      } else ui.out(`${path}:`, ...result.lines.map((line) => `  ${line}`.trimEnd()));
      codes.push('problem' in result ? 2 : result.code);
    }
    return EXIT_CODES_BY_PRIORITY.find((code) => codes.includes(code)) ?? 0;
  },
});
