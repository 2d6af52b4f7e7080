/**
 * Correct implementations that choose differently where the contract allows it, as edits of the
 * reference solution. No scenario may fail them.
 */
import type { Variant } from 'faultlab';

const editsIn = (name: string) => (find: string, replace: string) => ({
  file: name,
  find,
  replace,
});
const client = editsIn('client.ts');
const lock = editsIn('lock.ts');
const lease = editsIn('lease.ts');

/** Makes a method throw unless `condition` holds when it is called. */
const addPrecondition = (edit: typeof lock, signature: string, condition: string, extraCode = '') =>
  edit(
    signature,
    `${signature}\n    if (!(${condition})) throw new Error(${JSON.stringify(`not so: ${condition}`)});${extraCode}`,
  );

/** Makes the methods of an instance throw when two of their calls overlap. */
const oneCallAtATime = (edit: typeof lock, methods: readonly string[]) =>
  edit(
    'this.#kv = kv;',
    `this.#kv = kv;
    let isBusy = false;
    for (const name of ${JSON.stringify(methods)}) {
      const method = this[name].bind(this);
      this[name] = async () => {
        if (isBusy) throw new Error('two calls at a time');
        isBusy = true;
        return method().finally(() => { isBusy = false; });
      };
    }`,
  );

const variants: readonly Variant[] = [
  {
    name: 'hasty-client',
    what: 'The client at first waits only 80 ms for a reply.',
    edit: [client('TIMEOUT_MS_MIN = 150;', 'TIMEOUT_MS_MIN = 80;')],
  },
  {
    name: 'patient-client',
    what: 'The client at first waits half a second for a reply.',
    edit: [client('TIMEOUT_MS_MIN = 150;', 'TIMEOUT_MS_MIN = 500;')],
  },
  {
    name: 'even-pace',
    what: 'The client always pauses for 150 ms after a failure, with no growth and no randomness.',
    edit: [client('await sleep(backoffMs * (0.5 + Math.random()));', 'await sleep(150);')],
  },
  {
    name: 'lock-polls-evenly',
    what: 'A client that waits for the lock looks every 100 ms.',
    edit: [lock('await sleep(waitMs * (0.5 + Math.random()));', 'await sleep(100);')],
  },
  {
    name: 'lock-of-unique-claims',
    what: 'The lock holds a name that is new for each turn, so that an old claim is never taken for a new one.',
    edit: [
      lock('  readonly #owner: string;\n', '  #owner: string;\n  #turns = 0;\n'),
      lock(
        'let waitMs = WAIT_MS_MIN;',
        "this.#owner = [this.#owner.split('#')[0], ++this.#turns].join('#');\n    let waitMs = WAIT_MS_MIN;",
      ),
    ],
  },
  {
    name: 'lease-polls-slowly',
    what: 'A client that waits for a lease looks every 120 ms.',
    edit: [lease('const POLL_MS = 40;', 'const POLL_MS = 120;')],
  },
  {
    name: 'lock-polls-every-second',
    what: 'A client that waits for the lock looks once a second.',
    edit: [lock('await sleep(waitMs * (0.5 + Math.random()));', 'await sleep(1000);')],
    mayFail: { C6: 'With thirty looks in all, a client may get fewer than five turns.' },
  },
  {
    name: 'tokens-from-zero',
    what: 'The first fencing token is 0.',
    edit: [lease('const token = version + 1;', 'const token = version;')],
  },
  {
    name: 'tokens-count-holders',
    what: 'The fencing token is one more than that of the last holder, which stays under the key.',
    edit: [lease('const token = version + 1;', 'const token = state.token + 1;')],
  },
  {
    name: 'tokens-with-gaps',
    what: 'Fencing tokens grow by ten.',
    edit: [lease('const token = version + 1;', 'const token = (version + 1) * 10;')],
  },
  {
    name: 'renewal-in-doubt-is-false',
    what: 'A renewal that is answered with maybe gives the lease up.',
    edit: [
      lease(
        'return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);',
        `const next = { ...state, heartbeatSeq: ++this.#heartbeatSeq };
    const { ok } = await this.#kv.put(this.#name, JSON.stringify(next), version);
    this.#heldLease = ok ? { state: next, version: version + 1 } : undefined;
    return ok;`,
      ),
    ],
  },
  {
    name: 'lock-with-a-queue',
    what: 'The key lists the clients that want the lock, and the first one holds it, even while it is cut off.',
    edit: [
      lock(
        '',
        `import { sleep } from 'faultlab/node';
export default class Lock {
  constructor(private kv, private options) {}
  async acquire() {
    const { name, owner } = this.options;
    for (;;) {
      const { queue, version } = await this.read();
      if (queue[0] === owner) return;
      if (queue.includes(owner)) await sleep(100);
      else await this.kv.put(name, JSON.stringify([...queue, owner]), version);
    }
  }
  async release() {
    const { name, owner } = this.options;
    for (;;) {
      const { queue, version } = await this.read();
      if (queue[0] !== owner) return;
      if ((await this.kv.put(name, JSON.stringify(queue.slice(1)), version)).ok) return;
    }
  }
  async read() {
    const { ok, value, version } = await this.kv.get(this.options.name);
    return ok ? { queue: JSON.parse(value), version } : { queue: [], version: 0 };
  }
}`,
      ),
    ],
  },
  {
    name: 'strict',
    what: 'It throws when the grader breaks a promise of the contract.',
    edit: [
      addPrecondition(client, 'Promise<PutResult> {', 'Number.isInteger(version) && version >= 0'),
      oneCallAtATime(lock, ['acquire', 'release']),
      lock('  readonly #owner: string;\n', '  readonly #owner: string;\n  #isWanted = false;\n'),
      addPrecondition(
        lock,
        'acquire(): Promise<void> {',
        '!this.#isWanted',
        'this.#isWanted = true;',
      ),
      addPrecondition(
        lock,
        'release(): Promise<void> {',
        'this.#isWanted',
        'this.#isWanted = false;',
      ),
      oneCallAtATime(lease, ['acquire', 'renew', 'release']),
      addPrecondition(
        lease,
        'Promise<number> {',
        'this.#leaseMs >= 500 && this.#leaseMs <= 20_000',
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Numbers its puts so that it never answers maybe, queues for the lock, and renews a lease without reading it.',
    edit: [
      {
        file: 'server.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/server.ts';\nexport { default } from './alternatives/independent/server.ts';",
      },
      {
        file: 'client.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/client.ts';\nexport { default } from './alternatives/independent/client.ts';",
      },
      {
        file: 'lock.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/lock.ts';\nexport { default } from './alternatives/independent/lock.ts';",
      },
      {
        file: 'lease.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/lease.ts';\nexport { default } from './alternatives/independent/lease.ts';",
      },
      {
        file: 'storage.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/storage.ts';\nexport { default } from './alternatives/independent/storage.ts';",
      },
    ],
  },
  {
    name: 'timeout-up-to-1024-ms',
    what: 'The timeout of the client doubles from 128 ms to 1024 ms.',
    edit: [
      { file: 'client.ts', find: 'TIMEOUT_MS_MIN = 150;', replace: 'TIMEOUT_MS_MIN = 128;' },
      { file: 'client.ts', find: 'TIMEOUT_MS_MAX = 1500;', replace: 'TIMEOUT_MS_MAX = 1024;' },
    ],
  },
];

export default variants;
