/** `lab track [name]`: shows the tracks, or follows one, so that `lab` suggests its labs. */
import { tracks } from '../../grader/lab/tracks.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { followedTrack, nextStepAfter, nextStepLines } from '../workspace/next-step.ts';
import { changeState, readState } from '../workspace/state.ts';
import { trackLines, trackOverviewLines } from '../workspace/track-lines.ts';
import { findWorkspace } from '../workspace/workspace.ts';

const NONE = 'none';

export const command = defineCommand({
  summary: 'follow a named path through the course',
  arguments: { name: { type: 'optional', help: `a track, or ${NONE} for the whole syllabus` } },
  async run(ui, { name }) {
    if (tracks.length === 0)
      throw new UsageError({ what: 'this copy of the course has no tracks', todo: 'lab list' });
    const allowed = [...tracks.map((track) => track.name), NONE];
    if (name !== undefined && !allowed.includes(name)) {
      const what = `there is no track ${JSON.stringify(name)}`;
      throw new UsageError({ what, value: name, allowed, todo: 'lab track' });
    }
    const root = findWorkspace();
    if (name === undefined) {
      ui.out(...(await trackOverviewLines(readState(root), ui)));
      ui.out('', `To see one and follow it: ${ui.command} track <name>`);
      return 0;
    }
    const state = changeState(root, (state) => {
      state.track = name === NONE ? undefined : name;
    });
    const track = followedTrack(state);
    ui.out(...(track ? await trackLines(track, state, ui) : ['You follow the whole syllabus.']));
    ui.out('', ...nextStepLines(await nextStepAfter(root), ui));
    return 0;
  },
});
