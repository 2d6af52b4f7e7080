/**
 * Shows what the code did at the moment that decided a failure: a store's disk operations, or the
 * messages of replicas around a failover.
 */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, exchangesOf, mergeRepeats, type Trace } from '../../kit/exchanges.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { diagnoseDisagreement } from './disagreement.ts';
import { diagnoseFiles } from './files.ts';
import { messageEntry } from './format.ts';

/** State that is missing this soon after a restart was probably missing from the node's files. */
const AFTER_RESTART_MS = 200;

export function diagnose({
  finding,
  about,
  trace,
}: FailedRun<ReplicatedKvContract>): Diagnosis | undefined {
  const [node] = about.nodes;
  if (node?.startsWith('s'))
    return finding.ruleId === 'no-puts' ? diagnoseRefusal(trace, node) : diagnoseFiles(trace, node);
  switch (finding.ruleId) {
    case 'promise-forgotten':
    case 'copy-forgotten':
      return trace.some(
        (event) =>
          event.node === node &&
          event.kind === 'restart' &&
          finding.atMs - event.atMs < AFTER_RESTART_MS,
      )
        ? diagnoseFiles(trace, node)
        : diagnoseReplication(trace, node);
    case 'agreement':
      return diagnoseDisagreement(trace);
    case 'commit-too-early':
    case 'too-few-copies':
    case 'not-on-disk':
    case 'fence-too-low':
    case 'fence-no-entry':
      return diagnoseReplication(trace, node);
    case 'wrong-contents':
      return diagnoseFiles(trace, node);
    case 'no-contents':
      return diagnoseGap(trace, node) ?? diagnoseFiles(trace, node);
    case 'lost-in-failover':
    case 'no-failover':
    case 'no-put':
    case 'no-get':
    case 'not-caught-up':
      return diagnoseReplication(trace, undefined);
    case 'done-twice': {
      const puts = exchangesOf(trace, (method) => method === 'put');
      return { title: 'The last puts', moments: mergeRepeats(puts.slice(-8).map(messageEntry)) };
    }
    case 'linearizability': {
      const get = finding.core?.find(({ isCulprit }) => isCulprit);
      return get && diagnoseGet(trace, between(get.callAtMs, get.returnAtMs));
    }
    default:
      return undefined;
  }
}

/**
 * If a store refuses puts after a disk error since its last boot, hints that it has not recovered
 * from that error.
 */
function diagnoseRefusal(trace: Trace, store: NodeId): Diagnosis | undefined {
  const diagnosis = diagnoseFiles(trace, store);
  const last = trace.findLast(
    ({ node, kind, details }) => node === store && (kind === 'restart' || details.error),
  );
  if (diagnosis === undefined || !['EIO', 'ENOSPC'].includes(last?.details.error ?? ''))
    return diagnosis;
  return {
    ...diagnosis,
    hint: 'the disk works again: what does the store keep from earlier errors, and what resets that?',
  };
}

function diagnoseReplication(trace: Trace, node: NodeId | undefined): Diagnosis {
  // Include requests sent in the last instant, because one of them may have failed the run.
  const endMs = trace.at(-1)?.atMs;
  const deliveredExchanges = (...methods: string[]) =>
    exchangesOf(trace, (method) => methods.includes(method))
      .filter(({ arrivedMs, atMs }) => arrivedMs !== undefined || (atMs === endMs && node))
      .sort((a, b) => (a.arrivedMs ?? a.atMs) - (b.arrivedMs ?? b.atMs));
  const fences = deliveredExchanges('fence').slice(-3);
  const replicationRequests = deliveredExchanges('append', 'install').filter(
    ({ from, to }) => node === undefined || from === node || to === node,
  );
  return {
    title: 'The last fences, appends and installs',
    moments: mergeRepeats([...fences, ...replicationRequests.slice(-4)].map(messageEntry)),
  };
}

/** Finds an append that a follower accepted although its log ended before `prev`. */
function diagnoseGap(
  trace: Trace<ReplicatedKvContract>,
  node: NodeId | undefined,
): Diagnosis | undefined {
  const exchanges = exchangesOf(trace, (method) => method === 'append' || method === 'install');
  // A former primary has entries that nobody sent it.
  if (exchanges.some(({ from }) => from === node)) return undefined;
  const acceptedExchanges = exchanges.filter(({ to, reply }) => to === node && reply?.body?.ok);
  let lastIndex = 0;
  for (const [i, { method, args }] of acceptedExchanges.entries()) {
    if (method === 'append' && args.prev.index > lastIndex)
      return {
        title: `What ${node} had taken`,
        moments: acceptedExchanges.slice(Math.max(0, i - 1), i + 1).map(messageEntry),
        hint: `${node} said ok to what follows index ${args.prev.index}, having taken only up to ${lastIndex}: what does the handler of append check about prev?`,
      };
    lastIndex = Math.max(
      lastIndex,
      method === 'append' ? args.prev.index + args.entries.length : args.snapshot.index,
    );
  }
  return undefined;
}

/** Shows the replies that a replica received while it was answering a get. */
function diagnoseGet(trace: Trace, isDuringGet: ReturnType<typeof between>): Diagnosis | undefined {
  const get = exchangesOf(trace, (method) => method === 'get').findLast(
    (exchange) => isDuringGet(exchange) && exchange.reply && isDuringGet(exchange.reply),
  );
  if (get?.reply === undefined) return undefined;
  const replies = trace
    .filter(between(get.atMs, get.reply.atMs))
    .filter(
      ({ node, kind, details }) =>
        node === get.to && kind === 'deliver' && details.wire?.kind === 'reply',
    );
  const requests = exchangesOf(trace, () => true).filter(({ args }) =>
    replies.some(({ details }) => details.wire?.args === args),
  );
  return {
    title: `The get, and the requests whose replies reached ${get.to} before it answered${requests.length === 0 ? ' (none)' : ''}`,
    moments: [get, ...requests.slice(-3)].map(messageEntry),
  };
}
