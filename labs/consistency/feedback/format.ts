/** Formats the messages of the stores for replays and pages. */
import type { SimulatedLab, WireMessage } from 'faultlab';
import { formatActions } from '../checks/history.ts';
import type { Rpcs, Version } from '../stores/protocol.ts';

type RpcFormatter<Rpc extends (args: never) => unknown> = {
  request(args: Parameters<Rpc>[0]): string;
  reply(reply: ReturnType<Rpc>, args: Parameters<Rpc>[0]): string;
};

const formatVersions = (versions: readonly Version[]) =>
  `[${versions.length > 3 ? '… ' : ''}${versions
    .slice(-3)
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ')}]`;

const operationFormatter: RpcFormatter<Rpcs['forward']> = {
  request: ({ actions }) => formatActions(actions),
  reply: (reply, { actions }) =>
    'term' in reply ? `no, term ${reply.term}` : formatActions(actions, reply),
};

const FORMATTERS: { [Method in keyof Rpcs]: RpcFormatter<Rpcs[Method]> } = {
  ask: operationFormatter,
  forward: operationFormatter,
  spread: { request: ({ versions }) => formatVersions(versions), reply: () => 'ok' },
  commit: {
    request: ({ actions }) => formatActions(actions),
    reply: (entry) => (entry ? 'ok' : 'aborted'),
  },
  merge: { request: formatVersions, reply: formatVersions },
  vote: {
    request: (term) => `term ${term}`,
    reply: ({ term, log }) => (log ? `yes ${formatVersions(log.versions)}` : `no, term ${term}`),
  },
  copy: {
    request: ({ term, versions }) => `term ${term} ${formatVersions(versions)}`,
    reply: ({ term }, sentLog) => (term === sentLog.term ? 'ok' : `no, term ${term}`),
  },
};

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = Object.fromEntries(
  Object.entries(FORMATTERS).map(([method, { request, reply }]) => [
    method,
    ({ kind, body, args }: WireMessage) =>
      kind === 'request' ? request(body as never) : reply(body as never, args as never),
  ]),
);
