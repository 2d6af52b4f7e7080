/**
 * Correct implementations that decide otherwise where the contract leaves it open. None may fail.
 */
import type { Variant } from 'faultlab';

const file = (name: string) => (find: string, replace: string) => ({ file: name, find, replace });
const gossip = file('gossip.ts');
const shared = file('shared.ts');
const text = file('text.ts');

/** Throws at the start of a method, unless the grader has kept a promise of the contract. */
const assertOnEntry = (path: string, signature: string, condition: string) =>
  file(path)(
    signature,
    `${signature}\n    if (!(${condition})) throw new Error(${JSON.stringify(condition)});`,
  );

/** Asserts that no two calls of a method have the same `key`. */
const assertUniqueCalls = (path: string, signature: string, key: string) => [
  assertOnEntry(path, signature, `!calls.has(${key}) && calls.add(${key})`),
  file(path)('export default class', 'const calls = new Set<string>();\n\nexport default class'),
];

const splitsNoEmoji = (at: string) => `!/[\\udc00-\\udfff]/.test(this.value().charAt(${at}))`;

/** Replaces the default export of `path` with the class `name` of the file `from`. */
const replaceClass = (path: string, name: string, from: string) => [
  file(path)(
    'export default class',
    `export { ${name} as default } from './${from}';\nexport class`,
  ),
];

const variants: readonly Variant[] = [
  {
    name: 'operation-history',
    what: 'Values keep their history, gossip is a graph, the text is a tree, and deltas are acknowledged: alternatives/operation-history/solution.ts.',
    edit: [
      ...replaceClass('counter.ts', 'HistoryCounter', 'alternatives/operation-history/solution.ts'),
      ...replaceClass('set.ts', 'HistorySet', 'alternatives/operation-history/solution.ts'),
      ...replaceClass(
        'register.ts',
        'HistoryRegister',
        'alternatives/operation-history/solution.ts',
      ),
      ...replaceClass('map.ts', 'HistoryMap', 'alternatives/operation-history/solution.ts'),
      ...replaceClass('gossip.ts', 'GraphGossip', 'alternatives/operation-history/solution.ts'),
      ...replaceClass('text.ts', 'FugueText', 'alternatives/operation-history/solution.ts'),
      ...replaceClass('shared.ts', 'DeltaSet', 'alternatives/operation-history/solution.ts'),
      ...replaceClass('names.ts', 'ClaimSetNames', 'alternatives/operation-history/solution.ts'),
    ],
  },
  {
    name: 'tombstones',
    what: 'Tags with tombstones, version vectors, logs that are pushed until they are acknowledged: alternatives/tombstones/solution.ts.',
    edit: [
      ...replaceClass('counter.ts', 'ListCounter', 'alternatives/tombstones/solution.ts'),
      ...replaceClass('set.ts', 'TombstoneSet', 'alternatives/tombstones/solution.ts'),
      ...replaceClass('register.ts', 'SiblingRegister', 'alternatives/tombstones/solution.ts'),
      ...replaceClass('map.ts', 'SiblingMap', 'alternatives/tombstones/solution.ts'),
      ...replaceClass('gossip.ts', 'LogPushGossip', 'alternatives/tombstones/solution.ts'),
      ...replaceClass('text.ts', 'CausalTreeText', 'alternatives/tombstones/solution.ts'),
    ],
  },
  {
    name: 'quick-gossip',
    what: 'Nodes compare notes twenty times a second, and replicas of the shared set ten times.',
    edit: [
      gossip('const PERIOD_MS = 200;', 'const PERIOD_MS = 50;'),
      shared('const PERIOD_MS = 250;', 'const PERIOD_MS = 100;'),
    ],
  },
  {
    name: 'slow-gossip',
    what: 'Nodes compare notes twice a second.',
    edit: [
      gossip('const PERIOD_MS = 200;', 'const PERIOD_MS = 400;'),
      shared('const PERIOD_MS = 250;', 'const PERIOD_MS = 400;'),
    ],
  },
  {
    name: 'short-memory',
    what: 'Only the last 20 changes of the shared set are kept; who has missed more gets the whole state.',
    edit: [shared('const CHANGES_MAX = 60;', 'const CHANGES_MAX = 20;')],
  },
  {
    name: 'last-name-owns',
    what: 'Of two leaders that have given a name, the one that comes last prevails; so does the lower incarnation of a write.',
    edit: [
      file('names.ts')('mine.leader <= theirs.leader', 'mine.leader >= theirs.leader'),
      file('dots.ts')('b.number - a.number || (a.site', 'a.number - b.number || (a.site'),
    ],
  },
  {
    name: 'any-plain-data',
    what: 'The start of the text is named by -Infinity, edits carry bytes, and the text changes an edit after it has applied it.',
    edit: [
      text('?.id ?? null;', "?.id ?? { time: -Infinity, site: '' };"),
      text('after === null ? 0', 'after === null || after.time === -Infinity ? 0'),
      text('return { deleted };', 'return { deleted, bytes: Uint8Array.of(7) } as Operation;'),
      text(
        'this.#byId(id).isDeleted = true;\n',
        `this.#byId(id).isDeleted = true;
      if (!('bytes' in operation)) return;
      if (!(operation.bytes instanceof Uint8Array)) throw new Error('the bytes have changed');
      Object.assign(operation, { deleted: [] });
`,
      ),
    ],
  },
  {
    name: 'strict',
    what: 'It throws when the grader breaks a promise of the contract.',
    edit: [
      assertOnEntry('counter.ts', 'add(amount: number): void {', 'Number.isSafeInteger(amount)'),
      assertOnEntry('set.ts', 'add(element: string): void {', "typeof element === 'string'"),
      assertOnEntry('shared.ts', 'add(element: string): void {', "typeof element === 'string'"),
      assertOnEntry('shared.ts', 'remove(element: string): void {', "typeof element === 'string'"),
      ...assertUniqueCalls('gossip.ts', 'publish(text: string): void {', 'text'),
      ...assertUniqueCalls(
        'names.ts',
        "account: string): 'given' | 'taken' {",
        "name + ' ' + account",
      ),
      assertOnEntry(
        'text.ts',
        'insert(at: number, text: string): Operation {',
        `text !== '' && at >= 0 && at <= this.value().length && ${splitsNoEmoji('at')}`,
      ),
      assertOnEntry(
        'text.ts',
        'delete(at: number, count: number): Operation {',
        `count > 0 && at >= 0 && at + count <= this.value().length && ${splitsNoEmoji('at')} && ${splitsNoEmoji('at + count')}`,
      ),
      assertOnEntry(
        'text.ts',
        '#insert(character: Character, after: Id | null): void {',
        '!this.#byId(character.id) && (after === null || this.#byId(after))',
      ),
    ],
  },
  {
    name: 'set-with-all',
    what: 'The set has a member named `all`, as the register does.',
    edit: [
      {
        file: 'set.ts',
        find: 'SetLike<State<string>> {',
        replace: 'SetLike<State<string>> {\n  all = new Map();',
      },
    ],
  },
  {
    name: 'pulls-from-all-peers',
    what: 'A node only pulls: from all its peers, every 2 s, with a timeout of 100 ms.',
    edit: [
      { file: 'gossip.ts', find: 'TIMEOUT_MS = 300;', replace: 'TIMEOUT_MS = 100;' },
      { file: 'gossip.ts', find: 'await sleep(PERIOD_MS * (0.5 + Math.random()));', replace: '' },
      {
        file: 'gossip.ts',
        find: 'await this.#reconcile(peers[Math.floor(Math.random() * peers.length)] as NodeId);',
        replace: 'for (const peer of peers) void this.#reconcile(peer);\nawait sleep(2000);',
      },
      { file: 'gossip.ts', find: 'if (diff.length === 0) return;', replace: 'return;' },
    ],
  },
  {
    name: 'pushes-to-all-peers',
    what: 'Once a second, a node sends each peer the part of its log that this peer has not acknowledged.',
    edit: [
      {
        file: 'gossip.ts',
        find: 'void this.#runGossip();',
        replace:
          "node.serve('append', ({ site, count, diff }) => {\n  if (count === 0 || site === this.#incarnation) this.#merge(diff);\n  return this.#incarnation;\n});\nfor (const peer of node.peers) void this.#pushTo(peer);",
      },
      {
        file: 'gossip.ts',
        find: 'async #runGossip(): Promise<void> {',
        replace:
          "async #pushTo(peer) {\n  let [site, count] = ['', 0];\n  for (;;) {\n    await sleep(1000);\n    const diff = this.#log.slice(count);\n    const push = this.#node.call(peer, 'append', { site, count, diff }, { timeoutMs: TIMEOUT_MS });\n    const reply = await push.catch(() => undefined);\n    if (reply === undefined) continue;\n    count = count === 0 || reply === site ? count + diff.length : 0;\n    site = reply;\n  }\n}\nasync #runGossip(): Promise<void> {",
      },
    ],
  },
];

export default variants;
