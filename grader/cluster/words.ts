/** Formats the arguments of faults for the trace. */
import type { NetworkProfile } from '../sim/network.ts';

/** Describes a network or disk profile: `drop 20 %, late 5 % by up to 300 ms`, `fsync 40 ms`. */
export function describeProfile(profile: object): string {
  const { tailChance, tailMs, ...rest } = profile as Partial<NetworkProfile>;
  const words = Object.entries(rest).map(([name, value]) => {
    if (name in LATENCIES) return `${LATENCIES[name]} ${value} ms`;
    if (name.endsWith('Ms')) return `${name.slice(0, -2)} ${value} ms`;
    return `${name.replace('Chance', '')} ${percent(value)}`;
  });
  if (tailChance !== undefined || tailMs !== undefined) {
    const chance = tailChance === undefined ? '' : ` ${percent(tailChance)}`;
    words.push(`late${chance}${tailMs === undefined ? '' : ` by up to ${tailMs} ms`}`);
  }
  return words.join(', ');
}

const LATENCIES: Readonly<Record<string, string>> = { minMs: 'at least', typicalMs: 'typically' };
const percent = (share: unknown) => `${Math.round(100 * Number(share))} %`;

export const plural = (messages: number) =>
  `${messages} message${messages === 1 ? ' is' : 's are'}`;
