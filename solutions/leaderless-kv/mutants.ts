/** Bugs that people make in a leaderless store, planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';

const ring = mutantsIn('ring.ts');
const copy = mutantsIn('copy.ts');
const store = mutantsIn('local-store.ts');
const replica = mutantsIn('replica.ts');
const tree = mutantsIn('merkle-tree.ts');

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
  {
    name: 'colliding-tokens',
    killedBy: 'A1',
    bug: 'Token 12 of n1 and token 2 of n11 hash the same text, and nothing breaks the tie.',
    common: true,
    edit: [
      { file: 'ring.ts', find: '${node}#${i}', replace: '${node}${i}' },
      { file: 'ring.ts', find: ' || (a.node < b.node ? -1 : 1)', replace: '' },
    ],
  },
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
  copy('union-of-values', {
    killedBy: 'B1',
    bug: 'A merge keeps the values of both copies.',
    find: 'has(b, sibling) || !covers(b.clock, sibling)',
    replace: 'true',
  }),
  copy('common-sibling-dropped', {
    killedBy: 'B2',
    bug: 'A sibling that both copies have is covered by both clocks, and is dropped.',
    find: 'has(b, sibling) || ',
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
    find: '=== NEEDED[level]',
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
  copy('last-write-wins', {
    killedBy: 'B4',
    bug: 'Of two copies, the one with the later time wins.',
    common: true,
    find: '[...kept, ...added]',
    replace: '(a.putAtMs > b.putAtMs ? a : b).siblings',
  }),
  copy('put-replaces-own-copy', {
    killedBy: 'B4',
    bug: 'A put replaces all that its node has, not what its client has seen.',
    common: true,
    shown: true,
    find: '!covers(seen, sibling)',
    replace: '!covers(clock, sibling)',
  }),
  copy('count-from-context', {
    killedBy: 'B4',
    bug: 'The count of a put is one more than in its context, so two puts get one dot.',
    find: '(clock[writer] ?? 0) + 1',
    replace: '(seen[writer] ?? 0) + 1',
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
  copy('vector-without-dots', {
    killedBy: 'B5',
    bug: 'A put replaces all siblings or none, as with one version vector for the key.',
    common: true,
    find: '!covers(seen, sibling)',
    replace: '!own.siblings.every((each) => covers(seen, each))',
  }),
  store('name-for-each-put', {
    killedBy: 'B5',
    bug: 'Each put adds an entry to the clock.',
    find: 'this.#writers.get(key) ?? ',
    replace: '',
  }),
  copy('context-not-remembered', {
    killedBy: 'B6',
    bug: 'The context removes siblings, and does not enter the clock.',
    common: true,
    find: 'join(own.clock, seen)',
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
  {
    name: 'sent-before-own-disk',
    killedBy: 'B7',
    bug: 'A put leaves before its count is on the disk, and after a crash the count is used again.',
    edit: [
      {
        file: 'local-store.ts',
        find: 'this.#writers.get(key) ?? this.#newWriter()',
        replace: 'this.#id',
      },
      { file: 'replica.ts', find: 'await saved;', replace: '' },
      { file: 'replica.ts', find: 'return stored ?', replace: 'await saved;\nreturn stored ?' },
    ],
  },
  {
    name: 'retry-is-new-put',
    killedBy: 'B8',
    bug: 'After a timeout the put begins again, and gets a new dot.',
    edit: [
      {
        file: 'replica.ts',
        find: 'level: Level): Promise<PutResult>',
        replace: 'level: Level, tries = 1): Promise<PutResult>',
      },
      {
        file: 'replica.ts',
        find: 'return stored ?',
        replace:
          'if (!stored && tries < 2) return this.put(key, value, context, level, 2);\nreturn stored ?',
      },
    ],
  },
  copy('late-copy-is-new', {
    killedBy: 'B8',
    bug: 'A sibling that arrives is added unless it is there, even if it has been replaced.',
    find: '!covers(a.clock, sibling)',
    replace: '!has(a, sibling)',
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
    find: 'versionOf(copy) !== versionOf(merged)',
    replace: 'copy.siblings.length === 0',
  }),
  copy('pruned-clock', {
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
  copy('clocks-overwritten', {
    killedBy: 'B10',
    bug: 'Clocks are merged by spreading one over the other, so a count can go down.',
    find: 'Math.max(count, a[writer] ?? 0)',
    replace: 'count',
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
    replace: '[...list.slice(0, OWNERS), ...standIns.splice(0)].map',
  }),
  {
    name: 'stand-in-counted-twice',
    killedBy: 'C1',
    bug: 'One node stands in for two owners, and is counted for each.',
    common: true,
    edit: [
      {
        file: 'replica.ts',
        find: 'const answers = new Map<NodeId, Answer>();',
        replace:
          'const answers = new Map<NodeId, Answer>();\nstandIns.push(...standIns);\nlet count = 0;',
      },
      { file: 'replica.ts', find: 'answers.size ===', replace: '++count ===' },
    ],
  },
  {
    name: 'hints-not-read',
    killedBy: 'C1',
    bug: 'A stand-in does not look into its hints when it answers a get.',
    edit: [
      {
        file: 'replica.ts',
        find: '(key) => store.copyOf(key)',
        replace: '(key) => (store.owns(key) ? store.copyOf(key) : EMPTY)',
      },
      {
        file: 'replica.ts',
        find: 'return this.#store.copyOf(key);',
        replace: 'return this.#store.owns(key) ? this.#store.copyOf(key) : EMPTY;',
      },
    ],
  },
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
  {
    name: 'hints-forgotten-at-boot',
    killedBy: 'C3',
    bug: 'The list of hints to hand off is in memory, and is empty after a restart.',
    edit: [
      {
        file: 'replica.ts',
        find: 'setInterval(() => {',
        replace:
          'const found = new Set(store.entries().map(([, copy]) => copy));\nsetInterval(() => {',
      },
      {
        file: 'replica.ts',
        find: 'if (!store.owns(key))',
        replace: 'if (!store.owns(key) && !found.has(copy))',
      },
    ],
  },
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
  {
    name: 'stand-in-counts-on',
    killedBy: 'C4',
    bug: 'A stand-in counts on after a handoff, so its clock covers values that it no longer has.',
    common: true,
    edit: [
      {
        file: 'local-store.ts',
        find: 'this.#writers.delete(key);',
        replace:
          'const name = this.#writers.get(key);\nif (name) this.counts = { ...this.counts, [key]: { [name]: this.copyOf(key).clock[name] } };',
      },
      {
        file: 'local-store.ts',
        find: 'applyPut(this.copyOf(key),',
        replace: 'applyPut(this.#copies.get(key) ?? { ...EMPTY, clock: this.counts?.[key] ?? {} },',
      },
    ],
  },
  replica('grown-hint-dropped', {
    killedBy: 'C5',
    bug: 'The reply to a handoff removes the hint, though it has changed since.',
    find: ' && this.#store.copyOf(key) === hint',
    replace: '',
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
    find: 'of this.entries()) this.#index',
    replace: 'of []) this.#index',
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
    find: 'tree.hashOf(branch) !== sums[i]',
    replace: 'tree.hashOf(branch) !== 0',
  }),
  store('hash-depends-on-order', {
    killedBy: 'D3',
    bug: 'The hash is that of the JSON text, which depends on the order in which puts arrived.',
    common: true,
    find: 'this.#index(key, versionOf(copy));\n    return',
    replace: 'this.#index(key, JSON.stringify(copy));\n    return',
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
    find: 'tree.hashOf(branch) !== sums[i]',
    replace: 'branch !== ROOT || tree.hashOf(branch) !== sums[i]',
  }),
  replica('one-direction', {
    killedBy: 'D5',
    bug: 'Of two owners only one begins a comparison, and it only sends.',
    find: 'void this.#syncWith(peer, [ROOT]);',
    replace: 'if (node.id < peer) void this.#syncWith(peer, [ROOT]);',
  }),
  copy('delete-takes-unseen', {
    killedBy: 'E1',
    bug: 'A delete removes all siblings.',
    find: '!covers(seen, sibling)',
    replace: 'value !== null && !covers(seen, sibling)',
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
    replace: 'AWAY_MS / 2',
  }),
  store('tombstone-stays', {
    killedBy: 'E2',
    bug: 'Tombstones are never removed.',
    find: '2 * HINT_TTL_MS',
    replace: 'Infinity',
  }),
  copy('tombstone-returns', {
    killedBy: 'E2',
    bug: 'The age of a tombstone begins when it arrives, so owners keep giving it back to each other.',
    common: true,
    find: 'Math.max(a.putAtMs, b.putAtMs)',
    replace: 'Date.now()',
  }),
  copy('tombstone-as-old-as-value', {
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
  copy('delete-wins', {
    killedBy: 'E5',
    bug: 'In a merge, a later tombstone wins over values that it has not seen.',
    find: '[...kept, ...added]',
    replace: 'b.siblings.length === 0 && b.putAtMs > a.putAtMs ? [] : [...kept, ...added]',
  }),
  replica('one-call-at-a-time', {
    killedBy: 'F1',
    bug: 'A node finishes one put before it begins the next.',
    find: 'async put(',
    replace:
      'put(...args) {\nreturn (this.last = Promise.resolve(this.last).then(() => this.putNow(...args)));\n}\nasync putNow(',
  }),
  {
    name: 'waits-for-all',
    killedBy: 'F2',
    bug: 'A call waits for all replies and timeouts, and counts afterwards.',
    common: true,
    edit: [
      {
        file: 'replica.ts',
        find: 'if (answers.size === NEEDED[level]) resolve(answers);',
        replace: '',
      },
      {
        file: 'replica.ts',
        find: 'resolve(undefined)',
        replace: 'resolve(answers.size >= NEEDED[level] ? answers : undefined)',
      },
    ],
  },
  replica('short-timeout', {
    killedBy: 'F2',
    bug: 'The timeout is shorter than the round trip to a far owner.',
    find: 'TIMEOUT_MS = 250',
    replace: 'TIMEOUT_MS = 100',
  }),
]);
