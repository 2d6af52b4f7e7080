/**
 * Correct implementations that choose differently where the contract allows it, as edits of the
 * reference solution, and the reference on other correct Rafts. No scenario may fail them.
 */
import type { Variant } from 'faultlab';
import { variantsAsDependency as raftVariants } from '../raft/variants.ts';

function defineVariant(
  name: string,
  what: string,
  edit: Variant['edit'],
  mayFail: Variant['mayFail'] = {},
): Variant {
  return { name, what, edit, mayFail };
}

const client = (find: string, replace: string) => ({ file: 'client.ts', find, replace });
const server = (find: string, replace: string) => ({ file: 'server.ts', find, replace });

const READ = "if (args.operation.kind === 'get') return this.#read(args.operation.key);";

const READ_BY_THE_LOG = server(READ, '');
const WRITES_NOTHING = 'part D asks for gets that write nothing';
const BEFORE_PART_D = Object.fromEntries(
  ['D1', 'D4', 'D5', 'D6', 'D7', 'D9', 'D10'].map((id) => [id, WRITES_NOTHING]),
);

/** The variants of the Raft lab, applied to the Raft that this store is built on. */
const onOtherRafts = raftVariants.map(({ name, what, edit }): Variant => {
  if (name !== 'on-no-no-op') return defineVariant(name, what, edit);
  // ReadIndex on this Raft is a bug: after an election, a get waits until somebody writes.
  return defineVariant(
    name,
    'A new leader appends no no-op, and a get is an entry like any other.',
    [...edit, READ_BY_THE_LOG],
    BEFORE_PART_D,
  );
});

const variants: readonly Variant[] = [
  defineVariant(
    'independent',
    'Written from the handout alone: several writes in an entry, shared reads, a client that hedges.',
    ['client.ts', 'server.ts'].map((file) => ({
      file,
      find: '',
      replace: `export { default } from './alternatives/independent/${file}';`,
    })),
  ),
  defineVariant('hasty-client', 'The client waits 150 ms for a reply.', [
    client('const RPC_TIMEOUT_MS = 300;', 'const RPC_TIMEOUT_MS = 150;'),
  ]),
  defineVariant('patient-client', 'The client waits a second for a reply.', [
    client('const RPC_TIMEOUT_MS = 300;', 'const RPC_TIMEOUT_MS = 1000;'),
  ]),
  defineVariant('random-client', 'After a failure the client asks any server.', [
    client(
      'this.#leader = (this.#leader + 1) % peers.length;',
      'this.#leader = Math.floor(Math.random() * peers.length);',
    ),
  ]),
  defineVariant('slow-rounds', 'The client pauses for 200 ms when nobody leads.', [
    client('const RETRY_BACKOFF_MS = 50;', 'const RETRY_BACKOFF_MS = 200;'),
  ]),
  defineVariant('numbers-of-the-clock', 'The numbers of requests are times, followed by a count.', [
    client('seq: ++this.#seq', 'seq: Math.floor(performance.now() * 1000) * 1000 + ++this.#seq'),
  ]),
  defineVariant(
    'reads-by-the-log',
    'A get is an entry like any other.',
    [READ_BY_THE_LOG],
    BEFORE_PART_D,
  ),
  defineVariant('snapshots-in-pieces', 'Even a small snapshot is made, saved and sent in pieces.', [
    server('CHARACTERS_PER_SLICE = 200_000', 'CHARACTERS_PER_SLICE = 10'),
    { file: '../raft/raft.ts', find: 'PER_PIECE = 500_000', replace: 'PER_PIECE = 150' },
  ]),
  defineVariant('many-snapshots', 'A snapshot after every ten entries.', [
    server('index - this.#snapshotIndex >= SNAPSHOT_EVERY', 'index - this.#snapshotIndex >= 10'),
  ]),
  defineVariant('answers-known-requests-at-once', 'A repetition is answered without the log.', [
    server(
      READ,
      `${READ}
    const known = this.#sessions.get(args.client);
    if (known?.seq === args.seq) return Promise.resolve({ ok: true, result: known.result });`,
    ),
  ]),
  defineVariant(
    'forgets-who-waited',
    'After a snapshot from the leader, those who waited get no answer.',
    [server('      answer(NOT_LEADER);\n    }\n  }', '      void answer;\n    }\n  }')],
  ),
  defineVariant(
    'waiters-by-request',
    'Handlers wait under client and number, and give up after 500 ms.',
    [
      server(
        '  #applied: LogIndex = 0;',
        '  #applied: LogIndex = 0;\n  #byRequest = new Map<string, Waiter>();',
      ),
      server(
        'this.#waiters.set(index, { term, answer });',
        `this.#byRequest.set([args.client, args.seq].join(), { term, answer });
      setTimeout(() => answer(NOT_LEADER), 500);`,
      ),
      server(
        '    this.#waiters.delete(index);',
        `    const { client, seq } = JSON.parse(command ?? '{}') as Partial<RequestArgs>;
    this.#byRequest.get([client, seq].join())?.answer({ ok: true, result });
    this.#byRequest.delete([client, seq].join());`,
      ),
    ],
  ),
  defineVariant(
    'commands-as-lists',
    'A command is a list of values, without the names of the fields.',
    [
      server(
        'JSON.stringify(args)',
        'JSON.stringify([args.client, args.seq, ...Object.values(args.operation)])',
      ),
      server('JSON.parse(command) as RequestArgs', 'decode(command)'),
      server(
        'export default class',
        `function decode(command: string): RequestArgs {
  const [client, seq, kind, key, value, to] = JSON.parse(command);
  return { client, seq, operation: { kind, key, value, from: value, to } };
}

export default class`,
      ),
    ],
  ),
  defineVariant('backs-off', 'The pause between rounds doubles up to a second.', [
    client(
      'sleep(RETRY_BACKOFF_MS)',
      'sleep(Math.min(1000, RETRY_BACKOFF_MS * 2 ** (attempt / peers.length - 1)))',
    ),
  ]),
  defineVariant('strict', 'Throws when the grader breaks a promise of the contract.', [
    server(
      '    const result = command === null',
      `    if (index !== this.#applied + 1) throw new Error('an entry out of order');
    const result = command === null`,
    ),
    server(
      '    const snapshot = JSON.parse(data)',
      `    if (index <= this.#applied) throw new Error('a snapshot that is not ahead');
    const snapshot = JSON.parse(data)`,
    ),
    client('  #seq = 0;', '  #seq = 0;\n  #isBusy = false;'),
    client(
      '    const { id, peers } = this.#node;',
      `    if (this.#isBusy) throw new Error('a second call at a time');
    if (Object.values(operation).some((field) => typeof field !== 'string'))
      throw new Error('an argument that is no string');
    this.#isBusy = true;
    const { id, peers } = this.#node;
    if (peers.some((peer) => !peer.startsWith('n'))) throw new Error('a peer that is no server');`,
    ),
    client(
      'if (reply.ok) return reply.result;',
      'this.#isBusy = !reply.ok;\n        if (reply.ok) return reply.result;',
    ),
  ]),
  ...onOtherRafts,
  {
    name: 'patient-with-backoff',
    what: 'The client waits a second for a reply, and its pause after each failed attempt doubles up to 500 ms.',
    edit: [
      {
        file: 'client.ts',
        find: 'const RPC_TIMEOUT_MS = 300;',
        replace: 'const RPC_TIMEOUT_MS = 1000;',
      },
      {
        file: 'client.ts',
        find: 'if (attempt % peers.length === 0) await sleep(RETRY_BACKOFF_MS);',
        replace: 'await sleep(Math.min(500, RETRY_BACKOFF_MS * 2 ** (attempt - 1)));',
      },
    ],
  },
  {
    name: 'on-frequent-heartbeats',
    what: 'Raft sends heartbeats every 25 ms, and its election timeouts are 500 to 1000 ms.',
    edit: [
      {
        file: '../raft/raft.ts',
        find: 'const HEARTBEAT_MS = 50;',
        replace: 'const HEARTBEAT_MS = 25;',
      },
      {
        file: '../raft/raft.ts',
        find: 'const ELECTION_MS_MIN = 150;',
        replace: 'const ELECTION_MS_MIN = 500;',
      },
      {
        file: '../raft/raft.ts',
        find: 'const ELECTION_MS_MAX = 300;',
        replace: 'const ELECTION_MS_MAX = 1000;',
      },
    ],
  },
];

export default variants;
