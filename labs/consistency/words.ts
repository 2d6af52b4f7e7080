/** The messages of the stores in a few words, for replays and pages. */
import type { SimulatedLab, WireMessage } from 'faultlab';
import { actionWords } from './record.ts';
import type { Rpcs, Version } from './stores/protocol.ts';

type Words<Rpc extends (given: never) => unknown> = {
  request(given: Parameters<Rpc>[0]): string;
  reply(reply: ReturnType<Rpc>, given: Parameters<Rpc>[0]): string;
};

const versionWords = (versions: readonly Version[]) =>
  `[${versions.length > 3 ? '… ' : ''}${versions
    .slice(-3)
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ')}]`;

const operation: Words<Rpcs['forward']> = {
  request: ({ actions }) => actionWords(actions),
  reply: (reply, { actions }) =>
    'term' in reply ? `no, term ${reply.term}` : actionWords(actions, reply),
};

const WORDS: { [Method in keyof Rpcs]: Words<Rpcs[Method]> } = {
  ask: operation,
  forward: operation,
  spread: { request: ({ versions }) => versionWords(versions), reply: () => 'ok' },
  commit: {
    request: ({ actions }) => actionWords(actions),
    reply: (entry) => (entry ? 'ok' : 'aborted'),
  },
  merge: { request: versionWords, reply: versionWords },
  vote: {
    request: (term) => `term ${term}`,
    reply: ({ term, log }) => (log ? `yes ${versionWords(log.versions)}` : `no, term ${term}`),
  },
  copy: {
    request: ({ term, versions }) => `term ${term} ${versionWords(versions)}`,
    reply: ({ term }, sent) => (term === sent.term ? 'ok' : `no, term ${term}`),
  },
};

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = Object.fromEntries(
  Object.entries(WORDS).map(([method, { request, reply }]) => [
    method,
    ({ kind, body, args }: WireMessage) =>
      kind === 'request' ? request(body as never) : reply(body as never, args as never),
  ]),
);
