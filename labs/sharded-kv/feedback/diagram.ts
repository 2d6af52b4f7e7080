/** Shards and their groups, for the page of a run. */
import type { GridRow, StateDiagram, TraceRecord } from 'faultlab';
import type { AppliedOutput } from '../checks/observed-state.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { SHARDS, type ShardOutputs } from '../contract.ts';

const colourOf = (group: string) => group.charCodeAt(0);

export function stateDiagram(): StateDiagram {
  let config: ShardOutputs['configured'] | undefined;
  /** The state of each group, by the replica that has applied the most. */
  const groups = new Map<string, AppliedOutput>();
  const summary = () =>
    JSON.stringify([config?.num, [...groups.values()].map(({ num, serving }) => [num, serving])]);

  return {
    update({ node = '', details: { emitted } }: TraceRecord<ShardedKvContract>) {
      if (emitted === undefined) return false;
      const previousSummary = summary();
      if (emitted.name === 'configured') {
        const output = emitted.value;
        if (output.num >= (config?.num ?? 0)) config = output;
      } else {
        const [group, output] = [node.charAt(0), emitted.value];
        if (output.index >= (groups.get(group)?.index ?? 0)) groups.set(group, output);
      }
      return summary() !== previousSummary;
    },
    draw() {
      const owners = [...(config?.owners ?? '')];
      const shards = Array.from({ length: Math.max(SHARDS, owners.length) }, (_, shard) => shard);
      const controller: GridRow = {
        label: 'controller',
        note: `config ${config?.num ?? 0}`,
        cells: owners.map((text) =>
          /\w/.test(text) ? { text, colour: colourOf(text), style: 'outline' } : null,
        ),
      };
      const rows = [...groups]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([group, { num, serving }]): GridRow => {
          const cell = { text: group, colour: colourOf(group), style: 'solid' } as const;
          const cells = shards.map((shard) => (serving.includes(shard) ? cell : null));
          return { label: `group ${group}`, note: `config ${num}`, cells };
        });
      return {
        title: 'Shards',
        caption: 'outlined: the owner in the newest configuration; filled: who serves the shard',
        columns: shards.map(String),
        rows: [controller, ...rows],
      };
    },
  };
}
