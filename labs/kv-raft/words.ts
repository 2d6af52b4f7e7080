/** How traces and stories tell what servers report, and a replay what clients ask. */
import type { SimulatedLab, WireMessage } from 'faultlab';
import type { Reached, Reply, RequestArgs } from './contract.ts';
import { describe } from './workload.ts';

const reachedWords = (verb: string) => (value: unknown) => {
  const { index, keys } = value as Reached;
  return `has ${verb} index ${index}, and holds ${keys || 'no'} key${keys === 1 ? '' : 's'}`;
};

export const outputFormatters: NonNullable<SimulatedLab['outputFormatters']> = {
  applied: reachedWords('applied'),
  restored: reachedWords('restored the snapshot of'),
};

/** `#9 append x "12."`, and `done {"value":"12."}`. */
function requestWords({ kind, body }: WireMessage): string {
  if (kind === 'request') {
    const { seq, operation } = body as RequestArgs;
    return `#${seq} ${describe(operation)}`;
  }
  const reply = body as Reply;
  return reply.ok ? `done ${JSON.stringify(reply.result)}` : reply.error;
}

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  request: requestWords,
};
