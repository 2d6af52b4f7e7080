/**
 * Correct implementations that choose differently where the contract allows it: edits of the
 * reference solution, two alternative replicas and an independent solution. No scenario may fail
 * them.
 */
import type { Variant } from 'faultlab';

const editsIn = (name: string) => (find: string, replace: string) => ({
  file: name,
  find,
  replace,
});
const choose = editsIn('choose.ts');
const client = editsIn('client.ts');
const primary = editsIn('primary.ts');
const replica = editsIn('replica.ts');
const store = editsIn('store.ts');
const wal = editsIn('wal.ts');

const HEARTBEAT_LINE = 'const HEARTBEAT_MS = 50;';
const TIMEOUT_LINE = 'const TIMEOUT_MS = 150;';
const BATCH_LINE = 'const BATCH = 100;';
const READ_SOURCE = `    try {
      const reply = await this.#node.call(replica, 'read', { key, version }, { timeoutMs });
      return reply.ok ? this.#observe(reply) : reply;
    } catch {
      return { ok: false, error: 'unavailable' };
    }`;

/** The edits that replace the reference replica by the one in another file. */
const useReplicaFrom = (name: string) => [
  replica(
    '/**\n * A replica, which is',
    `export { default } from './${name}';\n/**\n * A replica, which is`,
  ),
  replica('export default class Replica', 'export class FirstReplica'),
];

export const WRITE_BEHIND = useReplicaFrom('alternatives/write-behind/solution.ts');
export const FORWARDING = useReplicaFrom('alternatives/forwarding/solution.ts');
export const USE_INDEPENDENT_SOLUTION = ['store.ts', 'replica.ts', 'choose.ts', 'client.ts'].map(
  (file) => editsIn(file)('', `export { default } from './alternatives/independent/${file}';`),
);

const variants: readonly Variant[] = [
  {
    name: 'write-behind',
    what: 'Another replica, written from the handout alone: alternatives/write-behind/solution.ts.',
    edit: WRITE_BEHIND,
  },
  {
    name: 'forwarding',
    what: 'A third replica, whose followers pass puts on, and whose gets ask the view service: alternatives/forwarding/solution.ts.',
    edit: FORWARDING,
  },
  {
    name: 'independent',
    what: 'All parts, written from the handout alone: alternatives/independent/.',
    edit: USE_INDEPENDENT_SOLUTION,
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the grader does what the contract excludes.',
    edit: [
      replica(
        '  #servingEpoch = 0;',
        '  #servingEpoch = 0;\n  readonly #seen = new Set<string>();',
      ),
      replica(
        '  async start(): Promise<void> {',
        `  #once(what: string): void {
    if (this.#seen.has(what)) throw new Error(\`\${what} came twice\`);
    this.#seen.add(what);
  }

  async start(): Promise<void> {
    this.#once('start');`,
      ),
      replica(
        '    const ok = epoch > this.#promised;',
        "    this.#once('the fence of epoch ' + epoch);\n    const ok = epoch > this.#promised;",
      ),
      replica(
        '    const { index } = this.#newEntry(this.#promised, key, value);',
        `    if (key in {}) throw new Error('every object has the key ' + key);
    this.#once('the put ' + key + '=' + value);
    const { index } = this.#newEntry(this.#promised, key, value);`,
      ),
      replica(
        '        } catch {\n          // The next write',
        "        } catch (error) {\n          if ((error as { code: string }).code !== 'EIO') throw error;\n          // The next write",
      ),
      store(
        '    this.#isIntact = this.#recover();',
        "    if (this.#isStarted) throw new Error('start came twice');\n    this.#isStarted = true;\n    this.#isIntact = this.#recover();",
      ),
      store('  readonly #wal: Wal<Item>;', '  #isStarted = false;\n  readonly #wal: Wal<Item>;'),
    ],
  },
  {
    name: 'refuses-what-its-disk-refuses',
    what: 'A follower whose disk refuses an entry says so at once, with the last committed place.',
    edit: [
      ...FORWARDING,
      {
        file: 'alternatives/forwarding/solution.ts',
        find: 'if (firstNew >= 0) await this.#save(entries.slice(firstNew).map((entry) => ({ entry })));',
        replace: `if (firstNew >= 0) {
      try {
        await this.#wal.append(entries.slice(firstNew).map((entry) => ({ entry })));
      } catch {
        return this.#reply(false);
      }
    }`,
      },
    ],
  },
  {
    name: 'no-first-entry',
    what: 'A new primary begins with the first put; until then it answers no gets.',
    edit: [
      replica('  #servingEpoch = 0;', '  #servingEpoch = 0;\n  #promisedAtBoot = 0;'),
      replica(
        '    this.#resolveReady();\n',
        '    this.#promisedAtBoot = this.#promised;\n    this.#resolveReady();\n',
      ),
      replica('this.#log.last.epoch >= view.epoch', 'this.#promisedAtBoot >= view.epoch'),
      replica(
        "    const first = this.#newEntry(view.epoch, null, '');\n    await this.#write(first);\n",
        '    const { index } = this.#log.last;\n',
      ),
      replica('this.#primary.onDurable(first.index);', 'this.#primary.onDurable(index);'),
      primary('this.#firstIndex = log.last.index;', 'this.#firstIndex = log.last.index + 1;'),
    ],
  },
  {
    name: 'heartbeats-25',
    what: 'Heartbeats every 25 ms.',
    edit: [primary(HEARTBEAT_LINE, 'const HEARTBEAT_MS = 25;')],
  },
  {
    name: 'heartbeats-120',
    what: 'Heartbeats every 120 ms.',
    edit: [primary(HEARTBEAT_LINE, 'const HEARTBEAT_MS = 120;')],
  },
  {
    name: 'hasty-primary',
    what: 'The primary waits 50 ms for a reply.',
    edit: [primary(TIMEOUT_LINE, 'const TIMEOUT_MS = 50;')],
  },
  {
    name: 'patient-primary',
    what: 'The primary waits 300 ms for a reply.',
    edit: [primary(TIMEOUT_LINE, 'const TIMEOUT_MS = 300;')],
  },
  {
    name: 'one-by-one',
    what: 'One entry per request.',
    edit: [primary(BATCH_LINE, 'const BATCH = 1;')],
  },
  {
    name: 'all-at-once',
    what: 'A request carries all that the follower lacks.',
    edit: [primary(BATCH_LINE, 'const BATCH = 10_000;')],
  },
  {
    name: 'disk-first',
    what: 'The primary sends an entry only when it is on its own disk.',
    edit: [
      replica(
        '    primary.wakeReplicators();\n    void durable',
        '    void durable.then(() => primary.wakeReplicators());\n    void durable',
      ),
    ],
  },
  {
    name: 'gets-by-the-log',
    what: 'A get is an entry that changes nothing, and is answered when that is committed.',
    edit: [
      replica(
        "if (!(await primary.confirmLeadership())) return { ok: false, error: 'unavailable' };",
        `const { index } = this.#newEntry(this.#promised, null, '');
    void this.#write(this.#log.at(index) as Entry).then(() => primary.onDurable(index));
    primary.wakeReplicators();
    const isKnown = await Promise.race([primary.waitForCommit(index), sleep(400).then(() => false)]);
    if (!isKnown) return { ok: false, error: 'unavailable' };`,
      ),
    ],
  },
  {
    name: 'sync-gets-ask-nobody',
    what: 'In mode sync a get is answered at once: without this replica nobody else can acknowledge.',
    edit: [
      primary(
        "const isAsync = this.#view.mode === 'async';",
        "const isAsync = this.#view.mode !== 'quorum';",
      ),
    ],
  },
  {
    name: 'silent-when-deposed',
    what: 'A primary that is replaced does not answer its open puts.',
    edit: [primary('    for (const { done } of this.#waiting) done(false);\n', '')],
  },
  {
    name: 'last-of-equals',
    what: 'Of several with the most data the last is promoted.',
    edit: [choose('reports.toSorted(', '[...reports].reverse().toSorted(')],
  },
  {
    name: 'snapshot-of-the-base',
    what: 'A follower gets the snapshot that the log begins with, and entries from there.',
    edit: [
      replica(
        '        return { ...this.#log.positionAt(this.#applied), values: Object.fromEntries(this.#values) };',
        '        return this.#log.base;',
      ),
    ],
  },
  {
    name: 'reads-never-wait',
    what: 'A replica that is behind says so at once, and the client asks again.',
    edit: [
      replica('const READ_WAIT_MS = 200;', 'const READ_WAIT_MS = -1;'),
      client(
        READ_SOURCE,
        `const endMs = performance.now() + 1000;
    for (;;) {
      try {
        const reply = await this.#node.call(replica, 'read', { key, version }, { timeoutMs });
        if (reply.ok) return this.#observe(reply);
        if (performance.now() > endMs) return reply;
      } catch {
        if (performance.now() > endMs) return { ok: false, error: 'unavailable' };
      }
      await sleep(30);
    }`,
      ),
    ],
  },
  {
    name: 'knows-that-it-is-behind',
    what: 'A client that was told that a replica is behind says so by itself for 20 ms.',
    edit: [
      replica('const READ_WAIT_MS = 200;', 'const READ_WAIT_MS = -1;'),
      client(
        '  #version = 0;',
        '  #version = 0;\n  readonly #behindUntil = new Map<NodeId, number>();',
      ),
      client(
        READ_SOURCE,
        `if (performance.now() < (this.#behindUntil.get(replica) ?? 0)) {
      return { ok: false, error: 'behind' };
    }
    try {
      const reply = await this.#node.call(replica, 'read', { key, version }, { timeoutMs });
      if (reply.ok) return this.#observe(reply);
      this.#behindUntil.set(replica, performance.now() + 20);
      return reply;
    } catch {
      return { ok: false, error: 'unavailable' };
    }`,
      ),
    ],
  },
  {
    name: 'asks-rarely',
    what: 'The view service is asked every 120 ms.',
    edit: [replica('const ASK_EVERY_MS = 50;', 'const ASK_EVERY_MS = 120;')],
  },
  {
    name: 'log-anew-after-a-torn-tail',
    what: 'A torn tail is not cut off: the next write goes into a new log.',
    edit: [
      wal(
        'if (wholeBytes < bytes.length) await disk.truncate(file, wholeBytes);',
        'if (wholeBytes < bytes.length) this.#needsRewrite = true;',
      ),
    ],
  },
  {
    name: 'refuses-once-after-a-failed-fsync',
    what: 'Callers whose fsync failed are told so; the next write makes a new log.',
    edit: [
      wal(
        '      } catch {\n        this.#needsRewrite = true;',
        '      } catch (error) {\n        this.#needsRewrite = true;\n        throw error;',
      ),
    ],
  },
  {
    name: 'short-logs',
    what: 'The log is rewritten when it exceeds 6 KiB.',
    edit: [wal('const LOG_BYTES_MIN = 16 * 1024;', 'const LOG_BYTES_MIN = 6 * 1024;')],
  },
  {
    name: 'pings',
    what: 'Replicas also call an RPC of their own, without arguments or a result.',
    edit: [
      {
        file: 'replica.ts',
        find: "    node.serve('fence',",
        replace: `    node.serve('ping', () => {});
    setInterval(() => {
      for (const peer of node.peers) node.call(peer, 'ping').catch(() => {});
    }, 700);
    node.serve('fence',`,
      },
    ],
  },
  {
    name: 'waits-for-first-view',
    what: 'After a boot, appends and snapshots wait until the replica has got a view.',
    edit: [
      {
        file: 'replica.ts',
        find: '  #servingEpoch = 0;',
        replace:
          '  #servingEpoch = 0;\n  #onView: () => void = () => {};\n  readonly #firstView = new Promise<void>((resolve) => {\n    this.#onView = resolve;\n  });',
      },
      {
        file: 'replica.ts',
        find: '      await this.#adoptView(view);',
        replace: '      this.#onView();\n      await this.#adoptView(view);',
      },
      {
        file: 'replica.ts',
        find: 'AppendArgs): Promise<AppendReply> {\n    await this.#ready;\n',
        replace:
          'AppendArgs): Promise<AppendReply> {\n    await this.#ready;\n    await this.#firstView;\n',
      },
      {
        file: 'replica.ts',
        find: 'InstallRequest): Promise<AppendReply> {\n    await this.#ready;\n',
        replace:
          'InstallRequest): Promise<AppendReply> {\n    await this.#ready;\n    await this.#firstView;\n',
      },
    ],
  },
  {
    name: 'patient-with-snapshots',
    what: 'The primary waits 1.2 s for the reply to a snapshot.',
    edit: [
      {
        file: 'primary.ts',
        find: "'install', args, options)",
        replace: "'install', args, { timeoutMs: 1200 })",
      },
    ],
  },
  {
    name: 'asks-about-new-epochs',
    what: 'A follower accepts a new epoch only once the view service has named it.',
    edit: [
      {
        file: 'replica.ts',
        find: 'AppendArgs): Promise<AppendReply> {\n    await this.#ready;\n',
        replace:
          'AppendArgs): Promise<AppendReply> {\n    await this.#ready;\n    if (epoch > this.#promised) await this.#askForView();\n    if (epoch > this.#promised) return this.#reply(false);\n',
      },
      {
        file: 'replica.ts',
        find: 'InstallRequest): Promise<AppendReply> {\n    await this.#ready;\n',
        replace:
          'InstallRequest): Promise<AppendReply> {\n    await this.#ready;\n    if (epoch > this.#promised) await this.#askForView();\n    if (epoch > this.#promised) return this.#reply(false);\n',
      },
    ],
  },
  {
    name: 'sends-with-heartbeats',
    what: 'New entries wait for the next heartbeat, every 100 ms, and the primary waits 1 s for a reply.',
    edit: [
      {
        file: 'primary.ts',
        find: 'const HEARTBEAT_MS = 50;',
        replace: 'const HEARTBEAT_MS = 100;',
      },
      { file: 'primary.ts', find: 'const TIMEOUT_MS = 150;', replace: 'const TIMEOUT_MS = 1000;' },
      { file: 'primary.ts', find: ' || ackedCommit < commit;', replace: ';' },
      { file: 'primary.ts', find: '      follower.wake = resolve;\n', replace: '' },
    ],
  },
  {
    name: 'commit-delay',
    what: 'The log collects records for 40 ms before each write.',
    edit: [
      {
        file: 'wal.ts',
        find: '      const batch = this.#waiting;',
        replace:
          '      await new Promise((resolve) => setTimeout(resolve, 40));\n      const batch = this.#waiting;',
      },
    ],
  },
  {
    name: 'patient-client',
    what: 'The client waits 1.5 s for the answer to a put, which a replaced primary never gives.',
    edit: [
      client('const PUT_TIMEOUT_MS = 800;', 'const PUT_TIMEOUT_MS = 1500;'),
      primary('    for (const { done } of this.#waiting) done(false);\n', ''),
    ],
  },
];

export default variants;
