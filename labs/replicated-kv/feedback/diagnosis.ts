/**
 * Adds to the generic diagnosis: a store's disk operations, the replication before a stall, and
 * questions whose premises the trace proves.
 */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, exchangesOf, mergeRepeats, type Trace } from '../../kit/exchanges.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { diagnoseDisagreement } from './disagreement.ts';
import {
  diagnoseDamage,
  diagnoseFiles,
  diagnoseGrowth,
  diagnoseLoss,
  diagnoseRefusal,
} from './files.ts';
import { messageEntry } from './format.ts';

/** State that is missing this soon after a restart was probably missing from the node's files. */
const AFTER_RESTART_MS = 200;

export function diagnose(run: FailedRun<ReplicatedKvContract>): Diagnosis | undefined {
  const { finding, about, trace } = run;
  const [node] = about.nodes;
  if (node?.startsWith('s')) return diagnoseStore(run, node);
  switch (finding.ruleId) {
    case 'promise-forgotten':
    case 'copy-forgotten':
      return trace.some(
        (event) =>
          event.node === node &&
          event.kind === 'restart' &&
          finding.atMs - event.atMs < AFTER_RESTART_MS,
      )
        ? diagnoseLoss(trace, node)
        : undefined;
    case 'agreement':
      return diagnoseDisagreement(trace);
    case 'no-contents':
      return diagnoseGap(trace, node) ?? diagnoseFiles(trace, node);
    case 'no-failover':
    case 'no-put':
    case 'no-get':
    case 'not-caught-up':
      return diagnoseStall(trace);
    case 'linearizability': {
      const get = finding.core?.find(({ isCulprit }) => isCulprit);
      return get && diagnoseGet(trace, between(get.callAtMs, get.returnAtMs));
    }
    default:
      return undefined;
  }
}

/** Only a rule about data may ask about a loss. Any other shows the files, or asks its own. */
function diagnoseStore({ finding, about, trace }: FailedRun, store: NodeId): Diagnosis | undefined {
  switch (finding.ruleId) {
    case 'durability':
      return diagnoseLoss(trace, store, about.operations[0]?.callAtMs);
    case 'not-corrupt':
    case 'node-threw':
      return diagnoseDamage(trace, store);
    case 'no-puts':
      return diagnoseRefusal(trace, store);
    case 'log-grows':
      return diagnoseGrowth(trace, store);
    default:
      return diagnoseFiles(trace, store);
  }
}

function diagnoseStall(trace: Trace): Diagnosis {
  const deliveredExchanges = (...methods: string[]) =>
    exchangesOf(trace, (method) => methods.includes(method))
      .filter(({ arrivedMs }) => arrivedMs !== undefined)
      .sort((a, b) => (a.arrivedMs ?? a.atMs) - (b.arrivedMs ?? b.atMs));
  const fences = deliveredExchanges('fence').slice(-3);
  const replicationRequests = deliveredExchanges('append', 'install');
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
  for (const { method, args } of acceptedExchanges) {
    if (method === 'append' && args.prev.index > lastIndex)
      return {
        ...diagnoseStall(trace),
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
  const requests = exchangesOf(trace).filter(({ rpc }) =>
    replies.some(({ details }) => details.wire?.rpc === rpc),
  );
  return {
    title: `The get, and the requests whose replies reached ${get.to} before it answered${requests.length === 0 ? ' (none)' : ''}`,
    moments: [get, ...requests.slice(-3)].map(messageEntry),
  };
}
