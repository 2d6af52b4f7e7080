/** Shards and the replicas that serve them, for the page of a run. */
import {
  type GridCell,
  type GridRow,
  type StateDiagram,
  type Subject,
  sortNodes,
  type TraceRecord,
} from 'faultlab';
import type { AppliedOutput } from '../checks/observed-state.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { NO_CONFIG, SHARDS, type ShardOutputs, shardIn } from '../contract.ts';

const colourOf = (group: string) => group.charCodeAt(0);

/** A replica's last report, or why there is none. */
type Status = AppliedOutput | 'down' | 'restarted';

const storedCellOf = (keys: readonly string[] | undefined): GridCell | null =>
  keys
    ? {
        text: keys.length === 1 ? '1 key' : `${keys.length} keys`,
        detail: keys.join(', '),
        style: 'faint',
      }
    : null;

const configRowOf = (label: string, config: ShardOutputs['configured'] | undefined): GridRow => ({
  label,
  note: `config ${config?.num ?? 0}`,
  cells: [...(config?.owners ?? '')].map((text) =>
    /\w/.test(text) ? { text, colour: colourOf(text), style: 'outline' } : null,
  ),
});

export function stateDiagram(): StateDiagram {
  let config: ShardOutputs['configured'] | undefined;
  let previousConfig: typeof config;
  /** The keys of each replica's last `dump`. They count as long as its digest stays the same. */
  const dumps = new Map<string, { readonly digest: number; readonly keys: readonly string[] }>();
  const replicas = new Map<string, Status>();
  let about: Pick<Subject, 'nodes' | 'keys' | 'values' | 'shards'> = {
    nodes: [],
    keys: [],
    values: [],
    shards: [],
  };

  /** Replicas of one group with the same text share a row, unless the finding is about one. */
  function describe(node: string, status: Status): string {
    if (typeof status === 'string') return status;
    const { num, index, digest } = status;
    if (!about.nodes.includes(node)) return `config ${num}`;
    return `config ${num}, index ${index}, data #${(digest >>> 0).toString(16).slice(-4)}`;
  }

  const shardOf = (key: string) => shardIn({ ...NO_CONFIG, splits: config?.splits ?? [] }, key);

  /** The keys that a replica is known to store for shards that it does not serve. */
  function unservedKeysOf(node: string): readonly string[] {
    const [status, dump] = [replicas.get(node), dumps.get(node)];
    if (typeof status !== 'object' || dump?.digest !== status.digest) return [];
    return dump.keys.filter((key) => !status.serving.includes(shardOf(key)));
  }

  function rowKeyOf(node: string): string {
    const status = replicas.get(node) ?? 'down';
    const owner = about.nodes.includes(node) ? node : node.charAt(0);
    const serving = typeof status === 'string' ? '' : status.serving;
    return `${owner} ${describe(node, status)} ${serving} ${unservedKeysOf(node)}`;
  }

  function rowOf(nodes: readonly string[], shards: readonly number[]): GridRow {
    const [node = ''] = nodes;
    const [group, status] = [node.charAt(0), replicas.get(node) ?? 'down'];
    const serving = typeof status === 'string' ? [] : status.serving;
    const cell = { text: group, colour: colourOf(group), style: 'solid' } as const;
    const unserved = Map.groupBy(unservedKeysOf(node), shardOf);
    const cells = shards.map((shard) =>
      serving.includes(shard) ? cell : storedCellOf(unserved.get(shard)),
    );
    return { label: nodes.join(' '), note: describe(node, status), cells };
  }

  return {
    focusOn(_finding, subject) {
      about = subject;
    },
    update({ node = '', details: { kind, emitted } }: TraceRecord<ShardedKvContract>) {
      if (emitted?.name === 'configured') {
        if (emitted.value.num <= (config?.num ?? -1)) return false;
        [previousConfig, config] = [config, emitted.value];
        return true;
      }
      const previousKey = rowKeyOf(node);
      if (emitted !== undefined) replicas.set(node, emitted.value);
      else if (replicas.has(node) && (kind === 'crash' || kind === 'restart'))
        replicas.set(node, kind === 'crash' ? 'down' : 'restarted');
      return rowKeyOf(node) !== previousKey;
    },
    onPoll(node, method, result) {
      const status = replicas.get(node);
      if (method !== 'dump' || typeof status !== 'object') return false;
      const previousKey = rowKeyOf(node);
      dumps.set(node, { digest: status.digest, keys: Object.keys(result ?? {}) });
      return rowKeyOf(node) !== previousKey;
    },
    draw() {
      const owners = config?.owners ?? '';
      const shards = Array.from({ length: Math.max(SHARDS, owners.length) }, (_, shard) => shard);
      // A finding about shards is often about their last move.
      const showsPrevious = previousConfig !== undefined && about.shards.length > 0;
      const configRows = [
        ...(showsPrevious ? [configRowOf('before', previousConfig)] : []),
        configRowOf('controller', config),
      ];
      const alike = Map.groupBy(sortNodes(replicas.keys()), rowKeyOf);
      const shardsOfKeys = [...about.keys, ...about.values].filter(Boolean).map(shardOf);
      return {
        title: 'Shards',
        caption:
          'outlined: the owner; filled: served by these replicas; dashed: stored, but not served',
        columns: shards.map(String),
        subjectColumns: [...about.shards, ...shardsOfKeys],
        rows: [...configRows, ...[...alike.values()].map((nodes) => rowOf(nodes, shards))],
      };
    },
  };
}
