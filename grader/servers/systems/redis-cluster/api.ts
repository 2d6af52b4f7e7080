/** `faultlab/redis-cluster`: all of `faultlab/redis`, and helpers for hash slots. */
export * from '../redis/api.ts';

export const SLOTS = 16_384;

/** A key's hash slot, as in `CLUSTER KEYSLOT`: based on a CRC16 of the key or its first `{tag}`. */
export function slotOf(key: string): number {
  const hashed = /\{([^}]*)\}/.exec(key)?.[1] || key;
  let crc = 0;
  for (const byte of new TextEncoder().encode(hashed)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % SLOTS;
}

/** A line of `CLUSTER NODES`: one node, as the queried node sees it. */
export interface Member {
  readonly id: string;
  /** For `cluster.nodeAt`. */
  readonly port: number;
  /** `myself`, `master`, `slave`, `fail` … */
  readonly flags: readonly string[];
  /** When two nodes claim a slot, the one with the higher epoch gets it. */
  readonly epoch: number;
  readonly slots: readonly number[];
  /** Slots that are moving to or from the node with the id `peer`. A node reports only its own. */
  readonly open: readonly { slot: number; state: 'migrating' | 'importing'; peer: string }[];
}

/** Parses the reply to `CLUSTER NODES`. The queried node comes first. */
export function parseClusterNodes(text: string): [Member, ...Member[]] {
  const isMyself = ({ flags }: Member) => Number(flags.includes('myself'));
  const members = text.trim().split('\n').map(parseClusterNode);
  return members.sort((a, b) => isMyself(b) - isMyself(a)) as [Member, ...Member[]];
}

function parseClusterNode(line: string): Member {
  const [id = '', address = '', flags = '', , , , epoch, , ...ranges] = line.split(' ');
  const slots: number[] = [];
  for (const range of ranges.filter((word) => /^\d/.test(word))) {
    const [first = 0, last = first] = range.split('-').map(Number);
    for (let slot = first; slot <= last; slot++) slots.push(slot);
  }
  return {
    id,
    port: Number(/:(\d+)@/.exec(address)?.[1]),
    flags: flags.split(','),
    epoch: Number(epoch),
    slots,
    open: [...line.matchAll(/\[(\d+)-([<>])-(\w+)\]/g)].map(([, slot, arrow, peer = '']) => ({
      slot: Number(slot),
      state: arrow === '>' ? 'migrating' : 'importing',
      peer,
    })),
  };
}
