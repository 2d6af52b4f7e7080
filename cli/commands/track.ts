/** `lab track [name]`: shows the tracks, or follows one, so that `lab` suggests its labs. */
import { tracks } from '../../grader/lab/tracks.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { formatTrack, formatTrackOverview } from '../workspace/format-tracks.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { readProgress } from '../workspace/progress.ts';
import { updateState } from '../workspace/state.ts';
import { findWorkspace } from '../workspace/workspace.ts';

const NO_TRACK = 'none';

export const command = defineCommand({
  summary: 'follow a named path through the course',
  arguments: { name: { type: 'optional', help: `a track, or ${NO_TRACK} for the whole syllabus` } },
  async run(ui, { name }) {
    if (tracks.length === 0)
      throw new UsageError({
        problem: 'this copy of the course has no tracks',
        advice: 'lab list',
      });
    const allowed = [...tracks.map((track) => track.name), NO_TRACK];
    if (name !== undefined && !allowed.includes(name)) {
      const problem = `there is no track ${JSON.stringify(name)}`;
      throw new UsageError({ problem, value: name, allowed, advice: 'lab track' });
    }
    const root = findWorkspace();
    if (name === undefined) {
      ui.out(...formatTrackOverview(await readProgress(root), ui));
      ui.out('', `To see one and follow it: ${ui.command} track <name>`);
      return 0;
    }
    updateState(root, (state) => {
      state.track = name === NO_TRACK ? undefined : name;
    });
    const progress = await readProgress(root);
    const { track } = progress;
    ui.out(...(track ? formatTrack(track, ui) : ['You follow the whole syllabus.']));
    ui.out('', ...formatNextSteps(suggestNextSteps(progress), ui));
    return 0;
  },
});
