/** Formats the arguments of faults for the trace. */
import type { NetworkProfile } from '../sim/network.ts';

/** Describes a network or disk profile: `drop 20 %, late 5 % by up to 300 ms`, `fsync 40 ms`. */
export function describeProfile(profile: object): string {
  const { tailChance, tailMs, ...rest } = profile as Partial<NetworkProfile>;
  const parts = Object.entries(rest).map(([name, value]) => {
    if (name in LATENCY_LABELS) return `${LATENCY_LABELS[name]} ${value} ms`;
    if (name.endsWith('Ms')) return `${name.slice(0, -2)} ${value} ms`;
    return `${name.replace('Chance', '')} ${formatPercent(value)}`;
  });
  if (tailChance !== undefined || tailMs !== undefined) {
    const chance = tailChance === undefined ? '' : ` ${formatPercent(tailChance)}`;
    parts.push(`late${chance}${tailMs === undefined ? '' : ` by up to ${tailMs} ms`}`);
  }
  return parts.join(', ');
}

const LATENCY_LABELS: Readonly<Record<string, string>> = {
  minMs: 'at least',
  typicalMs: 'typically',
};
const formatPercent = (fraction: unknown) => `${Math.round(100 * Number(fraction))} %`;

export const formatMessageCount = (messages: number) =>
  `${messages} message${messages === 1 ? ' is' : 's are'}`;
