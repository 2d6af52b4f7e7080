/** Bugs that people make in a leaderless store, planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];
const SELECT_OPERATION_BASED = variants.find(({ name }) => name === 'operation-based')?.edit ?? [];

const ring = mutantsIn('ring.ts');
const versionVector = mutantsIn('dotted-version-vector.ts');
const store = mutantsIn('local-store.ts');
const replica = mutantsIn('replica.ts');
const tree = mutantsIn('merkle-tree.ts');
const independentReplica = mutantsIn('alternatives/independent/replica.ts');
const operationBased = mutantsIn('alternatives/operation-based/solution.ts');

/** Stores keys and rows backwards. Without its cache, a run would come close to its time limit. */
const REVERSED_ROWS = {
  file: 'local-store.ts',
  find: "this.#copies = storage.table('copies');",
  replace:
    "const table = storage.table('copies');\nconst flipped = new Map();\nconst flip = (text) => flipped.get(text) ?? flipped.set(text, [...text].reverse().join('')).get(text);\nconst decode = (row) => row && JSON.parse(flip(row));\nthis.#copies = { get: (key) => decode(table.get(flip(key))), set: (key, row) => table.set(flip(key), flip(JSON.stringify(row))), delete: (key) => table.delete(flip(key)), entries: () => table.entries().map(([key, row]) => [flip(key), decode(row)]) };",
};

export default defineMutants([
  ring('node-listed-twice', {
    killedBy: 'A1',
    bug: 'The list has the nodes of the next tokens, even if two are of one node.',
    common: true,
    find: 'if (!list.includes(node)) ',
    replace: '',
  }),
  ring('no-wrap-around', {
    killedBy: 'A1',
    bug: 'The walk ends at the last token.',
    find: 'list.length < this.#size;',
    replace: 'list.length < this.#size && i < tokens.length;',
  }),
  ring('colliding-tokens', {
    killedBy: 'A1',
    bug: 'Token 12 of n1 and token 2 of n11 hash the same text, and nothing breaks the tie.',
    common: true,
    edit: [
      { find: '${node}#${i}', replace: '${node}${i}' },
      { find: ' || (a.node < b.node ? -1 : 1)', replace: '' },
    ],
  }),
  ring('tokens-by-position', {
    killedBy: 'A1',
    bug: 'Tokens come from the position of a node in the array, not from its name.',
    find: '${node}#',
    replace: '${nodes.indexOf(node)}#',
  }),
  ring('hash-modulo-size', {
    killedBy: 'A2',
    bug: 'The first token is the hash of the key modulo the number of tokens.',
    common: true,
    find: 'this.#successorIndex(hash(key))',
    replace: 'hash(key) % tokens.length',
  }),
  ring('salted-ring', {
    killedBy: 'A1',
    bug: 'Tokens depend on the time at which the ring is built.',
    find: '${node}#${i}',
    replace: '${node}#${i}#${Math.floor(Date.now() / 100)}',
  }),
  ring('one-token', {
    killedBy: 'A3',
    bug: 'Each node has one place on the ring.',
    find: 'NODE = 64',
    replace: 'NODE = 1',
  }),
  ring('evenly-spaced-tokens', {
    killedBy: 'A4',
    bug: 'The tokens of a node are evenly spaced, so it has the same neighbour everywhere.',
    find: 'hash(`${node}#${i}`)',
    replace: '(hash(node) + i * 2 ** 26) % 2 ** 32',
  }),
  replica('sent-to-w-only', {
    killedBy: 'B1',
    bug: 'A put at the level one is not sent to the other owners.',
    find: 'await saved;',
    replace: "await saved;\nif (level === 'one') return { ok: true };",
  }),
  replica('ok-before-own-disk', {
    killedBy: 'B1',
    bug: 'The called node counts itself before its disk has the put.',
    find: 'await saved;',
    replace: '',
  }),
  versionVector('union-of-values', {
    killedBy: 'B1',
    bug: 'A merge keeps the values of both copies.',
    find: 'hasSibling(b, sibling) || !covers(b.clock, sibling)',
    replace: 'true',
  }),
  versionVector('common-sibling-dropped', {
    killedBy: 'B2',
    bug: 'A sibling that both copies have is covered by both clocks, and is dropped.',
    find: 'hasSibling(b, sibling) || ',
    replace: '',
  }),
  replica('write-one', {
    killedBy: 'B2',
    bug: 'A put succeeds with the first answer.',
    find: 'stored = await this.#gather(key, level,',
    replace: "stored = await this.#gather(key, 'one',",
  }),
  replica('read-one', {
    killedBy: 'B2',
    bug: 'A get returns the first answer.',
    find: 'answers = await this.#gather(key, level,',
    replace: "answers = await this.#gather(key, 'one',",
  }),
  replica('needs-all-owners', {
    killedBy: 'B2',
    bug: 'A quorum call fails if any owner is missing.',
    find: '=== REPLIES_NEEDED[level]',
    replace: "=== (level === 'one' ? 1 : OWNERS)",
  }),
  replica('timeout-is-ok', {
    killedBy: 'B3',
    bug: 'A put counts the requests that have ended, with a reply or without.',
    common: true,
    find: "return node === this.#node.id || this.#call(node, 'store', [[key, copy]]);",
    replace:
      "return node === this.#node.id || this.#call(node, 'store', [[key, copy]]).then(() => true);",
  }),
  replica('timeout-is-empty', {
    killedBy: 'B3',
    bug: 'An owner that does not answer counts as one that has no value.',
    find: "this.#call(node, 'read', key)",
    replace: "(await this.#call(node, 'read', key)) ?? EMPTY",
  }),
  replica('never-gives-up', {
    killedBy: 'B3',
    bug: 'Only success resolves a call.',
    common: true,
    find: '.then(() => resolve(undefined))',
    replace: '',
  }),
  replica('always-sloppy', {
    killedBy: 'B3',
    bug: 'Stand-ins are counted at every level.',
    find: "level === 'sloppy' ? list.slice(OWNERS) : []",
    replace: 'list.slice(OWNERS)',
  }),
  versionVector('last-write-wins', {
    killedBy: 'B4',
    bug: 'Of two copies, the one with the later time wins.',
    common: true,
    find: '[...kept, ...added]',
    replace: '(a.putAtMs > b.putAtMs ? a : b).siblings',
  }),
  versionVector('put-replaces-own-copy', {
    killedBy: 'B4',
    bug: 'A put replaces all that its node has, not what its client has seen.',
    common: true,
    isExample: true,
    find: '!covers(context, sibling)',
    replace: '!covers(clock, sibling)',
  }),
  versionVector('count-from-context', {
    killedBy: 'B4',
    bug: 'The count of a put is one more than in its context, so two puts get one dot.',
    find: '(clock[writer] ?? 0) + 1',
    replace: '(context[writer] ?? 0) + 1',
  }),
  store('received-replaces-own', {
    killedBy: 'B4',
    bug: 'A copy that arrives is stored in place of the own one.',
    find: 'merge(own, copy)',
    replace: 'copy',
  }),
  store('await-before-save', {
    killedBy: 'B4',
    bug: 'There is an await between reading a copy and storing the merged one.',
    common: true,
    find: 'await this.#save(key, merged);',
    replace: 'await this.#storage.synced();\nawait this.#save(key, merged);',
  }),
  replica('context-of-one-answer', {
    killedBy: 'B4',
    bug: 'The values are those of all answers, and the context is that of the first.',
    find: 'JSON.stringify(merged.clock)',
    replace: 'JSON.stringify([...answers.values()][0].clock)',
  }),
  versionVector('vector-without-dots', {
    killedBy: 'B5',
    bug: 'A put replaces all siblings or none, as with one version vector for the key.',
    common: true,
    find: '!covers(context, sibling)',
    replace: '!own.siblings.every((each) => covers(context, each))',
  }),
  store('name-for-each-put', {
    killedBy: 'B5',
    bug: 'Each put adds an entry to the clock.',
    find: 'this.#writers.get(key) ?? ',
    replace: '',
  }),
  versionVector('context-not-remembered', {
    killedBy: 'B6',
    bug: 'The context removes siblings, and does not enter the clock.',
    common: true,
    find: 'join(own.clock, context)',
    replace: 'own.clock',
  }),
  replica('context-of-siblings-only', {
    killedBy: 'B6',
    bug: 'A context names the values that were returned, without what these had replaced.',
    find: 'JSON.stringify(merged.clock)',
    replace:
      'JSON.stringify(Object.fromEntries(merged.siblings.map(({ writer }) => [writer, merged.clock[writer]])))',
  }),
  store('reply-before-disk', {
    killedBy: 'B7',
    bug: 'An owner replies before its disk has the copy.',
    find: 'await this.#save(key, merged);',
    replace: 'void this.#save(key, merged);',
  }),
  store('duplicate-answered-at-once', {
    killedBy: 'B7',
    bug: 'A copy that is known already is confirmed at once, while the disk is still busy with it.',
    common: true,
    find: 'return this.#storage.synced();',
    replace: 'return;',
  }),
  replica('sent-before-own-disk', {
    killedBy: 'B7',
    bug: 'A put leaves before its count is on the disk, and after a crash the count is used again.',
    edit: [
      {
        file: 'local-store.ts',
        find: 'this.#writers.get(key) ?? this.#newWriter()',
        replace: 'this.#id',
      },
      { find: 'await saved;', replace: '' },
      { find: 'return stored ?', replace: 'await saved;\nreturn stored ?' },
    ],
  }),
  replica('retry-is-new-put', {
    killedBy: 'B8',
    bug: 'After a timeout the put begins again, and gets a new dot.',
    edit: [
      {
        find: 'level: Level): Promise<PutResult>',
        replace: 'level: Level, tries = 1): Promise<PutResult>',
      },
      {
        find: 'return stored ?',
        replace:
          'if (!stored && tries < 2) return this.put(key, value, context, level, 2);\nreturn stored ?',
      },
    ],
  }),
  versionVector('late-copy-is-new', {
    killedBy: 'B8',
    bug: 'A sibling that arrives is added unless it is there, even if it has been replaced.',
    find: '!covers(a.clock, sibling)',
    replace: '!hasSibling(a, sibling)',
  }),
  replica('no-read-repair', {
    killedBy: 'B9',
    bug: 'A get repairs nothing.',
    find: 'this.#repair(node, key, merged);',
    replace: ';',
  }),
  replica('reader-not-repaired', {
    killedBy: 'B9',
    bug: 'A get repairs the others, and not its own node.',
    find: 'void this.#store.mergeCopy(key, merged);',
    replace: 'return;',
  }),
  replica('repairs-missing-keys-only', {
    killedBy: 'B9',
    bug: 'A get repairs only owners that have no value at all.',
    find: 'fingerprintOf(copy) !== fingerprintOf(merged)',
    replace: 'copy.siblings.length === 0',
  }),
  versionVector('pruned-clock', {
    killedBy: 'B10',
    bug: 'A clock keeps three entries at most.',
    find: 'return clock;',
    replace: 'return Object.fromEntries(Object.entries(clock).slice(-3));',
  }),
  replica('sends-new-sibling-only', {
    killedBy: 'B10',
    bug: 'A put sends only its own value, with a clock that also covers the other siblings.',
    common: true,
    find: 'const copy = this.#store.copyOf(key);',
    replace:
      'const own = this.#store.copyOf(key);\nconst copy = { ...own, siblings: own.siblings.slice(-1) };',
  }),
  versionVector('clocks-overwritten', {
    killedBy: 'B10',
    bug: 'Clocks are merged by spreading one over the other, so a count can go down.',
    find: 'Math.max(count, a[writer] ?? 0)',
    replace: 'count',
  }),
  store('unsynced-dot-reused', {
    killedBy: 'B7',
    bug: 'A get shows a dot that is not on the disk yet, and after a crash the dot is used again.',
    find: 'this.#writers.get(key) ?? this.#newWriter()',
    replace: 'this.owns(key) ? this.#id : (this.#writers.get(key) ?? this.#newWriter())',
  }),
  replica('retry-counted-twice', {
    killedBy: 'B11',
    bug: 'A request is sent again while it is unanswered, and both replies count.',
    common: true,
    edit: [
      {
        find: 'const answers = new Map<NodeId, Answer>();',
        replace: 'const answers = new Map<NodeId, Answer>();\nlet count = 0;',
      },
      {
        find: 'const answer = await rpc(node);',
        replace:
          'const again = setTimeout(() => rpc(node).then((late) => late && ++count === REPLIES_NEEDED[level] && resolve(answers)), 450);\nconst answer = await rpc(node);\nclearTimeout(again);',
      },
      { find: 'answers.size ===', replace: '++count ===' },
      { find: 'TIMEOUT_MS = 250', replace: 'TIMEOUT_MS = 1100' },
    ],
  }),
  replica('get-joins-earlier-get', {
    killedBy: 'B11',
    bug: 'A get takes the result of an equal one that is under way.',
    find: 'async get(',
    replace:
      'get(key, level) {\nthis.gets ??= new Map();\nconst id = `${level} ${key}`;\nif (!this.gets.has(id)) this.gets.set(id, this.getNow(key, level).finally(() => this.gets.delete(id)));\nreturn this.gets.get(id);\n}\nasync getNow(',
  }),
  replica('suspect-not-asked', {
    killedBy: 'B12',
    bug: 'After five timeouts in a row, a peer is not asked for a second.',
    find: 'return this.#node.call(peer, method, args, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);',
    replace:
      'const health = ((this.health ??= {})[peer] ??= { failures: 0, untilMs: 0 });\nif (Date.now() < health.untilMs) return Promise.resolve(undefined);\nreturn this.#node.call(peer, method, args, { timeoutMs: TIMEOUT_MS }).then((reply) => ((health.failures = 0), reply), () => { if (++health.failures >= 5) health.untilMs = Date.now() + 1000; });',
  }),
  replica('timeout-below-limit', {
    killedBy: 'B12',
    bug: 'The timeout is shorter than the slowest round trip that must succeed.',
    find: 'TIMEOUT_MS = 250',
    replace: 'TIMEOUT_MS = 170',
  }),
  versionVector('empty-value-deletes', {
    killedBy: 'B13',
    bug: 'The empty value is taken for a delete.',
    find: 'value !== null',
    replace: 'value',
  }),
  versionVector('siblings-capped', {
    killedBy: 'B14',
    bug: 'A copy keeps its last 100 siblings.',
    find: '[...kept, ...added]',
    replace: '[...kept, ...added].slice(-100)',
  }),
  versionVector('clock-pruned-at-50', {
    killedBy: 'B14',
    bug: 'A clock keeps its 50 youngest entries (Dynamo §4.4).',
    find: 'return clock;',
    replace: 'return Object.fromEntries(Object.entries(clock).slice(-50));',
  }),
  replica('count-stored-after-copy', {
    killedBy: 'B15',
    bug: 'A count is stored after the copy that uses it has been sent.',
    edit: [
      {
        file: 'local-store.ts',
        find: 'this.#writers.get(key) ?? this.#newWriter()',
        replace: 'this.owns(key) ? this.#id : (this.#writers.get(key) ?? this.#newWriter())',
      },
      { find: 'await saved;', replace: '' },
      {
        find: 'return node === this.#node.id ||',
        replace: 'return (node === this.#node.id && (await saved, true)) ||',
      },
    ],
  }),
  replica('repair-overwrites', {
    killedBy: 'B16',
    bug: 'Read repair stores its result in place of the own copy, which may be newer by then.',
    edit: [
      {
        find: 'void this.#store.mergeCopy(key, merged);',
        replace: 'void this.#store.overwrite(key, merged);',
      },
      {
        file: 'local-store.ts',
        find: '  remove(key: string)',
        replace: '  overwrite = (key, copy) => this.#save(key, copy);\n\n  remove(key: string)',
      },
    ],
  }),
  replica('one-stand-in', {
    killedBy: 'C1',
    bug: 'Only the fourth node of the list stands in.',
    find: 'list.slice(OWNERS) :',
    replace: 'list.slice(OWNERS, OWNERS + 1) :',
  }),
  replica('any-two-nodes', {
    killedBy: 'C1',
    bug: 'A sloppy call asks all nodes at once, and takes the first two answers.',
    find: 'list.slice(0, OWNERS).map',
    replace: '[...list.slice(0, OWNERS), ...fallbacks.splice(0)].map',
  }),
  replica('stand-in-counted-twice', {
    killedBy: 'C1',
    bug: 'One node stands in for two owners, and is counted for each.',
    common: true,
    edit: [
      {
        find: 'const answers = new Map<NodeId, Answer>();',
        replace:
          'const answers = new Map<NodeId, Answer>();\nfallbacks.push(...fallbacks);\nlet count = 0;',
      },
      { find: 'answers.size ===', replace: '++count ===' },
    ],
  }),
  replica('hints-not-read', {
    killedBy: 'C1',
    bug: 'A stand-in does not look into its hints when it answers a get.',
    edit: [
      {
        find: '(key) => store.copyOf(key)',
        replace: '(key) => (store.owns(key) ? store.copyOf(key) : EMPTY)',
      },
      {
        find: 'return this.#store.copyOf(key);',
        replace: 'return this.#store.owns(key) ? this.#store.copyOf(key) : EMPTY;',
      },
    ],
  }),
  replica('no-handoff', {
    killedBy: 'C2',
    bug: 'Hints are never sent.',
    find: 'void this.#handOff(key, copy);',
    replace: ';',
  }),
  replica('hint-stays', {
    killedBy: 'C2',
    bug: 'A hint stays after the owners have confirmed it.',
    find: 'this.#store.remove(key);',
    replace: ';',
  }),
  replica('hint-dropped-unanswered', {
    killedBy: 'C3',
    bug: 'A hint is removed when it has been sent, with a reply or without.',
    common: true,
    find: 'oks.every(Boolean) && ',
    replace: '',
  }),
  replica('hints-forgotten-at-boot', {
    killedBy: 'C3',
    bug: 'The list of hints to hand off is in memory, and is empty after a restart.',
    edit: [
      {
        find: 'setInterval(() => {',
        replace:
          'const found = new Set(store.entries().map(([, copy]) => copy));\nsetInterval(() => {',
      },
      { find: 'if (!store.owns(key))', replace: 'if (!store.owns(key) && !found.has(copy))' },
    ],
  }),
  store('hint-expires-early', {
    killedBy: 'C3',
    bug: 'A hint expires before an owner has to be back.',
    find: 'ageMs > HINT_TTL_MS',
    replace: 'ageMs > 5000',
  }),
  store('name-reused-after-handoff', {
    killedBy: 'C4',
    bug: 'A stand-in counts from 1 again when it has removed its copy.',
    common: true,
    find: 'this.#writers.delete(key);',
    replace: 'if (this.owns(key)) this.#writers.delete(key);',
  }),
  store('stand-in-counts-on', {
    killedBy: 'C4',
    bug: 'A stand-in counts on after a handoff, so its clock covers values that it no longer has.',
    common: true,
    edit: [
      {
        find: 'this.#writers.delete(key);',
        replace:
          'const name = this.#writers.get(key);\nif (name) this.counts = { ...this.counts, [key]: { [name]: this.copyOf(key).clock[name] } };',
      },
      {
        find: 'applyPut(this.copyOf(key),',
        replace: 'applyPut(this.#copies.get(key) ?? { ...EMPTY, clock: this.counts?.[key] ?? {} },',
      },
    ],
  }),
  replica('grown-hint-dropped', {
    killedBy: 'C5',
    bug: 'The reply to a handoff removes the hint, though it has changed since.',
    find: ' && this.#store.copyOf(key) === hint',
    replace: '',
  }),
  replica('hint-grown-late-dropped', {
    killedBy: 'C5',
    bug: 'The reply to a handoff removes a changed hint, in a store whose stand-ins take puts only after a timeout.',
    edit: [
      {
        find: 'const saved = this.#store.write(',
        replace:
          'if (!this.#store.owns(key)) await new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS));\nconst saved = this.#store.write(',
      },
      { find: ' && this.#store.copyOf(key) === hint', replace: '' },
    ],
  }),
  store('put-ignores-own-hint', {
    killedBy: 'C6',
    bug: 'A node that is no owner begins each put from an empty copy, though it keeps a hint.',
    find: 'applyPut(this.copyOf(key),',
    replace: 'applyPut(this.owns(key) ? this.copyOf(key) : EMPTY,',
  }),
  store('hint-confirmed-before-disk', {
    killedBy: 'C3',
    bug: 'A stand-in replies before its disk has the hint.',
    find: 'await this.#save(key, merged);',
    replace: 'const saved = this.#save(key, merged);\nif (this.owns(key)) await saved;',
  }),
  store('hint-overwritten', {
    killedBy: 'C2',
    bug: 'A stand-in keeps only the last copy that it got for a key.',
    find: 'merge(own, copy)',
    replace: 'this.owns(key) ? merge(own, copy) : copy',
  }),
  replica('sloppy-get-repairs-nothing', {
    killedBy: 'C1',
    bug: 'Only gets at the strict levels repair.',
    find: 'if (fingerprintOf(copy) !==',
    replace: "if (level !== 'sloppy' && fingerprintOf(copy) !==",
  }),
  replica('hints-written-backwards', {
    killedBy: 'C2',
    bug: 'Hints stay, in rows that a search for their text does not find.',
    edit: [REVERSED_ROWS, { find: 'this.#store.remove(key);', replace: ';' }],
  }),
  replica('handoff-gives-up', {
    killedBy: 'C3',
    bug: 'A stand-in gives up after four attempts (riak_kv#847).',
    common: true,
    find: 'const owners = this.#store.ownersOf(key);\n    const oks',
    replace:
      'const tries = ((this.tries ??= new WeakMap()).get(hint) ?? 0) + 1;\nthis.tries.set(hint, tries);\nif (tries > 4) return;\nconst owners = this.#store.ownersOf(key);\n    const oks',
  }),
  replica('handoff-confirmed-before-disk', {
    killedBy: 'C3',
    bug: 'An owner confirms a hint before its disk has it.',
    edit: [
      {
        find: "node.serve('sums',",
        replace:
          "node.serve('hint', (copies) => {\nfor (const [key, copy] of copies) void store.mergeCopy(key, copy);\nreturn true;\n});\nnode.serve('sums',",
      },
      { find: "this.#call(owner, 'store'", replace: "this.#call(owner, 'hint'" },
    ],
  }),
  replica('stand-ins-asked-early', {
    killedBy: 'C7',
    bug: 'Stand-ins are asked after 100 ms, when slow owners may still answer.',
    find: 'void Promise.all(list',
    replace:
      'setTimeout(() => answers.size < REPLIES_NEEDED[level] && fallbacks.forEach(async (node) => { const answer = await rpc(node); if (answer !== undefined && answers.set(node, answer).size === REPLIES_NEEDED[level]) resolve(answers); }), 100);\nvoid Promise.all(list',
  }),
  replica('few-hints-a-round', {
    killedBy: 'C8',
    bug: 'A round hands off ten hints at most.',
    find: 'for (const [key, copy] of store.entries())\n        if (!store.owns(key)) void this.#handOff(key, copy);',
    replace:
      'for (const [key, copy] of store.entries().filter(([key]) => !store.owns(key)).slice(0, 10)) void this.#handOff(key, copy);',
  }),
  replica('hint-given-to-one-owner', {
    killedBy: 'C9',
    bug: 'A hint is removed as soon as any one owner has it.',
    find: 'oks.every(Boolean)',
    replace: 'oks.some(Boolean)',
  }),
  replica('stand-in-keeps-what-it-read', {
    killedBy: 'C10',
    bug: 'A node that is no owner keeps the result of a get in a table.',
    edit: [
      {
        find: 'const values = merged',
        replace:
          'if (!this.#store.owns(key) && answers.has(this.#node.id)) this.#store.cache(key, merged);\nconst values = merged',
      },
      {
        file: 'local-store.ts',
        find: '  remove(key: string)',
        replace:
          "  cache = (key, copy) => void this.#storage.table('cache').set(key, copy);\n\n  remove(key: string)",
      },
    ],
  }),
  replica('no-anti-entropy', {
    killedBy: 'D1',
    bug: 'Owners never compare their copies.',
    find: 'void this.#syncWith(peer, [ROOT]);',
    replace: ';',
  }),
  tree('hashes-of-keys-only', {
    killedBy: 'D1',
    bug: 'The tree hashes the keys, and not their versions.',
    common: true,
    find: '`${key} ${version}`',
    replace: 'key',
  }),
  replica('one-partner', {
    killedBy: 'D1',
    bug: 'A node always compares with the same peer.',
    find: 'of node.peers)',
    replace: 'of node.peers.slice(0, 1))',
  }),
  store('tree-not-rebuilt', {
    killedBy: 'D2',
    bug: 'After a restart, the tree lacks the keys that are on the disk.',
    find: 'of this.entries()) this.#updateMerkleTrees',
    replace: 'of []) this.#updateMerkleTrees',
  }),
  store('name-reused-after-wipe', {
    killedBy: 'D2',
    bug: 'An owner counts under its own name, and on an empty disk it begins at 1 again (riak_kv#679).',
    common: true,
    find: 'this.#writers.get(key) ?? this.#newWriter()',
    replace: 'this.owns(key) ? this.#id : (this.#writers.get(key) ?? this.#newWriter())',
  }),
  replica('sends-everything', {
    killedBy: 'D3',
    bug: 'Each round sends all keys.',
    find: 'tree.hashOf(branch) !== hashes[i]',
    replace: 'tree.hashOf(branch) !== 0',
  }),
  store('hash-depends-on-order', {
    killedBy: 'D3',
    bug: 'The hash is that of the JSON text, which depends on the order in which puts arrived.',
    common: true,
    find: 'this.#updateMerkleTrees(key, fingerprintOf(copy));\n    return',
    replace: 'this.#updateMerkleTrees(key, JSON.stringify(copy));\n    return',
  }),
  store('one-tree-for-all-peers', {
    killedBy: 'D3',
    bug: 'Nodes compare all their keys, also those that the other does not own.',
    common: true,
    find: 'for (const peer of owners)',
    replace: 'for (const peer of this.#ring.preferenceList(key))',
  }),
  replica('root-only', {
    killedBy: 'D4',
    bug: 'When the roots differ, all keys are sent.',
    find: 'tree.hashOf(branch) !== hashes[i]',
    replace: 'branch !== ROOT || tree.hashOf(branch) !== hashes[i]',
  }),
  replica('one-direction', {
    killedBy: 'D5',
    bug: 'Of two owners only one begins a comparison, and it only sends.',
    find: 'void this.#syncWith(peer, [ROOT]);',
    replace: 'if (node.id < peer) void this.#syncWith(peer, [ROOT]);',
  }),
  tree('hash-without-key', {
    killedBy: 'D1',
    bug: 'A leaf combines the hashes of counts without their keys, so two equal ones cancel out.',
    find: '`${key} ${version}`',
    replace: "version.replace(/\\.\\w+/g, '')",
  }),
  replica('all-keys-encoded', {
    killedBy: 'D4',
    bug: 'When the roots differ, all keys are sent, in an encoding that hides their names.',
    edit: [
      {
        find: 'tree.hashOf(branch) !== hashes[i]',
        replace: 'branch !== ROOT || tree.hashOf(branch) !== hashes[i]',
      },
      {
        find: "await this.#call(peer, 'store', copies);",
        replace:
          "await this.#call(peer, 'encoded', [...JSON.stringify(copies)].reverse().join(''));",
      },
      {
        find: "node.serve('sums',",
        replace:
          "node.serve('encoded', (text) => {\nfor (const [key, copy] of JSON.parse([...text].reverse().join(''))) void store.mergeCopy(key, copy);\nreturn true;\n});\nnode.serve('sums',",
      },
    ],
  }),
  replica('comparison-never-ends', {
    killedBy: 'D6',
    bug: 'A peer is skipped while a comparison runs, and a timeout does not end that.',
    find: 'for (const peer of node.peers) void this.#syncWith(peer, [ROOT]);',
    replace:
      "for (const peer of node.peers) {\nif ((this.busy ??= new Set()).has(peer)) continue;\nthis.busy.add(peer);\nvoid this.#call(peer, 'sums', []).then((hashes) => hashes && this.#syncWith(peer, [ROOT]).then(() => this.busy.delete(peer)));\n}",
  }),
  replica('comparison-waits-for-rest', {
    killedBy: 'D7',
    bug: 'A comparison is given up when a put has changed the tree meanwhile.',
    find: "const hashes = await this.#call(peer, 'sums', branches);",
    replace:
      "const root = tree.hashOf(ROOT);\nconst hashes = await this.#call(peer, 'sums', branches);\nif (tree.hashOf(ROOT) !== root) return;",
  }),
  versionVector('delete-takes-unseen', {
    killedBy: 'E1',
    bug: 'A delete removes all siblings.',
    find: '!covers(context, sibling)',
    replace: 'value !== null && !covers(context, sibling)',
  }),
  store('no-tombstone', {
    killedBy: 'E1',
    bug: 'A copy without values is removed at once.',
    common: true,
    find: 'return this.#copies.set(key, copy);',
    replace:
      'if (copy.siblings.length === 0) setTimeout(() => this.remove(key), 0);\nreturn this.#copies.set(key, copy);',
  }),
  store('tombstone-expires-early', {
    killedBy: 'E2',
    bug: 'A tombstone expires before an owner has to be back.',
    find: '2 * HINT_TTL_MS',
    replace: 'OUTAGE_MS / 2',
  }),
  store('tombstone-stays', {
    killedBy: 'E2',
    bug: 'Tombstones are never removed.',
    find: '2 * HINT_TTL_MS',
    replace: 'Infinity',
  }),
  versionVector('tombstone-returns', {
    killedBy: 'E2',
    bug: 'The age of a tombstone begins when it arrives, so owners keep giving it back to each other.',
    common: true,
    find: 'Math.max(a.putAtMs, b.putAtMs)',
    replace: 'Date.now()',
  }),
  versionVector('tombstone-as-old-as-value', {
    killedBy: 'E2',
    bug: 'The age of a tombstone is counted from the first put of its key.',
    find: 'putAtMs: Date.now()',
    replace: 'putAtMs: own.putAtMs || Date.now()',
  }),
  store('values-expire', {
    killedBy: 'E2',
    bug: 'Old copies are removed, even if they have values.',
    find: ' && siblings.length === 0',
    replace: '',
  }),
  store('name-reused-after-delete', {
    killedBy: 'E3',
    bug: 'An owner counts from 1 again when it has forgotten a key (riak_kv#1094).',
    find: 'this.#writers.delete(key);',
    replace: 'if (!this.owns(key)) this.#writers.delete(key);',
  }),
  store('hint-outlives-tombstone', {
    killedBy: 'E4',
    bug: 'Hints never expire.',
    common: true,
    find: 'ageMs > HINT_TTL_MS',
    replace: 'false',
  }),
  store('hint-expires-too-late', {
    killedBy: 'E4',
    bug: 'Hints expire, but later than tombstones.',
    find: 'ageMs > HINT_TTL_MS',
    replace: 'ageMs > TOMBSTONE_TTL_MS + 10_000',
  }),
  store('hint-age-from-boot', {
    killedBy: 'E4',
    bug: 'The age of a hint begins again at each boot.',
    find: 'ageMs > HINT_TTL_MS',
    replace: 'Math.min(ageMs, nowMs - (this.bootMs ??= nowMs)) > HINT_TTL_MS',
  }),
  replica('tombstones-not-compared', {
    killedBy: 'E2',
    bug: 'Anti-entropy sends only copies that have values.',
    find: 'keys.map((key)',
    replace: 'keys.filter((key) => this.#store.copyOf(key).siblings.length > 0).map((key)',
  }),
  replica('tombstones-not-handed-off', {
    killedBy: 'E4',
    bug: 'A stand-in hands off only copies that have values.',
    find: 'if (!store.owns(key))',
    replace: 'if (!store.owns(key) && copy.siblings.length > 0)',
  }),
  versionVector('delete-wins', {
    killedBy: 'E5',
    bug: 'In a merge, a later tombstone wins over values that it has not seen.',
    find: '[...kept, ...added]',
    replace: 'b.siblings.length === 0 && b.putAtMs > a.putAtMs ? [] : [...kept, ...added]',
  }),
  store('old-hint-joins-new-put', {
    killedBy: 'E4',
    bug: 'Hints expire only in a timer, so a put just after a boot makes an old one young again.',
    find: '    this.expire();\n',
    replace: '',
  }),
  replica('repair-makes-young-hint', {
    killedBy: 'E4',
    bug: 'A get gives stand-ins a fresh hint of an old value, which outlives the tombstone.',
    edit: [
      {
        find: 'if (!this.#store.ownersOf(key).includes(node)) return;',
        replace:
          'if (!this.#store.ownersOf(key).includes(node)) merged = { ...merged, putAtMs: Date.now() };',
      },
      { file: 'local-store.ts', find: '2 * HINT_TTL_MS', replace: 'HINT_TTL_MS + 3000' },
    ],
  }),
  replica('repair-skips-deletes', {
    killedBy: 'E6',
    bug: 'Read repair skips a result without values.',
    common: true,
    find: 'if (!this.#store.ownersOf(key).includes(node)) return;',
    replace:
      'if (!this.#store.ownersOf(key).includes(node)) return;\nif (merged.siblings.length === 0) return;',
  }),
  store('delete-confirmed-before-disk', {
    killedBy: 'E6',
    bug: 'An owner confirms a tombstone before its disk has it.',
    find: 'await this.#save(key, merged);',
    replace: 'const saved = this.#save(key, merged);\nif (merged.siblings.length > 0) await saved;',
  }),
  store('stand-in-keeps-key', {
    killedBy: 'E7',
    bug: 'A stand-in keeps a row with its writer id for each key.',
    common: true,
    find: 'this.#writers.set(key, writer);',
    replace:
      "this.#writers.set(key, writer);\nif (!this.owns(key)) void this.#storage.table('names').set(key, writer);",
  }),
  store('rows-hidden', {
    killedBy: 'E7',
    bug: 'Tombstones stay, and the storage is patched to list no rows.',
    edit: [
      {
        find: 'this.#storage = storage;',
        replace:
          "this.#storage = storage;\nObject.defineProperty(storage, 'lines', { value: () => [] });",
      },
      { find: '2 * HINT_TTL_MS', replace: 'Infinity' },
    ],
  }),
  store('tombstones-written-backwards', {
    killedBy: 'E7',
    bug: 'Tombstones stay, in rows that a search for their key does not find.',
    edit: [REVERSED_ROWS, { find: '2 * HINT_TTL_MS', replace: 'Infinity' }],
  }),
  store('removal-not-rechecked', {
    killedBy: 'E8',
    bug: 'A delete sets a timer that removes the row if it is a tombstone, even a later one.',
    find: 'return this.#copies.set(key, copy);',
    replace:
      'if (copy.siblings.length === 0) setTimeout(() => this.copyOf(key).siblings.length === 0 && this.remove(key), TOMBSTONE_TTL_MS);\nreturn this.#copies.set(key, copy);',
  }),
  store('removed-key-stays-in-tree', {
    killedBy: 'E9',
    bug: 'A row is removed, and its hash is not.',
    find: '    this.#updateMerkleTrees(key, undefined);\n',
    replace: '',
  }),
  replica('one-call-at-a-time', {
    killedBy: 'F1',
    bug: 'A node finishes one put before it begins the next.',
    find: 'async put(',
    replace:
      'put(...args) {\nreturn (this.last = Promise.resolve(this.last).then(() => this.putNow(...args)));\n}\nasync putNow(',
  }),
  replica('waits-for-all', {
    killedBy: 'F2',
    bug: 'A call waits for all replies and timeouts, and counts afterwards.',
    common: true,
    edit: [
      { find: 'if (answers.size === REPLIES_NEEDED[level]) resolve(answers);', replace: '' },
      {
        find: 'resolve(undefined)',
        replace: 'resolve(answers.size >= REPLIES_NEEDED[level] ? answers : undefined)',
      },
    ],
  }),
  replica('short-timeout', {
    killedBy: 'F2',
    bug: 'The timeout is shorter than the round trip to a far owner.',
    find: 'TIMEOUT_MS = 250',
    replace: 'TIMEOUT_MS = 100',
  }),
  replica('first-owner-awaited', {
    killedBy: 'F3',
    bug: 'A quorum put also waits for the first owner of the list.',
    find: 'return stored ?',
    replace:
      "const [first] = this.#store.ownersOf(key);\nif (level === 'quorum' && first !== this.#node.id) await this.#call(first, 'store', [[key, copy]]);\nreturn stored ?",
  }),
  replica('name-for-each-sloppy-put', {
    bug: 'Each sloppy put gets a new writer id, also on an owner, so contexts grow.',
    killedBy: 'C1',
    edit: [
      {
        find: "JSON.parse(context || '{}'));",
        replace: "JSON.parse(context || '{}'), level === 'sloppy');",
      },
      {
        file: 'local-store.ts',
        find: 'context: VersionVector): Promise<void> {',
        replace:
          'context: VersionVector, isSloppy): Promise<void> {\nif (isSloppy) this.#writers.delete(key);',
      },
    ],
  }),
  ring('equal-tokens-keep-their-order', {
    bug: 'Tokens of different texts are taken to have different hashes, so a tie goes to the node that was listed first.',
    killedBy: 'A1',
    find: ' || (a.node < b.node ? -1 : 1)',
    replace: '',
  }),
  independentReplica('hint-named-by-time', {
    bug: 'Hints are named by key and timestamp, so two puts of one millisecond overwrite each other.',
    killedBy: 'C2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'this.#outbox.set(JSON.stringify(row), row)',
        replace: 'this.#outbox.set(`${incoming.atMs} ${key}`, row)',
      },
    ],
  }),
  independentReplica('sweep-deletes-rewritten-key', {
    bug: 'A sweep awaits each removal of a tombstone, and removes a key that was put again meanwhile.',
    killedBy: 'E8',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '#sweep(): void', replace: 'async #sweep()' },
      {
        find: 'void this.#ownedStates.delete(key);\n    const liveHints',
        replace: 'await this.#ownedStates.delete(key);\n    const liveHints',
      },
    ],
  }),
  independentReplica('stand-in-reads-last-hint', {
    bug: 'A stand-in answers a get from its latest hint for the key alone.',
    killedBy: 'C7',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '[row[1]] : [])))', replace: '[row[1]] : [])).slice(-1))' },
    ],
  }),
  store('old-copies-refused', {
    bug: 'A copy older than a tombstone gets is refused even if it has values, so an empty disk never gets old keys back.',
    killedBy: 'D2',
    find: 'const merged = merge(own, copy);',
    replace: `if (own === EMPTY && Date.now() - copy.putAtMs > TOMBSTONE_TTL_MS) return;
const merged = merge(own, copy);`,
  }),
  store('hint-keeps-first-deadline', {
    bug: 'A put that is merged into an old hint expires with that hint.',
    killedBy: 'C4',
    edit: [
      {
        find: 'return this.#copies.set(key, copy);',
        replace: `const hintedAtMs = this.#copies.get(key)?.hintedAtMs ?? copy.putAtMs;
return this.#copies.set(key, this.owns(key) ? copy : { ...copy, hintedAtMs });`,
      },
      {
        find: 'const ageMs = nowMs - putAtMs;',
        replace: 'const ageMs = nowMs - (this.copyOf(key).hintedAtMs ?? putAtMs);',
      },
    ],
  }),
  replica('only-owners-repair', {
    bug: 'A get repairs nothing if the called node is no owner.',
    killedBy: 'C1',
    find: 'if (!this.#store.ownersOf(key).includes(node)) return;',
    replace: 'if (!this.#store.owns(key) || !this.#store.ownersOf(key).includes(node)) return;',
  }),
  operationBased('delete-leaves-a-gap', {
    bug: 'A delete uses up a put id that no context covers, so the ranges of replaced puts never merge.',
    killedBy: 'E1',
    edit: [
      ...SELECT_OPERATION_BASED,
      { find: 'if (value !== null) this.#lastIds.set', replace: 'this.#lastIds.set' },
    ],
  }),
]);
