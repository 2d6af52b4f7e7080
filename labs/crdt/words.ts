/** What the given programs report, in words for traces, stories and evidence. */
import type { SimulatedLab } from 'faultlab';
import type { Reports, TypeName } from './contract.ts';

/** `{mori, belu}`, `{mori: belu1}`, `7`, `belu1 of belu1 and dilo2`. A submission may show anything. */
export function showWords(type: TypeName, shows: unknown): string {
  if (type === 'register') {
    const { value, all } = (shows ?? {}) as { value?: unknown; all?: unknown };
    return `${plain(value)}, of ${listWords(all)}`;
  }
  return type === 'set' ? listWords(shows) : plain(shows);
}

const plain = (value: unknown): string => {
  if (typeof value === 'string') return value;
  return (JSON.stringify(value) ?? 'undefined').replaceAll('"', '').replaceAll(/([:,])/g, '$1 ');
};

const listWords = (list: unknown) =>
  Array.isArray(list) ? `{${list.map(String).join(', ')}}` : plain(list);

interface Operation {
  readonly type: TypeName;
  readonly method: string;
  readonly args: readonly (string | number)[];
  readonly answer?: unknown;
}

/** `adds mori`; to stand behind the name of a replica. */
export function doneWords({ type, method, args: [one, other], answer }: Operation): string {
  if (type === 'names') return `is asked for ${one} by ${other}: ${plain(answer)}`;
  if (method === 'set') return `sets ${one} to ${other}`;
  if (method === 'clear') return 'clears the set';
  return `${method === 'do' ? 'does' : `${method}s`} ${one}`;
}

export const outputFormatters: NonNullable<SimulatedLab['outputFormatters']> = {
  did(value) {
    const report = value as Reports['did'];
    return `${doneWords(report)}; shows ${showWords(report.type, report.shows)}`;
  },
  merged(value) {
    const { from, type, shows } = value as Reports['merged'];
    return `merges the ${type} of ${from}; shows ${showWords(type, shows)}`;
  },
  lost(value) {
    const { name, account } = value as Reports['lost'];
    return `tells ${account} that it has lost ${name}`;
  },
  delivers: (value) => `delivers ${value}`,
  edits(value) {
    const { at, text, count, shows } = value as Reports['edits'];
    return `${text === undefined ? `deletes ${count}` : `types "${text}"`} at ${at}; shows "${shows}"`;
  },
  applies: (value) => `hears of an edit; shows "${(value as Reports['applies']).shows}"`,
};

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  state: ({ kind, args }) => (kind === 'reply' ? '' : `the ${(args as { type: string }).type}`),
  edits: ({ kind, args }) =>
    kind === 'reply' ? '' : `${(args as { edits: unknown[] }).edits.length} edits`,
};
