/** What the code did at the moment that decided a failure: a store to its files, or replicas at a failover. */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, exchangesOf, type Trace, withoutRepeats } from '../kit/exchanges.ts';
import { disagreement } from './agreement.ts';
import type { AppendArgs, AppendReply, InstallArgs } from './contract.ts';
import { files } from './files.ts';
import { toldCopy } from './words.ts';

/** What a node lacks so soon after a restart, its files may have lacked. */
const JUST_MS = 200;

export function closeUp({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const [node] = about.nodes;
  if (node?.startsWith('s')) return files(trace, node);
  switch (finding.ruleId) {
    case 'promise-forgotten':
    case 'copy-forgotten':
      return trace.some(
        (one) => one.node === node && one.kind === 'restart' && finding.atMs - one.atMs < JUST_MS,
      )
        ? files(trace, node)
        : replication(trace, node);
    case 'agreement':
      return disagreement(trace);
    case 'commit-too-early':
    case 'too-few-copies':
    case 'not-on-disk':
      return replication(trace, node);
    case 'no-contents':
      return gap(trace, node) ?? files(trace, node);
    case 'lost-in-failover':
    case 'no-failover':
    case 'no-put':
    case 'not-caught-up':
      return replication(trace, undefined);
    case 'done-twice': {
      const puts = exchangesOf(trace, (method) => method === 'put');
      return { title: 'The last puts', moments: withoutRepeats(puts.slice(-8).map(toldCopy)) };
    }
    case 'linearizability': {
      const get = finding.core?.find(({ isCulprit }) => isCulprit);
      return get && duringGet(trace, between(get.callAtMs, get.returnAtMs));
    }
    default:
      return undefined;
  }
}

function replication(trace: Trace, node: NodeId | undefined): Diagnosis {
  // What is sent as the run ends may be what has ended it.
  const endMs = trace.at(-1)?.atMs;
  const arrived = (...methods: string[]) =>
    exchangesOf(trace, (method) => methods.includes(method))
      .filter(({ arrivedMs, atMs }) => arrivedMs !== undefined || (atMs === endMs && node))
      .sort((a, b) => (a.arrivedMs ?? a.atMs) - (b.arrivedMs ?? b.atMs));
  const fences = arrived('fence').slice(-3);
  const copies = arrived('append', 'install').filter(
    ({ from, to }) => node === undefined || from === node || to === node,
  );
  return {
    title: 'The last fences, appends and installs',
    moments: withoutRepeats([...fences, ...copies.slice(-4)].map(toldCopy)),
  };
}

/** An append that a follower took in this life, though the end of its log lay before `prev`. */
function gap(trace: Trace, node: NodeId | undefined): Diagnosis | undefined {
  const taken = exchangesOf(trace, (method) => method === 'append' || method === 'install').filter(
    ({ to, reply }) => to === node && (reply?.body as AppendReply | undefined)?.ok,
  );
  let end = 0;
  for (const [i, { method, args }] of taken.entries()) {
    const { prev, entries } = args as AppendArgs;
    if (method === 'append' && prev.index > end)
      return {
        title: `What ${node} had taken`,
        moments: taken.slice(Math.max(0, i - 1), i + 1).map(toldCopy),
        lookAt: `${node} said ok to what follows index ${prev.index}, having taken only up to ${end}: what does the handler of append check about prev?`,
      };
    end = Math.max(
      end,
      method === 'append' ? prev.index + entries.length : (args as InstallArgs).snapshot.index,
    );
  }
  return undefined;
}

/** What the replica that answered a get had sent and heard meanwhile. */
function duringGet(trace: Trace, isDuring: ReturnType<typeof between>): Diagnosis | undefined {
  const get = exchangesOf(trace, (method) => method === 'get').findLast(
    (one) => isDuring(one) && one.reply && isDuring(one.reply),
  );
  if (get?.reply === undefined) return undefined;
  const heard = trace
    .filter(between(get.atMs, get.reply.atMs))
    .filter(
      ({ node, kind, facts }) =>
        node === get.to && kind === 'deliver' && facts.wire?.kind === 'reply',
    );
  const asked = exchangesOf(trace, () => true).filter(({ args }) =>
    heard.some(({ facts }) => facts.wire?.args === args),
  );
  return {
    title: `The get, and the requests whose replies reached ${get.to} before it answered${asked.length === 0 ? ' (none)' : ''}`,
    moments: [get, ...asked.slice(-3)].map(toldCopy),
  };
}
