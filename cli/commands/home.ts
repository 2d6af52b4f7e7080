/** `lab` without arguments: where you are, what comes next, and the tracks. */

import { formatScore } from '../../grader/progress/text.ts';
import { wrap } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { formatTrackOverview } from '../workspace/format-tracks.ts';
import { describeHabit, readOutcomes } from '../workspace/incidents.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { readProgress } from '../workspace/progress.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  async run(ui) {
    const root = findWorkspace();
    const progress = await readProgress(root);
    const { current, track } = progress;
    const progressLine = current
      ? `You are at ${current.name}, with ${formatScore(current, ' points')}: ${current.lab.title}`
      : 'You have not started a lab yet.';
    const hasAssignments = progress.assignments.length > 0;
    const trackLines = hasAssignments ? [] : formatTrackOverview(progress, ui);
    const formatCommand = (args: string, description: string) =>
      `  ${`${ui.command} ${args}`.padEnd(24)}${description}`;
    const habit = describeHabit(readOutcomes(root));
    ui.out(
      ui.style.colours.bold(
        progress.name ?? 'Faultlab: build distributed systems, and watch them break',
      ),
      '',
      ...wrap(progressLine, 80),
      ...formatNextSteps(suggestNextSteps(progress, current?.name), ui),
      '',
      ...(trackLines.length > 0
        ? ['Tracks', ...trackLines, '', formatCommand('track <name>', 'follow a track')]
        : []),
      ...(habit ? [formatCommand('incident', habit)] : []),
      formatCommand(
        'list',
        `${hasAssignments ? 'all assignments' : track ? 'your track' : 'the labs'}, with your progress`,
      ),
      formatCommand('--help', 'the commands'),
    );
    return 0;
  },
});
