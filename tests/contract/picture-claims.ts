/**
 * What the picture of each lab claims, as checks against the nodes' own state. Edits make the
 * reference report its private state, in the field `own` of `inspect()`.
 */
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { TraceEvent } from '../../grader/trace/event.ts';
import type { Grid, GridRow } from '../../grader/trace/state-diagram.ts';
import { formatBallot } from '../../labs/paxos/checks/format.ts';

/** What the trace says about a node, apart from any picture. */
export interface NodeTruth {
  /** `own` is not parsed yet. */
  state: Record<string, unknown>;
  /** Its events since it last booted. */
  events: TraceEvent[];
}

/** Returns what a row of a running node claims falsely. */
type RowCheck = (row: GridRow, grid: Grid, node: NodeTruth) => string[];

interface PictureClaims {
  readonly scenarios: readonly string[];
  readonly edits?: Mutant['edit'];
  /** Called once for each run. A picture without a check is tested only for who is down. */
  readonly createCheck?: () => RowCheck;
}

const reportOwn = (file: string, find: string, expression: string) => ({
  file,
  find,
  replace: `${find} own: JSON.stringify(${expression}),`,
});

const ownOf = <Own>({ state }: NodeTruth): Own | undefined =>
  JSON.parse(String(state.own ?? null)) ?? undefined;

const RAFT_LOG =
  '[this.#log.snapshot.index, this.#log.slice(this.#log.snapshot.index + 1).map((e) => e.term)]';
const RAFT_EDIT = reportOwn('raft.ts', 'lastApplied: this.#lastApplied,', RAFT_LOG);

const checkLog: RowCheck = ({ cells }, { columns }, node) => {
  const [snapshotIndex, terms] = ownOf<[number, number[]]>(node) ?? [0, []];
  const commitIndex = Number(node.state.commitIndex ?? node.state.commit);
  return cells.flatMap((cell, i) => {
    const index = Number(columns[i]);
    const term = terms[index - snapshotIndex - 1];
    if (cell === null) return index <= snapshotIndex || term ? `lacks ${index}` : [];
    if (cell.style === 'faint') return index > snapshotIndex ? `has ${index} in a snapshot` : [];
    if (cell.style === 'solid' && index > commitIndex) return `has committed ${index}`;
    // A node may take a snapshot that no event shows. The entry is still its own.
    if (index <= snapshotIndex || (term && cell.text === '?')) return [];
    return Number.parseInt(cell.text, 10) === term
      ? []
      : `has ${cell.text} at ${index}, not ${term}`;
  });
};

type Accepted = { slot: number; ballot: Parameters<typeof formatBallot>[0] };

function createAcceptorCheck(): RowCheck {
  /** The acceptors that have ever held a ballot in a slot. */
  const holders = new Map<string, Set<string>>();
  const forgotten = new Map<string, number>();
  return ({ label, cells }, { columns, rows }, node) => {
    const [below, accepted] = ownOf<[number, Accepted[]]>(node) ?? [0, undefined];
    const forgottenBelow = Math.max(below, forgotten.get(label) ?? 0);
    forgotten.set(label, forgottenBelow);
    if (accepted === undefined) return [];
    for (const { slot, ballot } of accepted) {
      const key = `slot ${slot} ${formatBallot(ballot)}`;
      holders.getOrInsert(key, new Set<string>()).add(label);
    }
    return cells.flatMap((cell, i) => {
      const isForgotten = Number(columns[i]?.slice('slot '.length)) < forgottenBelow;
      if (cell === null || isForgotten) return [];
      if (cell.style === 'faint') return `has forgotten ${columns[i]}`;
      const key = `${columns[i]} ${cell.text.split(' ')[0]}`;
      if (!holders.get(key)?.has(label)) return `has accepted ${key}`;
      const isChosen = 2 * (holders.get(key)?.size ?? 0) > rows.length;
      return cell.style === 'solid' && !isChosen ? `has chosen ${key}` : [];
    });
  };
}

const checkViews: RowCheck = ({ cells }, { columns }, { state }) =>
  cells.flatMap((cell, i) => {
    const has = (name: string) => (state[name] as string[] | undefined)?.includes(columns[i] ?? '');
    const view = ['suspect', 'dead', 'left'].find(has) ?? 'alive';
    return cell === null || cell.text === view
      ? []
      : `sees ${columns[i]} ${cell.text}, not ${view}`;
  });

const checkShards: RowCheck = ({ cells, note }, _grid, node) => {
  const { num, serving = [] } = ownOf<{ num: number; serving: number[] }>(node) ?? {};
  const drawn = cells.flatMap((cell, shard) => (cell?.style === 'solid' ? shard : []));
  const isSame = `${drawn}` === `${serving}` && (note === 'restarted' || note === `config ${num}`);
  return isSame ? [] : [`has ${note} and serves ${drawn}, not config ${num} and ${serving}`];
};

const checkHoldings: RowCheck = ({ cells, note }, { title, columns }, { events }) => {
  if (title === 'Replicas' || note === 'restarted') return [];
  const shownBy = ({ called, returned, emitted }: TraceEvent) => {
    const { type, shows } = Object(emitted?.value);
    return called?.method === 'value' ? returned : type === 'set' && shows;
  };
  const items =
    title === 'Operations'
      ? events.flatMap(({ emitted }) => (emitted ? [emitted.value] : []))
      : (shownBy(events.findLast(shownBy) as TraceEvent) as unknown[]);
  // The name of any other item is quoted or shortened.
  const isWrong = (name: string, i: number) =>
    /^\w+$/.test(name) && (cells[i]?.style === 'solid') !== items.includes(name);
  return [
    ...(note === `has ${items.length}` ? [] : [`${note}, not ${items.length}`]),
    ...columns.filter(isWrong),
  ];
};

export const CLAIMS: Readonly<Record<string, PictureClaims>> = {
  raft: { scenarios: ['C20', 'D14'], edits: [RAFT_EDIT], createCheck: () => checkLog },
  'kv-raft': {
    scenarios: ['C5'],
    edits: [{ ...RAFT_EDIT, file: '../raft/raft.ts' }],
    createCheck: () => checkLog,
  },
  'raft-membership': {
    scenarios: ['D3'],
    edits: [
      reportOwn(
        'raft.ts',
        'lastApplied: this.#commitIndex,',
        '[this.#log.snapshot.index, this.#log.after(this.#log.snapshot.index).map((e) => e.term)]',
      ),
    ],
    createCheck: () => checkLog,
  },
  'replicated-kv': {
    scenarios: ['C8', 'C23'],
    edits: [
      reportOwn(
        'replica.ts',
        'return { role, epoch: this.#promised,',
        '[this.#log.base.index, this.#log.from(this.#log.base.index + 1).map((e) => e.epoch)]',
      ),
    ],
    createCheck: () => checkLog,
  },
  paxos: {
    scenarios: ['C9', 'D6'],
    edits: [
      {
        file: 'acceptor.ts',
        find: '  #forget(below: Slot)',
        replace:
          '  own = () => JSON.stringify([this.#forgottenBelow, this.#accepted]);\n  #forget(below: Slot)',
      },
      {
        file: 'main.ts',
        find: 'start = () => instantiate(Acceptor, this.node);',
        replace: `#acceptor: any;
          start = async () => { this.#acceptor = await instantiate(Acceptor, this.node); };
          inspect = () => ({ own: this.#acceptor?.own() ?? null });`,
      },
    ],
    createCheck: createAcceptorCheck,
  },
  membership: { scenarios: ['B10', 'C8'], createCheck: () => checkViews },
  'sharded-kv': {
    scenarios: ['C12'],
    edits: [
      reportOwn(
        'main.ts',
        'return { role, term, lastLogIndex,',
        '(this.machine as any).status?.() ?? null',
      ),
    ],
    createCheck: () => checkShards,
  },
  crdt: { scenarios: ['A8', 'B8', 'C5', 'D5'], createCheck: () => checkHoldings },
  // `state-diagrams.test.ts` compares the ring with what its nodes read, and bars with open calls.
  'leaderless-kv': { scenarios: ['B10'] },
  'kv-server': { scenarios: ['D2'] },
  payments: { scenarios: ['A4', 'A5'] },
};
