/** Known bugs of KV servers on Raft, each planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';
import { variantsAsDependency as raftVariants } from '../raft/variants.ts';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];
const OMIT_NO_OP = raftVariants.find(({ name }) => name === 'on-no-no-op')?.edit ?? [];

const server = mutantsIn('server.ts');
const client = mutantsIn('client.ts');
const raft = mutantsIn('../raft/raft.ts');
const independentStore = mutantsIn('alternatives/independent/store.ts');

export default defineMutants([
  // ── The server: what is proposed, and who is answered ─────────────────────────────────────────
  server('answered-before-commit', {
    bug: 'The leader executes and answers when it has proposed, not when the entry is applied.',
    killedBy: 'A5',
    id: 'K01',
    common: true,
    find: `    return new Promise((answer) => {
      // An entry`,
    replace: `    const guess = this.#execute(args.operation);
    if (term >= 0) return Promise.resolve({ ok: true, result: guess });
    return new Promise((answer) => {
      // An entry`,
  }),
  server('one-answers-for-all', {
    bug: 'The server whose name comes first executes and answers everything, without the log.',
    killedBy: 'A1',
    find: "node.serve('request', (args) => this.#onRequest(args));",
    replace: `node.serve('request', async (args) =>
      node.peers.every((peer) => node.id < peer)
        ? { ok: true, result: this.#executeOnce(args) }
        : NOT_LEADER,
    );`,
  }),
  raft('leader-is-a-majority', {
    bug: 'What the leader has written down itself counts as committed.',
    killedBy: 'A3',
    find: 'Math.floor((node.peers.length + 1) / 2) + 1',
    replace: '1',
  }),
  server('waits-for-index-only', {
    bug: 'The client that waits at an index is answered when any entry is applied there; the term is not compared.',
    killedBy: 'B4',
    id: 'K02',
    common: true,
    isExample: true,
    find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
    replace: 'waiter?.answer({ ok: true, result });',
  }),
  server('waits-for-index-but-not-at-a-no-op', {
    bug: 'An entry of Raft’s own answers nobody, any other answers whoever waits at its index.',
    killedBy: 'B4',
    find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
    replace: 'if (command !== null) waiter?.answer({ ok: true, result });',
  }),
  server('own-entries-of-raft-not-skipped', {
    bug: 'The entry that Raft adds for itself is parsed as a command.',
    killedBy: 'A1',
    find: 'command === null ? {} : this.#executeOnce(JSON.parse(command) as RequestArgs)',
    replace: 'this.#executeOnce(JSON.parse(command as string) as RequestArgs)',
  }),
  server('polls-for-the-result', {
    bug: 'The reply is sent by a timer that looks every 100 ms for what has been applied.',
    killedBy: 'A3',
    id: 'K03',
    find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
    replace: `setTimeout(() => {
      waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);
    }, 100 - (Date.now() % 100));`,
  }),
  server('only-leader-applies', {
    bug: 'A server executes only the entries that somebody waits for on it.',
    killedBy: 'A1',
    find: 'command === null ? {} :',
    replace: 'command === null || !this.#waiters.has(index) ? {} :',
  }),
  server('append-replaces', {
    bug: 'An append overwrites, as a put does.',
    killedBy: 'A1',
    find: 'this.#data.set(key, value + operation.value);',
    replace: 'this.#data.set(key, operation.value);',
  }),
  server('cas-compares-nothing', {
    bug: 'A cas writes, whatever the key holds.',
    killedBy: 'A1',
    find: 'if (value !== operation.from) return { done: false };',
    replace: 'if (value === undefined) return { done: false };',
  }),
  server('state-of-this-server', {
    bug: 'What is stored depends on chance, on each server that applies the entry.',
    killedBy: 'A2',
    find: 'this.#data.set(key, value + operation.value);',
    replace: 'this.#data.set(key, Math.random() < 0.05 ? value : value + operation.value);',
  }),
  server('entries-side-by-side', {
    bug: 'Each entry is executed by a task of its own, so they overtake each other.',
    killedBy: 'A2',
    common: true,
    find: '  apply({ index, term, command }: Entry): void {\n    const result',
    replace:
      '  async apply({ index, term, command }: Entry): Promise<void> {\n    await new Promise((run) => setTimeout(run, 2 * Math.random()));\n    const result',
  }),
  server('empty-is-not-missing', {
    bug: 'A cas from the empty text fails on a key that was never written.',
    killedBy: 'A1',
    find: 'if (value !== operation.from) return { done: false };',
    replace: 'if (this.#data.get(key) !== operation.from) return { done: false };',
  }),
  server('command-split-at-spaces', {
    bug: 'A command is its fields with spaces between them, so a value ends at its first space.',
    killedBy: 'A8',
    find: 'this.#data.set(key, operation.value);',
    replace: "this.#data.set(key, operation.value.split(' ')[0] ?? '');",
  }),
  server('empty-put-ignored', {
    bug: 'A put of the empty text is taken for a put without a value.',
    killedBy: 'A8',
    find: 'this.#data.set(key, operation.value);',
    replace: 'if (operation.value) this.#data.set(key, operation.value);',
  }),
  server('dump-has-empty-keys', {
    bug: 'dump() also returns the keys that have become empty.',
    killedBy: 'A8',
    find: "[...this.#data].filter(([, value]) => value !== '')",
    replace: 'this.#data',
  }),
  server('cas-refused-without-the-log', {
    bug: 'A leader refuses a new cas at once if its own copy of the key differs.',
    killedBy: 'A9',
    find: 'const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));',
    replace: `const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));
    const { client, seq, operation } = args;
    const isNew = seq > (this.#sessions.get(client)?.seq ?? 0);
    if (isLeader && isNew && operation.kind === 'cas' && operation.from !== (this.#data.get(operation.key) ?? ''))
      return Promise.resolve({ ok: true, result: { done: false } });`,
  }),
  server('missing-key-answered-at-once', {
    bug: 'A get of a key that this server does not hold is answered without asking anybody.',
    killedBy: 'A9',
    find: 'const index = await this.#raft.readIndex();',
    replace: `if (this.#applied > 1 && !this.#data.has(key)) return { ok: true, result: { value: '' } };
    const index = await this.#raft.readIndex();`,
  }),
  server('server-timeout-is-success', {
    bug: 'A handler that has waited two seconds for its entry says ok.',
    killedBy: 'A9',
    find: 'this.#waiters.set(index, { term, answer });',
    replace: `this.#waiters.set(index, { term, answer });
      setTimeout(() => answer({ ok: true, result: {} }), 2000);`,
  }),
  // ── Exactly once ──────────────────────────────────────────────────────────────────────────────
  server('no-dedup', {
    bug: 'Every entry is executed, even a request’s second one.',
    killedBy: 'B1',
    id: 'K04',
    common: true,
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace: 'if (last !== undefined && seq < 0) return last.result;',
  }),
  server('dedup-before-the-log', {
    bug: 'Repetitions are looked for when a request arrives, and not again when its entry is applied.',
    killedBy: 'B3',
    id: 'K05',
    common: true,
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace:
      'if (last !== undefined && seq <= last.seq && this.#waiters.size === 0) return last.result;',
  }),
  server('dedup-same-number-only', {
    bug: 'Only a repetition of the very last request is noticed; an older one is executed.',
    killedBy: 'B5',
    id: 'K06',
    common: true,
    find: 'seq <= last.seq',
    replace: 'seq === last.seq',
  }),
  server('old-request-refused-on-arrival', {
    bug: 'An older request is refused when it arrives, and apply skips only the last one.',
    killedBy: 'B5',
    edit: [
      { find: 'seq <= last.seq', replace: 'seq === last.seq' },
      {
        find: '    const { isLeader, term, index } =',
        replace: `    if (args.seq < (this.#sessions.get(args.client)?.seq ?? 0)) return Promise.resolve(NOT_LEADER);
    const { isLeader, term, index } =`,
      },
    ],
  }),
  server('result-not-remembered', {
    bug: 'It is remembered that a request was done, but not what it gave.',
    killedBy: 'B2',
    id: 'K07',
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace:
      "if (last !== undefined && seq <= last.seq) return operation.kind === 'cas' ? { done: false } : {};",
  }),
  server('repetition-answered-from-the-keys', {
    bug: 'A repeated cas is not done again, but its answer is whether the key holds the new value now.',
    killedBy: 'B9',
    common: true,
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace: `if (last !== undefined && seq <= last.seq)
      return operation.kind === 'cas' ? { done: this.#data.get(operation.key) === operation.to } : {};`,
  }),
  server('sessions-of-the-leader', {
    bug: 'Only the server that answers remembers what was answered.',
    killedBy: 'B3',
    id: 'K08',
    find: 'this.#sessions.set(client, { seq, result });',
    replace: 'if (this.#waiters.size > 0) this.#sessions.set(client, { seq, result });',
  }),
  server('sessions-expire-by-the-clock', {
    bug: 'A server forgets clients that it has not heard from for a second, by its own clock.',
    killedBy: 'B5',
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace: `const heard = this as unknown as { heard?: Map<string, number> };
    heard.heard ??= new Map();
    const since = Date.now() - (heard.heard.get(client) ?? Date.now());
    heard.heard.set(client, Date.now());
    if (last !== undefined && seq <= last.seq && since < 1000) return last.result;`,
  }),
  server('one-session-for-all', {
    bug: 'Numbers of requests are compared whichever client they are from.',
    killedBy: 'A2',
    find: 'const last = this.#sessions.get(client);',
    replace:
      "const last = this.#sessions.get('all') ?? this.#sessions.get(client);\n    this.#sessions.set('all', { seq, result: {} });",
  }),
  server('same-words-same-request', {
    bug: 'A repetition is recognised by what is asked, so two equal appends in a row are one.',
    killedBy: 'B11',
    common: true,
    find: 'const last = this.#sessions.get(client);',
    replace: `const asked = this as unknown as { asked?: Map<string, string> };
    asked.asked ??= new Map();
    const isSame = asked.asked.get(client) === JSON.stringify(operation);
    asked.asked.set(client, JSON.stringify(operation));
    if (isSame && operation.kind !== 'get') return this.#sessions.get(client)?.result ?? {};
    const last = this.#sessions.get(client);`,
  }),
  server('numbers-compared-as-text', {
    bug: 'The numbers of requests are compared as text: the tenth looks older than the ninth.',
    killedBy: 'A1',
    find: 'seq <= last.seq',
    replace: 'String(seq) <= String(last.seq)',
  }),
  server('only-success-is-remembered', {
    bug: 'A cas that failed is not remembered, and may succeed when it is asked for again.',
    killedBy: 'B10',
    common: true,
    find: 'this.#sessions.set(client, { seq, result });',
    replace: 'if (result.done !== false) this.#sessions.set(client, { seq, result });',
  }),
  server('three-clients-at-most', {
    bug: 'To save space, only the last three clients are remembered.',
    killedBy: 'B8',
    find: 'this.#sessions.set(client, { seq, result });',
    replace: `this.#sessions.delete(client);
    this.#sessions.set(client, { seq, result });
    const [oldest] = this.#sessions.keys();
    if (this.#sessions.size > 3) this.#sessions.delete(oldest as string);`,
  }),
  server('remembered-before-it-is-done', {
    bug: 'The number is noted when the request arrives, so what was never committed counts as done.',
    killedBy: 'B7',
    find: 'const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));',
    replace: `const known = this.#sessions.get(args.client);
    if (known !== undefined && args.seq <= known.seq)
      return Promise.resolve({ ok: true, result: known.result });
    const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));
    const seen = this as unknown as { seen?: Map<string, number> };
    seen.seen ??= new Map();
    if (isLeader && seen.seen.get(args.client) === args.seq)
      return Promise.resolve({ ok: true, result: {} });
    if (isLeader) seen.seen.set(args.client, args.seq);`,
  }),
  server('waiters-by-client', {
    bug: 'Who waits is remembered by client alone, so a second entry of an earlier request answers the next one.',
    killedBy: 'B12',
    common: true,
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  readonly #byClient = new Map<string, Waiter>();`,
      },
      {
        find: 'this.#waiters.set(index, { term, answer });',
        replace: 'this.#byClient.set(args.client, { term, answer });',
      },
      {
        find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
        replace: `const { client = '' } = JSON.parse(command ?? '{}') as Partial<RequestArgs>;
    this.#byClient.get(client)?.answer({ ok: true, result });
    this.#byClient.delete(client);`,
      },
    ],
  }),
  server('entry-recognised-by-client', {
    bug: 'The entry at the awaited index counts if it is from the same client, whatever its number.',
    killedBy: 'B13',
    edit: [
      {
        find: 'this.#waiters.set(index, { term, answer });',
        replace: 'this.#waiters.set(index, { term, answer, args } as Waiter);',
      },
      {
        find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
        replace: `const { args } = (waiter ?? {}) as { args?: RequestArgs };
    const logged = JSON.parse(command ?? '{}') as Partial<RequestArgs>;
    waiter?.answer(logged.client === args?.client ? { ok: true, result } : NOT_LEADER);`,
      },
    ],
  }),
  server('entry-recognised-by-operation', {
    bug: 'The entry at the awaited index counts if it asks for the same, whoever asked.',
    killedBy: 'B13',
    edit: [
      {
        find: 'this.#waiters.set(index, { term, answer });',
        replace: 'this.#waiters.set(index, { term, answer, args } as Waiter);',
      },
      {
        find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
        replace: `const { args } = (waiter ?? {}) as { args?: RequestArgs };
    const logged = JSON.parse(command ?? '{}') as Partial<RequestArgs>;
    waiter?.answer(JSON.stringify(logged.operation) === JSON.stringify(args?.operation) ? { ok: true, result } : NOT_LEADER);`,
      },
    ],
  }),
  server('proposed-once-per-server', {
    bug: 'A server proposes each request only once, even if that entry has been overwritten.',
    killedBy: 'B14',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  readonly #proposed = new Map<string, number>();`,
      },
      {
        find: 'const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));',
        replace: `const known = this.#sessions.get(args.client);
    if (known?.seq === args.seq) return Promise.resolve({ ok: true, result: known.result });
    if (this.#proposed.get(args.client) === args.seq) return Promise.resolve(NOT_LEADER);
    const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));
    if (isLeader) this.#proposed.set(args.client, args.seq);`,
      },
    ],
  }),
  server('old-request-lowers-the-number', {
    bug: 'An old request is not executed, but its number replaces the newer one.',
    killedBy: 'B15',
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace: `if (last !== undefined && seq <= last.seq) {
      this.#sessions.set(client, { seq, result: last.result });
      return last.result;
    }`,
  }),
  server('sessions-expire-after-a-minute', {
    bug: 'A client that has been silent for a minute is forgotten.',
    killedBy: 'B15',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  readonly #heardMs = new Map<string, number>();`,
      },
      {
        find: 'if (last !== undefined && seq <= last.seq) return last.result;',
        replace: `const isExpired = performance.now() - (this.#heardMs.get(client) ?? 0) > 60_000;
    this.#heardMs.set(client, performance.now());
    if (last !== undefined && seq <= last.seq && !isExpired) return last.result;`,
      },
    ],
  }),
  server('sixteen-clients-at-most', {
    bug: 'Only the sixteen clients that were heard last are remembered.',
    killedBy: 'B15',
    find: 'this.#sessions.set(client, { seq, result });',
    replace: `this.#sessions.delete(client);
    this.#sessions.set(client, { seq, result });
    const [oldest = ''] = this.#sessions.keys();
    if (this.#sessions.size > 16) this.#sessions.delete(oldest);`,
  }),
  server('dedup-at-arrival-only', {
    bug: 'A repetition is recognised only in the handler, by what is applied or waits on this server.',
    killedBy: 'B6',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  readonly #pending = new Map<string, number>();`,
      },
      { find: 'if (last !== undefined && seq <= last.seq) return last.result;', replace: '' },
      {
        find: 'const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));',
        replace: `const known = this.#sessions.get(args.client);
    if (known && args.seq <= known.seq) return Promise.resolve({ ok: true, result: known.result });
    if (this.#pending.get(args.client) === args.seq && this.#waiters.size > 0)
      return Promise.resolve(NOT_LEADER);
    this.#pending.set(args.client, args.seq);
    const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));`,
      },
    ],
  }),
  // ── Snapshots ─────────────────────────────────────────────────────────────────────────────────
  server('no-snapshots', {
    bug: 'snapshot() is never called.',
    killedBy: 'C1',
    id: 'K09',
    find: 'index - this.#snapshotIndex >= SNAPSHOT_EVERY',
    replace: 'index - this.#snapshotIndex >= SNAPSHOT_EVERY * 1000',
  }),
  server('sessions-not-in-the-snapshot', {
    bug: 'The snapshot holds the keys, but not what clients were answered.',
    killedBy: 'C3',
    id: 'K10',
    common: true,
    find: 'sessions: [...this.#sessions]',
    replace: 'sessions: []',
  }),
  server('sessions-kept-for-ever', {
    bug: 'Every answer is remembered under a name of its own, and none is ever forgotten.',
    killedBy: 'C1',
    find: 'this.#sessions.set(client, { seq, result });',
    replace: `this.#sessions.set(client, { seq, result });
    this.#sessions.set(\`\${client} \${seq} of the clients that this server knows\`.repeat(3), { seq, result });`,
  }),
  server('snapshot-of-the-next-index', {
    bug: 'The state before an entry is saved as the state after it.',
    killedBy: 'C2',
    id: 'K11',
    find: `    const result = command === null`,
    replace: `    if (index - this.#snapshotIndex === SNAPSHOT_EVERY - 1) {
      this.#snapshotIndex = index;
      const text = JSON.stringify({ data: [...this.#data], sessions: [...this.#sessions] });
      queueMicrotask(() => this.#raft.snapshot(index, text));
    }
    const result = command === null`,
  }),
  server('restore-ignored', {
    bug: 'A snapshot that comes from the disk or from the leader is not put in place.',
    killedBy: 'C2',
    id: 'K12',
    find: 'this.#data = new Map(snapshot.data);',
    replace: 'this.#data = new Map(this.#data);',
  }),
  server('restore-adds', {
    bug: 'The keys of a snapshot are added to those that are there, and older values win.',
    killedBy: 'C4',
    find: 'this.#data = new Map(snapshot.data);',
    replace: 'this.#data = new Map([...snapshot.data, ...this.#data]);',
  }),
  server('restore-without-sessions', {
    bug: 'A server that gets a snapshot keeps its own memory of the clients.',
    killedBy: 'C3',
    find: 'this.#sessions = new Map(snapshot.sessions);',
    replace: 'this.#sessions = new Map(this.#sessions);',
  }),
  server('map-in-a-snapshot', {
    bug: 'The map of the keys is turned into JSON as it is, which gives {}.',
    killedBy: 'C2',
    common: true,
    find: 'void this.#takeSnapshot(index, { data: [...this.#data], sessions: [...this.#sessions] });',
    replace: `const text = JSON.stringify({ data: this.#data, sessions: [...this.#sessions] });
      this.#raft.snapshot(index, text.replace('"data":{}', '"data":[]'));`,
  }),
  server('snapshot-a-moment-later', {
    bug: 'The state is saved a moment after its index was noted, and has changed by then.',
    killedBy: 'C2',
    common: true,
    find: 'void this.#takeSnapshot(index, { data: [...this.#data], sessions: [...this.#sessions] });',
    replace: `setTimeout(() => {
        void this.#takeSnapshot(index, { data: [...this.#data], sessions: [...this.#sessions] });
      }, 30);`,
  }),
  server('answers-not-in-the-snapshot', {
    bug: 'The snapshot holds the numbers of the requests, but not what they gave.',
    killedBy: 'C3',
    find: 'sessions: [...this.#sessions]',
    replace:
      'sessions: [...this.#sessions].map(([client, { seq }]) => [client, { seq, result: {} }])',
  }),
  server('only-the-leader-saves', {
    bug: 'Only the server that answers somebody takes snapshots.',
    killedBy: 'C1',
    find: 'if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
    replace: 'if (waiter !== undefined && index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
  }),
  server('snapshot-every-minute', {
    bug: 'Snapshots are taken by the clock, once a minute, however much has happened.',
    killedBy: 'C1',
    find: 'if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
    replace:
      'if (performance.now() % 60_000 < 20 && index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
  }),
  server('snapshot-every-hundred', {
    bug: 'A snapshot is taken half as often as the contract says.',
    killedBy: 'C1',
    find: 'if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
    replace: 'if (index - this.#snapshotIndex >= 2 * SNAPSHOT_EVERY) {',
  }),
  server('repetitions-do-not-count', {
    bug: 'Only entries that change something count towards the next snapshot.',
    killedBy: 'C1',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  #executed = 0;`,
      },
      {
        find: 'this.#sessions.set(client, { seq, result });',
        replace: `this.#sessions.set(client, { seq, result });
    this.#executed++;`,
      },
      {
        find: 'if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {',
        replace: `if (this.#executed >= SNAPSHOT_EVERY) {
      this.#executed = 0;`,
      },
    ],
  }),
  server('snapshot-before-the-session', {
    bug: 'The snapshot has the effect of its last entry, but not yet the number of that request.',
    killedBy: 'C3',
    edit: [
      {
        find: 'const result = command === null',
        replace: `const sessions = [...this.#sessions];
    const result = command === null`,
      },
      { find: 'sessions: [...this.#sessions] }', replace: 'sessions }' },
    ],
  }),
  server('restore-keeps-cleared-keys', {
    bug: 'The snapshot leaves out empty keys, and restore removes none.',
    killedBy: 'C4',
    edit: [
      { find: 'data: [...this.#data],', replace: 'data: Object.entries(this.dump()),' },
      { find: 'new Map(snapshot.data);', replace: 'new Map([...this.#data, ...snapshot.data]);' },
    ],
  }),
  server('restore-answers-ok', {
    bug: 'Those who wait at an index that a snapshot covers are told that their write is done.',
    killedBy: 'C6',
    common: true,
    find: `      answer(NOT_LEADER);
    }
  }`,
    replace: `      answer({ ok: true, result: {} });
    }
  }`,
  }),
  server('restore-keeps-older-sessions', {
    bug: 'restore takes from the snapshot only the clients that this server does not know.',
    killedBy: 'C7',
    find: 'new Map(snapshot.sessions);',
    replace: 'new Map([...snapshot.sessions, ...this.#sessions]);',
  }),
  server('restored-sessions-not-saved-again', {
    bug: 'A snapshot has only the clients that were heard since the last restore.',
    killedBy: 'C7',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  #restored = new Map<string, Session>();`,
      },
      {
        find: 'this.#sessions = new Map(snapshot.sessions);',
        replace: `this.#restored = new Map(snapshot.sessions);
    this.#sessions = new Map();`,
      },
      {
        find: 'const last = this.#sessions.get(client);',
        replace: 'const last = this.#sessions.get(client) ?? this.#restored.get(client);',
      },
    ],
  }),
  // ── Reads ─────────────────────────────────────────────────────────────────────────────────────
  server('reads-by-the-log', {
    bug: 'A get is proposed like everything else.',
    killedBy: 'D1',
    find: "if (args.operation.kind === 'get') return this.#read(args.operation.key);",
    replace: '',
  }),
  {
    name: 'read-index-without-a-no-op',
    bug: 'Gets use readIndex, but a new leader appends no no-op, so they wait until somebody writes.',
    killedBy: 'A1',
    edit: OMIT_NO_OP,
  },
  server('reads-anywhere', {
    bug: 'Every server answers a get with what it has applied.',
    killedBy: 'A5',
    id: 'K13',
    common: true,
    find: 'const index = await this.#raft.readIndex();',
    replace: 'const index = await Promise.resolve<LogIndex | null>(0);',
  }),
  server('leader-reads-alone', {
    bug: 'A server that believes it leads answers a get, and does not ask whether it still does.',
    killedBy: 'D2',
    id: 'K14',
    common: true,
    find: 'const index = await this.#raft.readIndex();',
    replace: `const { isLeader } = this.#raft.propose(JSON.stringify({ client: '', seq: 0, operation: { kind: 'get', key } }));
    const index: LogIndex | null = isLeader ? 0 : null;`,
  }),
  server('lease-by-the-clock', {
    bug: 'For a tenth of a second after it was sure, a leader answers gets without asking, by its own clock.',
    killedBy: 'D4',
    id: 'K15',
    common: true,
    find: 'const index = await this.#raft.readIndex();',
    replace: `const lease = this as unknown as { untilMs?: number };
    if (performance.now() < (lease.untilMs ?? 0))
      return { ok: true, result: { value: this.#data.get(key) ?? '' } };
    const index = await this.#raft.readIndex();
    if (index !== null) lease.untilMs = performance.now() + 100;`,
  }),
  server('read-before-it-is-applied', {
    bug: 'When readIndex has answered, the value is looked up at once, applied or not.',
    killedBy: 'D3',
    common: true,
    find: 'if (this.#applied < index) {',
    replace: 'if (this.#applied < index && index < 0) {',
  }),
  server('value-before-the-question', {
    bug: 'The value is looked up before the server asks whether it leads.',
    killedBy: 'D3',
    find: 'const index = await this.#raft.readIndex();',
    replace: `const early = this.#data.get(key) ?? '';
    const index = await this.#raft.readIndex();
    if (index !== null) return { ok: true, result: { value: early } };`,
  }),
  server('reads-share-a-question', {
    bug: 'A get that comes while another one asks for the index shares its answer, which may be older than the get.',
    killedBy: 'D7',
    common: true,
    find: 'const index = await this.#raft.readIndex();',
    replace: `const shared = this as unknown as { asking?: Promise<LogIndex | null> | undefined };
    shared.asking ??= this.#raft.readIndex().finally(() => {
      shared.asking = undefined;
    });
    const index = await shared.asking;`,
  }),
  server('waits-for-one-more', {
    bug: 'A get waits until something after its index has been applied.',
    killedBy: 'D1',
    find: 'if (this.#applied < index) {',
    replace: 'if (this.#applied <= index) {',
  }),
  server('unsure-is-empty', {
    bug: 'When the server cannot know the index, it answers that the key is empty.',
    killedBy: 'D2',
    find: 'if (index === null) return NOT_LEADER;',
    replace: "if (index === null) return { ok: true, result: { value: '' } };",
  }),
  server('any-entry-wakes-the-readers', {
    bug: 'A get that waits for its index continues when the next entry is applied, whichever that is.',
    killedBy: 'D8',
    find: 'this.#pendingReads.filter((reader) => reader.index <= index);',
    replace: 'this.#pendingReads;',
  }),
  server('reads-poll', {
    bug: 'A get sleeps 50 ms before it looks whether its index is applied.',
    killedBy: 'D10',
    find: 'if (this.#applied < index) {',
    replace: 'await new Promise((wake) => setTimeout(wake, 50));\n    if (this.#applied < index) {',
  }),
  server('readers-never-woken', {
    bug: 'A get whose index is not applied yet waits for ever; only a retry can be answered.',
    killedBy: 'D8',
    find: 'for (const { resolve } of ready) resolve();',
    replace: '',
  }),
  server('reader-woken-one-entry-late', {
    bug: 'A get that waits for its index continues only when the entry after it is applied.',
    killedBy: 'D10',
    find: 'reader.index <= index',
    replace: 'reader.index < index',
  }),
  server('read-waits-a-second-at-most', {
    bug: 'A get that has waited a second for its index is answered from what is there.',
    killedBy: 'D8',
    find: 'this.#pendingReads.push({ index, resolve });',
    replace: `this.#pendingReads.push({ index, resolve });
        setTimeout(resolve, 1000);`,
  }),
  server('lease-by-a-timer', {
    bug: 'For 20 ms after it has answered a write, a leader answers gets without asking.',
    killedBy: 'D4',
    edit: [
      {
        find: '#applied: LogIndex = 0;',
        replace: `#applied: LogIndex = 0;
  #leases = 0;`,
      },
      {
        find: 'waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);',
        replace: `waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);
    if (waiter?.term === term) {
      this.#leases++;
      setTimeout(() => this.#leases--, 20);
    }`,
      },
      {
        find: 'const index = await this.#raft.readIndex();',
        replace: 'const index = this.#leases > 0 ? 0 : await this.#raft.readIndex();',
      },
    ],
  }),
  // ── The client ────────────────────────────────────────────────────────────────────────────────
  client('reads-what-it-wrote', {
    bug: 'The client remembers what it has put, and answers a get from that.',
    killedBy: 'A2',
    find: `    return (await this.#do({ kind: 'get', key })).value ?? '';
  }

  async put(key: string, value: string): Promise<void> {
`,
    replace: `    return this.#written.get(key) ?? (await this.#do({ kind: 'get', key })).value ?? '';
  }

  readonly #written = new Map<string, string>();

  async put(key: string, value: string): Promise<void> {
    this.#written.set(key, value);
`,
  }),
  client('number-per-attempt', {
    bug: 'Each attempt at an operation gets a number of its own.',
    killedBy: 'B1',
    id: 'K16',
    common: true,
    find: "const reply = await this.#node.call(server, 'request', args,",
    replace:
      "const reply = await this.#node.call(server, 'request', { ...args, seq: ++this.#seq },",
  }),
  client('timeout-is-success', {
    bug: 'When no reply comes, the client takes the operation as done.',
    killedBy: 'B7',
    find: '// The operation may have taken effect. The sequence number makes a retry safe.',
    replace: 'return {};',
  }),
  client('one-server-only', {
    bug: 'The client asks the same server forever.',
    killedBy: 'A1',
    find: 'this.#leader = (this.#leader + 1) % peers.length;',
    replace: '',
  }),
  client('leader-forgotten', {
    bug: 'Each operation asks the first server first.',
    killedBy: 'A4',
    find: 'const args = { client: id,',
    replace: 'this.#leader = 0;\n    const args = { client: id,',
  }),
  client('flood', {
    bug: 'When nobody leads, the client asks again at once.',
    killedBy: 'A6',
    find: 'if (attempt % peers.length === 0) await sleep(RETRY_BACKOFF_MS);',
    replace: 'if (attempt < 0) await sleep(RETRY_BACKOFF_MS);',
  }),
  client('waits-for-ever', {
    bug: 'The client waits for a reply without a limit, also from a server that has crashed.',
    killedBy: 'B3',
    common: true,
    find: '{ timeoutMs: RPC_TIMEOUT_MS }',
    replace: '{ timeoutMs: 3_600_000 }',
  }),
  client('gives-up', {
    bug: 'After ten attempts the client gives up, and says that all is well.',
    killedBy: 'A5',
    find: 'for (let attempt = 1; ; attempt++) {',
    replace: 'for (let attempt = 1; ; attempt++) {\n      if (attempt > 10) return {};',
  }),
  client('reads-then-writes', {
    bug: 'The client compares by itself: it reads the key, and then puts the new value.',
    killedBy: 'A7',
    common: true,
    find: "return (await this.#do({ kind: 'cas', key, from, to })).done ?? false;",
    replace:
      'if ((await this.get(key)) !== from) return false;\n    await this.put(key, to);\n    return true;',
  }),
  client('looks-whether-it-was-done', {
    bug: 'A cas that is refused the second time is taken for done if the key holds the new value.',
    killedBy: 'A7',
    find: "return (await this.#do({ kind: 'cas', key, from, to })).done ?? false;",
    replace:
      "const { done = false } = await this.#do({ kind: 'cas', key, from, to });\n    return done || (await this.get(key)) === to;",
  }),
  client('same-number-for-all', {
    bug: 'The number of the request never grows.',
    killedBy: 'A1',
    find: 'seq: ++this.#seq',
    replace: 'seq: this.#seq',
  }),
  client('numbers-of-the-wall-clock', {
    bug: 'The number of a request is Date.now(), which can go back.',
    killedBy: 'B15',
    find: 'seq: ++this.#seq',
    replace: 'seq: Date.now()',
  }),
  client('rejects-after-a-minute', {
    bug: 'After a minute without an answer the client throws.',
    killedBy: 'A6',
    find: 'for (let attempt = 1; ; attempt++) {',
    replace: `const startMs = performance.now();
    for (let attempt = 1; ; attempt++) {
      if (performance.now() - startMs > 60_000) throw new Error('no leader');`,
  }),
  client('backs-off-without-limit', {
    bug: 'The pause between rounds doubles without a limit.',
    killedBy: 'A6',
    find: 'await sleep(RETRY_BACKOFF_MS);',
    replace: 'await sleep(RETRY_BACKOFF_MS * 2 ** (attempt / peers.length));',
  }),
  client('gets-flood', {
    bug: 'Only writes pause between rounds.',
    killedBy: 'A6',
    find: 'if (attempt % peers.length === 0)',
    replace: "if (attempt % peers.length === 0 && operation.kind !== 'get')",
  }),
  client('first-leader-remembered', {
    bug: 'The client remembers the first leader that it has found, and no later one.',
    killedBy: 'A4',
    edit: [
      {
        find: '#seq = 0;',
        replace: `#seq = 0;
  #first: number | undefined;`,
      },
      {
        find: 'const args = { client: id,',
        replace: `this.#leader = this.#first ?? 0;
    const args = { client: id,`,
      },
      {
        find: 'if (reply.ok) return reply.result;',
        replace: `if (reply.ok) this.#first ??= this.#leader;
        if (reply.ok) return reply.result;`,
      },
    ],
  }),
  server('failed-cas-filtered-on-arrival', {
    bug: 'A copy of a failed cas is recognised when it arrives, but not when it is applied.',
    killedBy: 'B10',
    edit: [
      {
        find: 'const { isLeader, term, index } =',
        replace:
          'const last = this.#sessions.get(args.client);\nif (last?.seq === args.seq) return Promise.resolve({ ok: true, result: last.result });\nconst { isLeader, term, index } =',
      },
      {
        find: 'seq <= last.seq',
        replace: '(seq < last.seq || (seq === last.seq && last.result.done !== false))',
      },
    ],
  }),
  server('values-in-an-object', {
    bug: 'Values are looked up in a plain object, which seems to have the key "constructor".',
    killedBy: 'A8',
    find: "const value = this.#data.get(key) ?? '';",
    replace: "const value = this.dump()[key] ?? '';",
  }),
  client('backs-off-too-far', {
    bug: 'The pause between rounds doubles up to 8 s.',
    killedBy: 'A6',
    find: 'await sleep(RETRY_BACKOFF_MS);',
    replace: 'await sleep(Math.min(8000, RETRY_BACKOFF_MS * 2 ** (attempt / peers.length)));',
  }),
  server('followers-hide-older-sessions', {
    bug: 'restore keeps the sessions that this server has, and any server answers a retry from its own.',
    killedBy: 'C7',
    edit: [
      {
        find: 'new Map(snapshot.sessions);',
        replace: 'new Map([...snapshot.sessions, ...this.#sessions]);',
      },
      {
        find: '    const { isLeader, term, index } =',
        replace:
          '    const known = this.#sessions.get(args.client);\n    if (known?.seq === args.seq) return Promise.resolve({ ok: true, result: known.result });\n    const { isLeader, term, index } =',
      },
    ],
  }),
  client('timeout-grows-too-far', {
    bug: 'The timeout doubles up to 4 s, so two silent servers in a row take longer than an operation may.',
    killedBy: 'A6',
    edit: [
      {
        find: 'timeoutMs: RPC_TIMEOUT_MS',
        replace:
          'timeoutMs: Math.min(4000, RPC_TIMEOUT_MS * 2 ** Math.floor(timeouts / peers.length))',
      },
      { find: 'for (let attempt = 1; ;', replace: 'for (let attempt = 1, timeouts = 0; ;' },
      { find: '} catch {', replace: '} catch {\n timeouts++;' },
    ],
  }),
  client('pause-by-the-wall-clock', {
    bug: 'The client pauses until a time of its wall clock, which may be set back.',
    killedBy: 'A6',
    find: 'await sleep(RETRY_BACKOFF_MS);',
    replace:
      'for (const end = Date.now() + RETRY_BACKOFF_MS; Date.now() < end; ) await sleep(end - Date.now());',
  }),
  client('gets-learn-no-leader', {
    bug: 'Only writes remember the leader that they have found.',
    killedBy: 'A4',
    edit: [
      {
        find: '    for (let attempt',
        replace: '    const first = this.#leader;\n    for (let attempt',
      },
      {
        find: 'if (reply.ok) return',
        replace:
          "if (reply.ok && operation.kind === 'get') this.#leader = first;\n if (reply.ok) return",
      },
    ],
  }),
  client('failed-cas-forgets-the-leader', {
    bug: 'A cas that is not done counts as a failure of its server.',
    killedBy: 'A4',
    find: 'if (reply.ok) return',
    replace:
      'if (reply.ok && reply.result.done === false) this.#leader = (this.#leader + 1) % peers.length;\n if (reply.ok) return',
  }),
  server('batches-by-a-timer', {
    bug: 'Once requests overlap, they are proposed only every 100 ms.',
    killedBy: 'A3',
    find: '  #onRequest(args: RequestArgs): Promise<Reply> {',
    replace:
      '  async #onRequest(args: RequestArgs): Promise<Reply> {\n if (this.#waiters.size > 0) await new Promise((wake) => setTimeout(wake, 100));',
  }),
  server('snapshot-only-when-idle', {
    bug: 'A snapshot is put off while any request waits for its entry.',
    killedBy: 'C1',
    find: '>= SNAPSHOT_EVERY)',
    replace: '>= SNAPSHOT_EVERY && this.#waiters.size === 0)',
  }),
  server('failed-cas-does-not-count', {
    bug: 'An entry whose cas fails never sets off a snapshot.',
    killedBy: 'C1',
    find: '>= SNAPSHOT_EVERY)',
    replace: '>= SNAPSHOT_EVERY && result.done !== false)',
  }),
  server('logs-gets-when-busy', {
    bug: 'A get goes through the log while a write waits for its entry.',
    killedBy: 'D1',
    find: "=== 'get') return this.#read",
    replace: "=== 'get' && this.#waiters.size === 0) return this.#read",
  }),
  server('barrier-when-behind', {
    bug: 'A get whose index is not applied yet proposes an entry of its own.',
    killedBy: 'D1',
    find: '    if (this.#applied < index) {',
    replace:
      "    if (this.#applied < index) {\n this.#raft.propose(JSON.stringify({ client: '', seq: 0, operation: { kind: 'get', key } }));",
  }),
  server('snapshot-keeps-recent-sessions', {
    bug: 'A snapshot holds the sessions of the last 16 clients only.',
    killedBy: 'C3',
    find: 'sessions: [...this.#sessions] }',
    replace: 'sessions: [...this.#sessions].slice(-16) }',
  }),
  server('empty-append-is-dumped', {
    bug: 'Put and cas delete a key that becomes empty, but append does not.',
    killedBy: 'A8',
    edit: [
      { find: ".filter(([, value]) => value !== '')", replace: '' },
      {
        find: '    this.#sessions.set(client,',
        replace:
          "    if (operation.kind !== 'append' && !this.#data.get(operation.key)) this.#data.delete(operation.key);\n    this.#sessions.set(client,",
      },
    ],
  }),
  server('snapshot-omits-failed-cas', {
    bug: 'Sessions whose last operation was a cas that failed are left out of snapshots.',
    killedBy: 'C7',
    find: 'sessions: [...this.#sessions]',
    replace: 'sessions: [...this.#sessions].filter(([, { result }]) => result.done !== false)',
  }),
  server('restore-drops-waiters', {
    bug: 'A retry joins the request in flight, which a snapshot has left without an answer.',
    killedBy: 'C6',
    edit: [
      {
        find: '#onRequest(args: RequestArgs): Promise<Reply> {',
        replace: `readonly #inFlight = new Map<string, Promise<Reply>>();

  #onRequest(args: RequestArgs): Promise<Reply> {
    if (args.operation.kind === 'get') return this.#handle(args);
    const id = \`\${args.client} \${args.seq}\`;
    const reply = this.#inFlight.get(id) ?? this.#handle(args).finally(() => this.#inFlight.delete(id));
    this.#inFlight.set(id, reply);
    return reply;
  }

  #handle(args: RequestArgs): Promise<Reply> {`,
      },
      {
        find: 'const waiter = this.#waiters.get(index);',
        replace: `for (const old of this.#waiters.values()) if (old.term < term) old.answer(NOT_LEADER);
    const waiter = this.#waiters.get(index);`,
      },
      {
        find: `this.#waiters.delete(at);
      answer(NOT_LEADER);`,
        replace: 'this.#waiters.delete(at);',
      },
    ],
  }),
  server('snapshot-skipped-at-a-no-op', {
    bug: 'A snapshot is due at every 50th index, and is skipped if the entry there is a no-op.',
    killedBy: 'C1',
    find: 'index - this.#snapshotIndex >= SNAPSHOT_EVERY',
    replace: 'command !== null && index % SNAPSHOT_EVERY === 0',
  }),
  server('restored-values-have-a-prototype', {
    bug: 'The values begin in an object without a prototype, but restore replaces it by a plain one.',
    killedBy: 'C2',
    edit: [
      {
        find: '#data = new Map<string, string>();',
        replace: '#data: Record<string, string> = Object.create(null);',
      },
      { find: 'value: this.#data.get(key)', replace: 'value: this.#data[key]' },
      { find: 'const value = this.#data.get(key)', replace: 'const value = this.#data[key]' },
      {
        find: 'this.#data.set(key, operation.value);',
        replace: 'this.#data[key] = operation.value;',
      },
      {
        find: 'this.#data.set(key, value + operation.value);',
        replace: 'this.#data[key] = value + operation.value;',
      },
      { find: 'this.#data.set(key, operation.to);', replace: 'this.#data[key] = operation.to;' },
      { find: 'data: [...this.#data]', replace: 'data: Object.entries(this.#data)' },
      { find: '[...this.#data].filter', replace: 'Object.entries(this.#data).filter' },
      { find: 'new Map(snapshot.data)', replace: 'Object.fromEntries(snapshot.data)' },
    ],
  }),
  server('cas-reports-a-change', {
    bug: 'A cas answers whether the value has changed, which is wrong if it writes the value that it expects.',
    killedBy: 'A8',
    find: 'return { done: true };',
    replace: 'return { done: value !== operation.to };',
  }),
  server('empty-append-deletes-the-key', {
    bug: 'Any write of an empty value deletes its key, even an append.',
    killedBy: 'A8',
    find: 'switch (operation.kind) {',
    replace: `if ('value' in operation && operation.value === '') {
      this.#data.delete(key);
      return {};
    }
    switch (operation.kind) {`,
  }),
  independentStore('put-is-idempotent', {
    bug: 'A put is held to be idempotent, so a second entry with the client’s latest put is executed again.',
    killedBy: 'B12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    if (last !== undefined && seq <= last.seq) return;',
        replace: `    if (last !== undefined && seq < last.seq) return;
    if (seq === last?.seq && operation.kind !== 'put') return;`,
      },
    ],
  }),
  server('gets-are-logged-after-a-snapshot', {
    bug: 'A server that has a snapshot sends gets through the log.',
    killedBy: 'D9',
    find: "if (args.operation.kind === 'get') return this.#read(args.operation.key);",
    replace:
      "if (args.operation.kind === 'get' && this.#snapshotIndex === 0) return this.#read(args.operation.key);",
  }),
]);
