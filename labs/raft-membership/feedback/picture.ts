/** The logs of Raft, with the entries that hold a configuration marked, and the members that each server has. */
import type { Grid, GridCell, NodeId, StatePicture } from 'faultlab';
import { raftPicture } from '../../kit/raft-picture.ts';
import { formatConfiguration } from '../checks/configurations.ts';
import type { AppendEntriesArgs, RaftState } from '../contract.ts';

export function statePicture(): StatePicture {
  const logs = raftPicture();
  const configurations = new Map<NodeId, string>();
  /** By index and term. */
  const entries = new Map<string, string>();

  function mark(cell: GridCell | null, index: string | undefined): GridCell | null {
    const detail = cell && entries.get(`${index}/${cell.text}`);
    return cell && detail ? { ...cell, text: `${cell.text}C`, detail } : cell;
  }

  return {
    update(record) {
      const { node, details } = record;
      const { configuration } = (details.changes ?? {}) as Partial<RaftState>;
      if (node && configuration) configurations.set(node, formatConfiguration(configuration));
      if (details.kind === 'send' && details.wire?.method === 'appendEntries') {
        const { prevLogIndex, entries: sent } = details.wire.args as AppendEntriesArgs;
        for (const [i, entry] of sent.entries())
          if (entry.configuration)
            entries.set(
              `${prevLogIndex + 1 + i}/${entry.term}`,
              formatConfiguration(entry.configuration),
            );
      }
      return logs.update(record) || configuration !== undefined;
    },
    draw(): Grid {
      const grid = logs.draw();
      const rows = grid.rows.map(({ label, note, cells }) => ({
        label,
        note: `${note}, ${configurations.get(label)}`,
        cells: cells.map((cell, i) => mark(cell, grid.columns[i])),
      }));
      return { ...grid, rows, caption: `${grid.caption}; C: a configuration` };
    },
  };
}
