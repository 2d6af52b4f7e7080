/** The lab's invariants. Defined here: entries are applied in order, and agree on all replicas. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { AppendArgs, Entry } from '../contract.ts';
import { trackAcknowledgements } from './acknowledgements.ts';
import { clauses } from './clauses.ts';
import { fsyncBeforeAck } from './fsync.ts';
import { snapshotsMatchLog } from './log-history.ts';
import { wellFormed } from './message-shapes.ts';
import { appliedIsDurableOnPrimary, lateViewsIgnored } from './primary-entries.ts';
import { promisesKept } from './promises.ts';
import { mostUpToDatePromoted } from './promotion.ts';
import { atMostOnce, replicationSafety } from './replication.ts';
import type { ReplicatedKvContract } from './types.ts';

const formatEntry = ({ key, value, epoch }: Entry) =>
  `${key === null ? 'nothing' : `${key}=${value}`} (epoch ${epoch})`;

/** Each incarnation applies each index once, in order and without gaps. */
function appliedInOrder(): Invariant<ReplicatedKvContract> {
  const appliedIndexes = new Map<NodeId, number>();
  /** The nodes that have neither applied nor restored anything since they booted. */
  const newlyBootedNodes = new Set<NodeId>();
  return {
    name: 'in order',
    onBoot(node) {
      appliedIndexes.set(node, 0);
      newlyBootedNodes.add(node);
    },
    onEmit(node, name, value, context) {
      const isFirst = newlyBootedNodes.delete(node);
      if (name === 'restore') appliedIndexes.set(node, value.index);
      if (name !== 'apply') return;
      const { index } = value;
      const previousIndex = appliedIndexes.get(node) ?? 0;
      if (index !== previousIndex + 1) {
        context.violate(
          clauses.inOrder,
          `${node} applied index ${index} at ${formatSeconds(context.nowMs)}, after ${isFirst ? 'it had booted and reported no restore' : `index ${previousIndex}`}`,
          { about: { indices: [index] } },
        );
      }
      appliedIndexes.set(node, index);
    },
  };
}

/** A committed entry is never replaced. In mode `async` this holds only within an epoch. */
function agreement(): Invariant<ReplicatedKvContract> {
  const committedEntries = new Map<string, { entry: Entry; node: NodeId; atMs: number }>();
  let isAsync = false;
  const checkApply = (node: NodeId, entry: Entry, context: InvariantContext) => {
    const slot = isAsync ? `${entry.index} ${entry.epoch}` : `${entry.index}`;
    const first = committedEntries.get(slot);
    if (first === undefined) {
      committedEntries.set(slot, { entry, node, atMs: context.nowMs });
      return;
    }
    if (formatEntry(first.entry) === formatEntry(entry)) return;
    context.violate(
      clauses.agreement,
      `index ${entry.index}: ${first.node} applied ${formatEntry(first.entry)} at ${formatSeconds(first.atMs)}, ${node} applied ${formatEntry(entry)} at ${formatSeconds(context.nowMs)}`,
      { about: { indices: [entry.index] } },
    );
  };
  const putsByPosition = new Map<string, string>();
  /**
   * Index and epoch identify an entry, whoever sends it and whether or not it is ever committed.
   */
  const checkAppend = (from: NodeId, { epoch, entries }: AppendArgs, context: InvariantContext) => {
    for (const entry of entries) {
      const slot = `${entry.index} ${entry.epoch}`;
      const put = `${entry.key}=${entry.value}`;
      const first = putsByPosition.get(slot);
      if (first === undefined) putsByPosition.set(slot, put);
      if (entry.epoch <= epoch && (first === undefined || first === put)) continue;
      context.violate(
        clauses.entryEpoch,
        entry.epoch > epoch
          ? `${from}, as primary of epoch ${epoch}, sent index ${entry.index} with ${put} and epoch ${entry.epoch} at ${formatSeconds(context.nowMs)}`
          : `index ${entry.index} of epoch ${entry.epoch} was ${first}; at ${formatSeconds(context.nowMs)} ${from} sent it as ${put}`,
        { about: { indices: [entry.index] } },
      );
    }
  };
  return {
    name: 'agreement',
    onEmit(node, name, value, context) {
      if (name === 'view') isAsync = value.mode === 'async';
      if (name === 'apply') checkApply(node, value, context);
    },
    onSend({ kind, method, from, body, args }, context) {
      if (kind === 'request' && method === 'append') checkAppend(from, body, context);
      if (kind !== 'reply' || method !== 'put' || isAsync) return;
      const reply = body;
      const entry = reply.ok && committedEntries.get(`${reply.version}`)?.entry;
      if (!entry) return;
      const { key, value } = args;
      if (entry.key === key && entry.value === value) return;
      context.violate(
        clauses.acknowledged,
        `${from} acknowledged ${key}=${value} as version ${reply.version} at ${formatSeconds(context.nowMs)}; there ${formatEntry(entry)} was committed`,
      );
    },
  };
}

/** Creates the invariants of one run. */
export const invariants = (): Invariant<ReplicatedKvContract>[] => [
  wellFormed(),
  trackAcknowledgements(),
  appliedInOrder(),
  agreement(),
  promisesKept,
  mostUpToDatePromoted(),
  replicationSafety(),
  snapshotsMatchLog(),
  fsyncBeforeAck(),
  atMostOnce(),
  appliedIsDurableOnPrimary(),
  lateViewsIgnored(),
];
