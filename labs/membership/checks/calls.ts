/** Diagrams of the calls that concern one member, or that make up one member's message rate. */
import type { NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { exchangesOf } from '../../kit/exchanges.ts';
import { formatTimestamp } from '../../kit/format.ts';
import type { MembershipCluster } from './types.ts';

/** Students choose their message formats, so a member can only be found in them by its name. */
const mentions = (value: unknown, member: NodeId) =>
  JSON.stringify(value ?? null).includes(`"${member}"`);

/** Reduces the lists and tables in a message to their entries about one member, kept whole. */
export function filterToMember(member: NodeId): (value: unknown) => unknown {
  return function filter(value): unknown {
    if (typeof value !== 'object' || value === null) return value ?? null;
    if (Array.isArray(value))
      return value.includes(member) ? value : value.filter((v) => mentions(v, member)).map(filter);
    const fields = Object.entries(value);
    const entry = fields.find(([key]) => key === member);
    if (entry !== undefined) return Object.fromEntries([entry]);
    return Object.fromEntries(fields.map(([key, field]) => [key, filter(field)]));
  };
}

/** The last calls between a member and an observer that is wrong about it. */
export function callsBetween(
  cluster: MembershipCluster,
  observer: NodeId,
  subject: NodeId,
): string[] {
  const endpoints = [observer, subject];
  return lastCalls(cluster, {
    title: `between ${observer} and ${subject} (of lists, what is about ${subject})`,
    pick: ({ from, to }) => endpoints.includes(from) && endpoints.includes(to),
    summarize: filterToMember(subject),
    rowsMax: 4,
  });
}

/** The last calls with which an observer has tried to reach a member. */
export function callsAbout(
  cluster: MembershipCluster,
  observer: NodeId,
  subject: NodeId,
): string[] {
  return lastCalls(cluster, {
    title: `of ${observer} to or about ${subject}`,
    pick: ({ from, to, args }) => from === observer && (to === subject || mentions(args, subject)),
    summarize: filterToMember(subject),
    rowsMax: 3,
  });
}

/** The requests that a member has sent and received since `sinceMs`, counted by method. */
export function describeTraffic(
  cluster: MembershipCluster,
  node: NodeId,
  sinceMs: number,
): string[] {
  const calls = exchangesOf(cluster.traceSoFar() ?? []).filter(({ atMs }) => atMs >= sinceMs);
  const rows = (['from', 'to'] as const).flatMap((side) => {
    const nodeCalls = calls.filter((call) => call[side] === node);
    return [...new Set(nodeCalls.map(({ method }) => method))].map((method) => {
      const group = nodeCalls.filter((call) => call.method === method);
      const peerCount = new Set(group.map(({ from, to }) => (side === 'from' ? to : from))).size;
      const [first, last] = [group[0], group.at(-1)].map((call) =>
        formatTimestamp(call?.atMs ?? 0),
      );
      const label = side === 'from' ? `requests ${method} to` : `replies to ${method} of`;
      return `  ${first}–${last} ${group.length} ${label} ${peerCount} member${peerCount === 1 ? '' : 's'}`;
    });
  });
  return rows.length === 0 ? [] : [`What ${node} has sent:`, ...rows];
}
