/** `lab` without arguments: where you are, what comes next, and the tracks. */

import { course } from '../../grader/lab/catalog.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { wrap } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { formatTrackOverview } from '../workspace/format-tracks.ts';
import { describeHabit, readOutcomes } from '../workspace/incidents.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { startedLabs } from '../workspace/select.ts';
import { formatScore, standingOf } from '../workspace/standing.ts';
import { readState } from '../workspace/state.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  async run(ui) {
    const root = findWorkspace();
    const state = readState(root);
    const startedEntries = startedLabs(root);
    const lab = await (
      startedEntries.find(({ slug }) => slug === state.last) ?? startedEntries.at(-1)
    )?.load();
    const progressLine =
      lab === undefined
        ? 'You have not started a lab yet.'
        : `You are at ${lab.slug}, with ${formatScore(standingOf(root, lab, state), ' points')}: ${lab.title}`;
    const ownCourse = await loadCourse();
    const trackLines = ownCourse ? [] : await formatTrackOverview(state, ui);
    const formatCommand = (args: string, description: string) =>
      `  ${`${ui.command} ${args}`.padEnd(24)}${description}`;
    const habit = describeHabit(readOutcomes(root));
    ui.out(
      ui.style.colours.bold(
        ownCourse?.name ?? 'Faultlab: build distributed systems, and watch them break',
      ),
      '',
      ...wrap(progressLine, 80),
      ...formatNextSteps(await suggestNextSteps(root, lab), ui),
      '',
      ...(trackLines.length > 0
        ? ['Tracks', ...trackLines, '', formatCommand('track <name>', 'follow a track')]
        : []),
      ...(habit ? [formatCommand('incident', habit)] : []),
      formatCommand(
        'list',
        `all ${ownCourse ? 'assignments' : `${course.length} labs`}, with your progress`,
      ),
      formatCommand('--help', 'all commands'),
    );
    return 0;
  },
});
