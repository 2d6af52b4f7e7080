/** 32-bit hashes of values. Equal values have equal hashes. */

/** The MurmurHash3 finalizer: every input bit affects all 32 output bits. */
export function mix(bits: number): number {
  let h = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

export function hash(value: boolean | number | { hash(): number }): number {
  if (typeof value === 'number')
    return mix((value | 0) + 0x51ed2701 + Math.imul(Math.floor(value / 0x100000000), 0x9e3779b1));
  if (typeof value === 'boolean') return value ? 0x3c6ef372 : 0x1b873593;
  return value.hash();
}

/** FNV-1a, followed by `mix`. */
export function hashString(text: string, seed: number): number {
  let h = seed;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return mix(h);
}
