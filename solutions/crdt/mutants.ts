/**
 * Mutants: bugs in replicated data types. Some were found in real systems, and `bug` names the
 * issue. Each must be killed by the scenario that it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useAlternativeClass } from '../edits.ts';

const counter = mutantsIn('counter.ts');
const dots = mutantsIn('dots.ts');
const set = mutantsIn('set.ts');
const register = mutantsIn('register.ts');
const map = mutantsIn('map.ts');
const gossip = mutantsIn('gossip.ts');
const text = mutantsIn('text.ts');
const shared = mutantsIn('shared.ts');
const names = mutantsIn('names.ts');
const tombstones = mutantsIn('alternatives/tombstones/solution.ts');
const operationHistory = mutantsIn('alternatives/operation-history/solution.ts');

const BRIDGES_HOLES = {
  bug: 'A state names its live writes by at most 32 ranges, and the last one covers all further holes.',
  find: '    const kept = this.#writes.filter(\n      (mine) => !hasSeen(seen, mine) ||',
  replace: `    const isInLastRange = ({ site, number }: Dot) => {
      const numbers = writes.filter((write) => write.site === site).map((write) => write.number);
      const starts = numbers.filter((each, i) => numbers[i - 1] !== each - 1);
      return starts.length > 32 && starts[31] <= number && number <= numbers.at(-1);
    };
    const kept = this.#writes.filter(
      (mine) => !hasSeen(seen, mine) || isInLastRange(mine) ||`,
};

const USE_TOMBSTONE_SET = useAlternativeClass('set.ts', 'tombstones', 'TombstoneSet');
const USE_GRAPH_GOSSIP = useAlternativeClass('gossip.ts', 'operation-history', 'GraphGossip');
const USE_LOG_PUSH_GOSSIP = useAlternativeClass('gossip.ts', 'tombstones', 'LogPushGossip');
const USE_DELTA_SET = useAlternativeClass('shared.ts', 'operation-history', 'DeltaSet');
const USE_FUGUE_TEXT = useAlternativeClass('text.ts', 'operation-history', 'FugueText');
const USE_CLAIM_SET_NAMES = useAlternativeClass('names.ts', 'operation-history', 'ClaimSetNames');

const SHARED_PULL_HANDLER = `({ seen }) => ({
      diff: this.#missingIn(seen),
      site,
      seen: this.#dots.seen,
    })`;

/** A longer log is correct, but random runs then rarely send a whole state. */
const LONG_DELTA_LOG = { file: 'shared.ts', find: 'MAX = 60;', replace: 'MAX = 256;' };

export default defineMutants([
  // ── Values that merge ───────────────────────────────────────────────────────────────────────
  counter('merges-by-adding', {
    bug: 'A merge adds the sums of both replicas, so a state that comes twice counts twice.',
    killedBy: 'A1',
    common: true,
    find: 'merged[site] = [Math.max(inc, localInc), Math.max(dec, localDec)];',
    replace: 'merged[site] = [inc + localInc, dec + localDec];',
  }),
  counter('one-replica-two-names', {
    bug: 'Others know a replica by another name than it does itself, so its own additions come back as theirs (swift-distributed-actors#623).',
    killedBy: 'A1',
    find: 'return this.#totals;',
    replace: `const { [this.#incarnation]: own, ...others } = this.#totals;
    return own === undefined ? others : { ...others, [\`remote-\${this.#incarnation}\`]: own };`,
  }),
  counter('one-number-each', {
    bug: 'Each replica has one number, which also goes down, and a merge takes the higher one.',
    killedBy: 'A2',
    common: true,
    find: 'const totals = [inc + Math.max(0, amount), dec + Math.max(0, -amount)] as const;',
    replace: 'const totals = [inc + amount, dec] as const;',
  }),
  counter('old-name-after-restart', {
    bug: 'A restarted replica counts on under its old name, from an old number (actor-ts#955).',
    killedBy: 'A3',
    common: true,
    find: 'this.#incarnation = newIncarnation(replica);',
    replace: 'this.#incarnation = replica;\n    void newIncarnation;',
  }),
  set('removes-for-ever', {
    bug: 'A replica removes an element again from each state that it merges, also where somebody has added it since.',
    killedBy: 'A4',
    common: true,
    edit: [
      {
        find: '  readonly #dots: DotStore<string>;\n',
        replace: '  readonly #dots: DotStore<string>;\n  readonly #gone = new Set<string>();\n',
      },
      {
        find: '  remove(element: string): void {\n',
        replace: '  remove(element: string): void {\n    this.#gone.add(element);\n',
      },
      {
        find: '  add(element: string): void {\n',
        replace: '  add(element: string): void {\n    this.#gone.delete(element);\n',
      },
      {
        find: 'this.#dots.merge(state);',
        replace:
          'this.#dots.merge(state);\n    this.#dots.update((other) => this.#gone.has(other));',
      },
    ],
  }),
  set('is-there-already', {
    bug: 'Adding an element that is there does nothing, so a removal elsewhere takes the new addition with it.',
    killedBy: 'A4',
    common: true,
    find: 'this.#dots.update((other) => other === element, element);',
    replace: 'if (!this.value().includes(element)) this.#dots.update(() => false, element);',
  }),
  dots('missing-means-new', {
    bug: 'What only the other replica has is always taken as new, also when it was removed here.',
    killedBy: 'A4',
    common: true,
    find: 'const newWrites = writes.filter((theirs) => !hasSeen(this.#seen, theirs));',
    replace:
      'const newWrites = writes.filter((theirs) => !this.#writes.some((mine) => isSame(mine, theirs)));',
  }),
  dots('missing-means-gone', {
    bug: 'What the other replica lacks is always taken as removed, also when it has never heard of it.',
    killedBy: 'A5',
    find: '(mine) => !hasSeen(seen, mine) || writes.some((theirs) => isSame(theirs, mine)),',
    replace:
      '(mine) =>\n        Object.keys(seen).length === 0 || writes.some((theirs) => isSame(theirs, mine)),',
  }),
  set('clear-clears-everywhere', {
    bug: 'Whoever hears that the set was cleared clears its own, with what was added there meanwhile (riak_kv#1360).',
    killedBy: 'A5',
    edit: [
      {
        find: '  readonly #dots: DotStore<string>;\n',
        replace: '  readonly #dots: DotStore<string>;\n  #clears = 0;\n',
      },
      {
        find: '    this.#dots.update(() => true);\n',
        replace: '    this.#dots.update(() => true);\n    this.#clears++;\n',
      },
      {
        find: 'return this.#dots.state();',
        replace: 'return { ...this.#dots.state(), clears: this.#clears } as State<string>;',
      },
      {
        find: 'this.#dots.merge(state);',
        replace:
          'const { clears = 0 } = state as { clears?: number };\n    if (clears > this.#clears) this.#dots.update(() => true);\n    this.#clears = Math.max(clears, this.#clears);\n    this.#dots.merge(state);',
      },
    ],
  }),
  register('keeps-one', {
    bug: 'Of two values that were written at the same time, the register keeps one.',
    killedBy: 'A6',
    common: true,
    find: 'return [...new Set(this.#dots.values)];',
    replace: 'return this.#dots.sortedValues.slice(0, 1);',
  }),
  register('first-come', {
    bug: 'The value that is chosen is the first one in the list, whose order is another after a restart (automerge#579).',
    killedBy: 'A6',
    common: true,
    find: 'this.#dots.sortedValues[0]',
    replace: 'this.#dots.values[0]',
  }),
  map('deletes-by-key', {
    bug: 'A map keeps the values in the order in which they came, and the last one counts.',
    killedBy: 'A7',
    find: 'Object.fromEntries([...this.#dots.sortedValues].reverse())',
    replace: 'Object.fromEntries(this.#dots.values)',
  }),
  dots('numbers-begin-again', {
    bug: 'After a restart, writes have numbers that others have already seen, and are ignored.',
    killedBy: 'A8',
    common: true,
    find: 'this.site = newIncarnation(replica);',
    replace: 'this.site = replica;\n    void newIncarnation;',
  }),
  dots('kept-on-both-sides', {
    bug: 'A merge keeps an element that both sides have, even if each has removed the addition of the other (riak_dt#82).',
    killedBy: 'A9',
    common: true,
    find: 'writes.some((theirs) => isSame(theirs, mine)),',
    replace: 'writes.some((theirs) => isSame(theirs, mine) || theirs.value === mine.value),',
  }),
  set('once-for-each-addition', {
    bug: 'An element that two replicas have added at the same time is shown twice.',
    killedBy: 'A9',
    find: 'return [...new Set(this.#dots.values)];',
    replace: 'return this.#dots.values;',
  }),
  dots('empty-means-removed', {
    bug: 'A change whose value is the empty string is taken for a removal.',
    killedBy: 'A10',
    find: 'if (value !== undefined) this.#writes',
    replace: 'if (value) this.#writes',
  }),
  dots('state-bridges-holes', { killedBy: 'A11', ...BRIDGES_HOLES }),
  tombstones('last-hundred-tombstones', {
    bug: 'Only the last hundred tombstones are kept, so an older state brings its elements back.',
    killedBy: 'A11',
    edit: [
      USE_TOMBSTONE_SET,
      {
        find: 'if (other === element) this.#removed.add(tag);\n',
        replace: `if (other === element) this.#removed.add(tag);
    for (const tag of [...this.#removed].slice(0, -100)) {
      this.#removed.delete(tag);
      this.#added.delete(tag);
    }
`,
      },
    ],
  }),
  // ── Gossip ──────────────────────────────────────────────────────────────────────────────────
  gossip('tells-everybody', {
    bug: 'The publisher sends each operation to all other nodes.',
    killedBy: 'B1',
    common: true,
    find: '    this.#merge([{ site: this.#incarnation, number, text }]);\n',
    replace: `    const diff = [{ site: this.#incarnation, number, text }];
    this.#merge(diff);
    for (const peer of this.#node.peers)
      this.#node.call(peer, 'push', { site: '', diff }).catch(() => {});
`,
  }),
  gossip('sorted-by-publisher', {
    bug: 'What is passed on is sorted by its publisher, so an answer may come before its question (js-delta-crdts#38).',
    killedBy: 'B2',
    common: true,
    find: 'return this.#log.filter(({ site, number }) => number > (seen[site] ?? 0));',
    replace: `const diff = this.#log.filter(({ site, number }) => number > (seen[site] ?? 0));
    return diff.sort((a, b) => a.site.localeCompare(b.site) || a.number - b.number);`,
  }),
  operationHistory('does-not-wait', {
    bug: 'An operation names those before it, and nobody looks whether they are there.',
    killedBy: 'B2',
    edit: [
      USE_GRAPH_GOSSIP,
      {
        find: 'const isReady = ({ parents }: Vertex) => parents.every((id) => this.#delivered.has(id));',
        replace: 'const isReady = ({ parents }: Vertex) => parents.length >= 0;',
      },
    ],
  }),
  operationHistory('held-back-for-ever', {
    bug: 'An operation that came too early is held back, and is not looked at again when the missing one arrives (ygo#11).',
    killedBy: 'B2',
    edit: [
      USE_GRAPH_GOSSIP,
      {
        find: 'for (let next = this.#nextDeliverable(); next !== undefined; next = this.#nextDeliverable()) {',
        replace:
          'for (const next of newVertices) {\n      if (next.parents.some((id) => !this.#delivered.has(id))) continue;',
      },
    ],
  }),
  gossip('only-the-last-number', {
    bug: 'A node compares an operation with the last one of its publisher only, so a late copy passes for a new one (chapar#3).',
    killedBy: 'B3',
    common: true,
    find: 'if (number <= (this.#seen[site] ?? 0)) continue;',
    replace: 'if (number === (this.#seen[site] ?? 0)) continue;',
  }),
  gossip('old-news-is-no-news', {
    bug: 'An operation is passed on for two seconds, and whoever was cut off for longer never gets it.',
    killedBy: 'B4',
    common: true,
    edit: [
      {
        find: '  readonly #log: Operation[] = [];\n',
        replace:
          '  readonly #log: Operation[] = [];\n  readonly #since = new Map<Operation, number>();\n',
      },
      {
        find: '      this.#log.push(operation);\n',
        replace:
          '      this.#log.push(operation);\n      this.#since.set(operation, performance.now());\n',
      },
      {
        find: 'return this.#log.filter(({ site, number }) => number > (seen[site] ?? 0));',
        replace: `const isNew = (one: Operation) => performance.now() - (this.#since.get(one) ?? 0) < 2000;
    return this.#log.filter((one) => one.number > (seen[one.site] ?? 0) && isNew(one));`,
      },
    ],
  }),
  gossip('second-life-unheard', {
    bug: 'A restarted node numbers its operations from 1 again, under its old name, and others take them for old ones.',
    killedBy: 'B5',
    common: true,
    find: 'this.#incarnation = newIncarnation(node.id);',
    replace: 'this.#incarnation = node.id;\n    void newIncarnation;',
  }),
  gossip('lists-all-it-has', {
    bug: 'Nodes compare lists of all operations that they have, and these lists only grow.',
    killedBy: 'B6',
    common: true,
    find: "const pull = this.#node.call(peer, 'pull', { seen: this.#seen }, options);",
    replace: `const has = this.#log.map(({ site, number }) => \`\${site} \${number}\`);
    const args = { seen: this.#seen, has };
    const pull = this.#node.call(peer, 'pull', args, options);`,
  }),
  gossip('told-to-another-life', {
    bug: 'A node says what it has seen, and restarts. What the other one sends then has gaps for its next incarnation.',
    killedBy: 'B7',
    common: true,
    find: '(site === this.#incarnation ? this.#merge(diff) : null)',
    replace: '(site === null ? null : this.#merge(diff))',
  }),
  gossip('waits-for-ever', {
    bug: 'A node that gets no answer does not turn to another one.',
    killedBy: 'B8',
    find: 'if (reply === undefined) return; // the next round picks a peer again',
    replace: 'if (reply === undefined) return new Promise(() => {});',
  }),
  gossip('delivers-its-own-later', {
    bug: 'A node queues its own operation like one that it has received.',
    killedBy: 'B1',
    find: 'this.#merge([{ site: this.#incarnation, number, text }]);',
    replace: 'setTimeout(() => this.#merge([{ site: this.#incarnation, number, text }]), 0);',
  }),
  gossip('fixed-tree', {
    bug: 'Nodes talk only to their parent in a fixed tree, so one crash splits the group.',
    killedBy: 'B9',
    common: true,
    find: 'peers[Math.floor(Math.random() * peers.length)] as NodeId',
    replace: `[this.#node.id, ...peers].sort()[
        Math.max(1, peers.filter((peer) => peer < this.#node.id).length) >> 2
      ]?.replace(this.#node.id, peers[0] as NodeId) as NodeId`,
  }),
  gossip('asks-until-answered', {
    bug: 'A node repeats its request to the same peer until that one answers, so a cut stops both halves.',
    killedBy: 'B4',
    find: 'if (reply === undefined) return; // the next round picks a peer again',
    replace: 'if (reply === undefined) return this.#reconcile(peer);',
  }),
  gossip('last-thousand-operations', {
    bug: 'Only the last thousand operations are passed on.',
    killedBy: 'B10',
    find: 'return this.#log.filter(',
    replace: 'return this.#log.slice(-1000).filter(',
  }),
  tombstones('acknowledged-by-the-dead', {
    bug: 'A late acknowledgement of an incarnation that is over counts for the next one.',
    killedBy: 'B11',
    edit: [
      USE_LOG_PUSH_GOSSIP,
      {
        find: '    if (this.#incarnations.size > incarnationCount) return;\n',
        replace: '    void incarnationCount;\n',
      },
    ],
  }),
  tombstones('says-hello-once', {
    bug: 'A restarted node announces itself once. If that is lost, nobody sends it anything.',
    killedBy: 'B11',
    edit: [
      USE_LOG_PUSH_GOSSIP,
      {
        find: '(this.#peerAcks.get(peer)?.ackedLength ?? -1) < this.#log.length',
        replace: '(this.#peerAcks.get(peer)?.ackedLength ?? 0) < this.#log.length',
      },
    ],
  }),
  // ── A text ──────────────────────────────────────────────────────────────────────────────────
  text('counts-the-deleted', {
    bug: 'A place counts deleted characters, which nobody sees.',
    killedBy: 'C1',
    common: true,
    find: 'const after = this.#visible[at - 1]?.id ?? null;',
    replace: 'const after = this.#characters[at - 1]?.id ?? null;',
  }),
  text('order-of-arrival', {
    bug: 'Of two characters typed after the same one, that which arrives last comes first.',
    killedBy: 'C2',
    common: true,
    find: 'while (index < all.length && isLater((all[index] as Character).id, character.id)) index++;',
    replace: 'void isLater;',
  }),
  text('ranks-between', {
    bug: 'A character has a number between those of its neighbours, so two words in the same place are mixed letter by letter (Weidner and Kleppmann 2023 name algorithms that do it).',
    killedBy: 'C2',
    common: true,
    isExample: true,
    find: 'export default class',
    replace: `interface Ranked {
  readonly rank: number;
  readonly by: string;
  readonly text: string;
}

export default class RankedText {
  readonly #by = crypto.randomUUID();
  #all: Ranked[] = [];

  value(): string {
    return this.#all.map(({ text }) => text).join('');
  }

  insert(at: number, text: string) {
    const typed = text.split('').map((letter, i) => {
      const [before, next] = [this.#all[at + i - 1]?.rank ?? 0, this.#all[at + i]?.rank ?? 1];
      const one = { rank: (before + next) / 2, by: this.#by, text: letter };
      this.#all.splice(at + i, 0, one);
      return one;
    });
    return { typed, gone: [] };
  }

  delete(at: number, count: number) {
    return { typed: [], gone: this.#all.splice(at, count) };
  }

  apply({ typed, gone }: { typed: Ranked[]; gone: Ranked[] }): void {
    const isGone = (one: Ranked) => gone.some(({ rank, by }) => rank === one.rank && by === one.by);
    this.#all = [...this.#all, ...typed].filter((one) => !isGone(one));
    this.#all.sort((a, b) => a.rank - b.rank || (a.by < b.by ? -1 : 1));
  }
}

export class`,
  }),
  text('all-behind-the-same', {
    bug: 'All characters of a pasted text are placed after the same one, so they are mixed with what others type there.',
    killedBy: 'C2',
    find: '      after = id;\n',
    replace: '      if (operation.text.length < 0) after = id;\n',
  }),
  text('ties-by-name-first', {
    bug: 'Two characters typed after the same one are in the order of their authors, also if one author has seen the other character.',
    killedBy: 'C3',
    common: true,
    find: '(a.time === b.time ? a.site > b.site : a.time > b.time)',
    replace: '(a.site === b.site ? a.time > b.time : a.site > b.site)',
  }),
  text('clock-does-not-learn', {
    bug: 'A replica counts its own characters, and not those that it has seen.',
    killedBy: 'C3',
    common: true,
    find: 'this.#time = Math.max(this.#time, character.id.time);',
    replace: 'if (character.id.site === this.#incarnation) this.#time = character.id.time;',
  }),
  text('deleted-at-once', {
    bug: 'Deleted characters leave the list, and what was typed after them elsewhere has no place.',
    killedBy: 'C4',
    common: true,
    find: 'for (const id of operation.deleted) this.#byId(id).isDeleted = true;',
    replace: `for (const id of operation.deleted) {
        const index = this.#characters.findIndex((character) => isSame(character.id, id));
        if (index >= 0) this.#characters.splice(index, 1);
      }`,
  }),
  {
    name: 'right-origin-skips-tombstones',
    bug: 'A character names both its neighbours (YATA), but takes the next visible one for the right (y-octo#53).',
    killedBy: 'C4',
    edit: [
      {
        find: 'const operation = { after, id:',
        replace: 'const operation = { after, before: this.#visible[at]?.id ?? null, id:',
      },
      {
        find: '{ id, text, isDeleted: false }',
        replace: '{ id, text, isDeleted: false, after, before: operation.before }',
      },
      {
        find: 'while (index < all.length && isLater((all[index] as Character).id, character.id)) index++;',
        replace: `const indexOf = (id, otherwise) => (id === null ? otherwise : all.indexOf(this.#byId(id)));
    const [start, end] = [index, indexOf(character.before, all.length)];
    for (let i = start; i < end; i++) {
      const anchor = indexOf(all[i].after, -1) + 1;
      if (anchor < start) break;
      if (anchor > start ? anchor <= index : all[i].id.site < character.id.site) index = i + 1;
      else if (anchor === start && indexOf(all[i].before, all.length) === end) break;
    }`,
      },
    ].map((edit) => ({ file: 'text.ts', ...edit })),
  },
  text('deletes-from-to', {
    bug: 'A deletion names its first and its last character, and takes with it what others have typed between them.',
    killedBy: 'C4',
    find: 'for (const id of operation.deleted) this.#byId(id).isDeleted = true;',
    replace: `const ends = [operation.deleted[0], operation.deleted.at(-1)] as [Id, Id];
      const [from, to] = ends.map((id) => this.#characters.indexOf(this.#byId(id))) as [number, number];
      for (const character of this.#characters.slice(from, to + 1)) character.isDeleted = true;`,
  }),
  text('old-ids-after-restart', {
    bug: 'After a restart, new characters have ids that others have already seen.',
    killedBy: 'C5',
    common: true,
    find: 'this.#incarnation = newIncarnation(replica);',
    replace: 'this.#incarnation = replica;\n    void newIncarnation;',
  }),
  text('looks-at-one-neighbour', {
    bug: 'A new character is compared with its next neighbour only, not with all that were typed after the same one (ygo#115).',
    killedBy: 'C6',
    find: 'while (index < all.length && isLater((all[index] as Character).id, character.id)) index++;',
    replace:
      'if (index < all.length && isLater((all[index] as Character).id, character.id)) index++;',
  }),
  text('deletes-by-letter', {
    bug: 'Others find a deleted character by its letter, so they can hit an earlier one that is equal.',
    killedBy: 'C1',
    find: '    this.apply({ deleted });\n    return { deleted };',
    replace: `    const firstLike = (id: Id) => this.#visible.find(({ text }) => text === this.#byId(id).text);
    const sent = deleted.map((id) => firstLike(id)?.id ?? id);
    this.apply({ deleted });
    return { deleted: sent };`,
  }),
  text('counts-code-points', {
    bug: 'Characters are code points, but positions count UTF-16 units (automerge#658).',
    killedBy: 'C1',
    find: "operation.text.split('').entries()",
    replace: '[...operation.text].entries()',
  }),
  text('one-tick-for-a-paste', {
    bug: 'The clock passes only the first character that somebody else has pasted.',
    killedBy: 'C7',
    find: '      this.#insert({ id, text, isDeleted: false }, after);\n',
    replace: `      const time = this.#time;
      this.#insert({ id, text, isDeleted: false }, after);
      if (i > 0 && id.site !== this.#incarnation) this.#time = time;
`,
  }),
  text('ties-by-letter', {
    bug: 'Characters with the same time are sorted by their letters, which can be equal, too.',
    killedBy: 'C8',
    find: 'while (index < all.length && isLater((all[index] as Character).id, character.id)) index++;',
    replace: `const keyOf = ({ id, text }: Character) => ({ time: id.time, site: text });
    while (index < all.length && isLater(keyOf(all[index] as Character), keyOf(character))) index++;`,
  }),
  text('sweeps-old-tombstones', {
    bug: 'When there are more than a hundred tombstones, they are dropped, though a late edit may need one.',
    killedBy: 'C9',
    find: 'this.#byId(id).isDeleted = true;\n',
    replace: `this.#byId(id).isDeleted = true;
      const visible = this.#visible;
      if (this.#characters.length > visible.length + 100)
        this.#characters.splice(0, Number.POSITIVE_INFINITY, ...visible);
`,
  }),
  // ── Deltas ──────────────────────────────────────────────────────────────────────────────────
  shared('sends-all', {
    bug: 'Whoever lacks one change gets the whole set.',
    killedBy: 'D1',
    common: true,
    find: 'return { changes: this.#changes.filter((change) => !hasSeen(seen, change)) };',
    replace: `const changes = this.#changes.filter((change) => !hasSeen(seen, change));
    return changes.length === 0 ? { changes } : { state: this.#dots.state() };`,
  }),
  shared('told-once', {
    bug: 'A change is sent to each replica once, and nobody notices when that message is lost.',
    killedBy: 'D2',
    common: true,
    edit: [
      {
        find: `node.serve('pull', ${SHARED_PULL_HANDLER});`,
        replace: `const told = new Map<string, Set<Change<string>>>();
    node.serve('pull', ({ seen }, from) => {
      const before = told.get(from) ?? new Set();
      const diff = this.#missingIn(seen);
      const changes = 'changes' in diff ? diff.changes.filter((one) => !before.has(one)) : [];
      told.set(from, new Set([...before, ...changes]));
      return { diff: { changes }, site, seen: this.#dots.seen };
    });`,
      },
      {
        find: "    if ('state' in diff || diff.changes.length > 0)\n",
        replace: "    if ('state' in diff)\n",
      },
    ],
  }),
  shared('hole-in-the-changes', {
    bug: 'Whoever has missed many changes gets the last ones, and takes the others for seen (akka#22188).',
    killedBy: 'D3',
    common: true,
    find: 'if (Object.entries(this.#compacted).some(hasMissed)) return',
    replace: 'if (Object.entries(this.#compacted).length > 1000 && hasMissed) return',
  }),
  shared('old-state-brings-back', {
    bug: 'Replicas that were apart for long exchange whole sets, and each adds what it lacks: a removal is forgotten, and an old state brings the element back (calimero core#3084).',
    killedBy: 'D3',
    common: true,
    edit: [
      {
        find: 'if (Object.entries(this.#compacted).some(hasMissed)) return',
        replace: `const mine = Object.entries(this.#dots.seen);
    if (mine.some(([site, number]) => Math.abs(number - (seen[site] ?? 0)) > 20)) return`,
      },
      {
        find: '      this.#dots.merge(diff.state);\n',
        replace: `      const here = new Set(this.#dots.values);
      const lacking = diff.state.writes.filter(({ value }) => !here.has(value));
      this.#dots.merge({ seen: diff.state.seen, writes: [...diff.state.writes] });
      for (const { value } of lacking) this.add(value);
`,
      },
    ],
  }),
  shared('removal-wins', {
    bug: 'A removal names its element, and takes all additions with it, also those that it did not know.',
    killedBy: 'D3',
    edit: [
      {
        find: 'this.#logDelta(this.#dots.update((other) => other === element));',
        replace:
          'const gone = { gone: element };\n    this.#logDelta({ ...this.#dots.update((other) => other === element), ...gone });',
      },
      {
        find: '      this.#dots.apply(change);\n',
        replace: `      this.#dots.apply(change);
      const { gone } = change as { gone?: string };
      if (gone !== undefined && this.value().includes(gone)) this.remove(gone);
`,
      },
    ],
  }),
  shared('remembers-everything', {
    bug: 'All changes are kept for ever, and a newcomer gets each of them.',
    killedBy: 'D4',
    common: true,
    find: 'const CHANGES_MAX = 60;',
    replace: 'const CHANGES_MAX = 1_000_000;',
  }),
  shared('one-removal-a-message', {
    bug: 'Of several removals in one message, only the last one takes effect (y-crdt#607).',
    killedBy: 'D5',
    find: '      this.#dots.apply(change);\n',
    replace: `      const isLast = diff.changes.findLast(({ value }) => value === undefined) === change;
      const isLost = change.value === undefined && !isLast;
      this.#dots.apply(isLost ? { ...change, replaces: [] } : change);
`,
  }),
  dots('whole-set-bridges-holes', { killedBy: 'D3', ...BRIDGES_HOLES }),
  shared('only-pulls', {
    bug: 'Replicas only pull, so what a newcomer changes reaches nobody.',
    killedBy: 'D6',
    common: true,
    find: "if ('state' in diff || diff.changes.length > 0)",
    replace: "if ('state' in diff && 'changes' in diff)",
  }),
  shared('delta-for-an-earlier-life', {
    bug: 'A replica applies a delta that was made for its earlier incarnation, and takes all before it for seen (akka#22890).',
    killedBy: 'D7',
    find: '(args.site === site ? this.#merge(args.diff) : null)',
    replace: 'this.#merge(args.diff)',
  }),
  shared('passes-on-its-own-only', {
    bug: 'A replica sends only its own changes as deltas, so those of a replica that is gone get no further.',
    killedBy: 'D8',
    find: '(change) => !hasSeen(seen, change))',
    replace: '(change) => change.site === this.#dots.site && !hasSeen(seen, change))',
  }),
  shared('deltas-across-a-state', {
    bug: 'A replica keeps its old deltas after it has merged a whole state, and later passes them on with a gap.',
    killedBy: 'D8',
    find: '      this.#changes = [];\n',
    replace: '',
  }),
  shared('all-through-one', {
    bug: 'All replicas talk to the one with the lowest name, and to nobody else.',
    killedBy: 'D8',
    find: 'peers[Math.floor(Math.random() * peers.length)] as NodeId',
    replace: '[...peers].sort()[0] as NodeId',
  }),
  operationHistory('newcomer-falls-silent', {
    bug: 'A newcomer speaks only when it has news, so replicas that have restarted never hear of it.',
    killedBy: 'D6',
    edit: [
      USE_DELTA_SET,
      {
        find: 'if (last < this.#lastDelta || isHeartbeat)',
        replace: 'if (last < this.#lastDelta)',
      },
    ],
  }),
  operationHistory('acknowledgement-skips-a-gap', {
    bug: 'A restarted replica acknowledges a delta, and the sender concludes that it has all earlier ones.',
    killedBy: 'D9',
    edit: [USE_DELTA_SET, { find: 'if (known >= last) this', replace: 'this' }],
  }),
  operationHistory('removes-one-addition', {
    bug: 'A removal undoes one addition of its element, though concurrent ones have left several.',
    killedBy: 'D10',
    edit: [
      USE_DELTA_SET,
      {
        find: 'coveredTags: this.#tagsOf(element), versionVector',
        replace: 'coveredTags: this.#tagsOf(element).slice(0, 1), versionVector',
      },
    ],
  }),
  // ── Names ───────────────────────────────────────────────────────────────────────────────────
  names('knows-its-own-only', {
    bug: 'A leader refuses only names that it has given out itself.',
    killedBy: 'E1',
    find: "if (this.#owners.has(name)) return 'taken';",
    replace: "if (this.#owners.get(name)?.leader === this.#leader) return 'taken';",
  }),
  names('first-come-owns', {
    bug: 'Each leader keeps the owner that it heard of first.',
    killedBy: 'E2',
    common: true,
    find: 'if (mine !== undefined && mine.leader <= theirs.leader) continue;',
    replace: 'if (mine !== undefined) continue;',
  }),
  names('nobody-is-told', {
    bug: 'An account loses its name, and nobody tells it.',
    killedBy: 'E2',
    common: true,
    find: 'if (mine?.leader === this.#leader) this.#onNameLost(name, mine.account);',
    replace: 'void [this.#onNameLost, this.#leader];',
  }),
  names('everybody-tells', {
    bug: 'Each leader that hears of a loss tells the account.',
    killedBy: 'E2',
    common: true,
    find: 'if (mine?.leader === this.#leader) this.#onNameLost(name, mine.account);',
    replace: 'if (mine !== undefined) this.#onNameLost(name, mine.account);',
  }),
  names('tells-again', {
    bug: 'A leader tells of a loss whenever it merges a state with another owner, also if that is old news.',
    killedBy: 'E3',
    find: '      if (mine !== undefined && mine.leader <= theirs.leader) continue;\n',
    replace: `      if (mine !== undefined && mine.leader < theirs.leader) {
        if (theirs.leader === this.#leader) this.#onNameLost(name, theirs.account);
        continue;
      }
      if (mine?.leader === theirs.leader) continue;
`,
  }),
  names('no-hearsay', {
    bug: 'A state has only the names that its leader has given out itself.',
    killedBy: 'E4',
    find: 'return Object.fromEntries(this.#owners);',
    replace:
      'return Object.fromEntries([...this.#owners].filter(([, { leader }]) => leader === this.#leader));',
  }),
  names('told-once-for-all-names', {
    bug: 'A leader remembers which accounts it has told, but not of which names.',
    killedBy: 'E5',
    find: 'this.#onNameLost = onNameLost;',
    replace: `const told = new Set<string>();
    this.#onNameLost = (name, account) => {
      if (!told.has(account)) onNameLost(name, account);
      told.add(account);
    };`,
  }),
  names('inherited-name-is-taken', {
    bug: 'Owners are looked up in a plain object, which seems to have the name "constructor".',
    killedBy: 'E5',
    find: 'this.#owners.has(name)',
    replace: 'name in this.value()',
  }),
  map('inherited-key-is-skipped', {
    bug: 'The value of a map is built in a plain object, which seems to have the key "constructor".',
    killedBy: 'A10',
    find: 'return Object.fromEntries([...this.#dots.sortedValues].reverse());',
    replace:
      'const values: Record<string, string> = {};\nfor (const [key, value] of this.#dots.sortedValues) values[key] ??= value;\nreturn values;',
  }),
  gossip('gossip-falls-asleep', {
    bug: 'After 100 rounds without news, a node begins no more exchanges until it has news.',
    killedBy: 'B10',
    edit: [
      {
        find: '  async #runGossip(): Promise<void> {',
        replace: '  #idleRounds = 0;\n  async #runGossip(): Promise<void> {',
      },
      {
        find: 'await sleep(PERIOD_MS * (0.5 + Math.random()));',
        replace:
          'await sleep(PERIOD_MS * (0.5 + Math.random()));\nif (++this.#idleRounds > 100) continue;',
      },
      {
        find: 'this.#log.push(operation);',
        replace: 'this.#log.push(operation);\nthis.#idleRounds = 0;',
      },
    ],
  }),
  shared('set-falls-asleep', {
    bug: 'After 100 rounds without news, a node begins no more exchanges until it has news.',
    killedBy: 'D3',
    edit: [
      {
        find: '  async #runGossip(): Promise<void> {',
        replace: '  #idleRounds = 0;\n  async #runGossip(): Promise<void> {',
      },
      {
        find: 'await sleep(PERIOD_MS * (0.5 + Math.random()));',
        replace:
          'await sleep(PERIOD_MS * (0.5 + Math.random()));\nif (++this.#idleRounds > 100) continue;',
      },
      {
        find: 'this.#changes = [...this.#changes, change];',
        replace: 'this.#changes = [...this.#changes, change];\nthis.#idleRounds = 0;',
      },
    ],
  }),
  gossip('four-fixed-neighbours', {
    bug: 'A node draws four neighbours when it boots, and never calls another node.',
    killedBy: 'B4',
    edit: [
      {
        find: '  async #runGossip(): Promise<void> {',
        replace:
          '  async #runGossip(): Promise<void> {\nconst peers = [...this.#node.peers].sort(() => Math.random() - 0.5).slice(0, 4);',
      },
      { find: 'const { peers } = this.#node;', replace: '' },
    ],
  }),
  gossip('waits-for-a-lull', {
    bug: 'Each publish puts off the next round, so that a burst is sent as one batch.',
    killedBy: 'B4',
    edit: [
      {
        find: '  publish(text: string): void {',
        replace:
          '  #publishedAtMs = -Infinity;\n  publish(text: string): void {\nthis.#publishedAtMs = performance.now();',
      },
      {
        find: 'await sleep(PERIOD_MS * (0.5 + Math.random()));',
        replace:
          'await sleep(PERIOD_MS * (0.5 + Math.random()));\nif (performance.now() < this.#publishedAtMs + PERIOD_MS) continue;',
      },
    ],
  }),
  operationHistory('right-origin-skips-tombstones', {
    bug: 'The right neighbour of an insertion skips deleted characters.',
    killedBy: 'C7',
    edit: [
      USE_FUGUE_TEXT,
      {
        find: 'const next = all[all.findIndex((node) => node.id === before) + 1] as TreeNode;',
        replace:
          'const rest = all.slice(all.findIndex((node) => node.id === before) + 1);\n    const next = (rest.find((node) => !this.#deleted.has(node.id)) ?? rest[0]) as TreeNode;',
      },
    ],
  }),
  operationHistory('owner-tie-ignores-case', {
    bug: 'Claims are ordered alphabetically without regard to case, so distinct accounts can tie and arrival order decides.',
    killedBy: 'E2',
    edit: [
      USE_CLAIM_SET_NAMES,
      {
        find: '[...this.#claims].sort().reverse()',
        replace:
          '[...this.#claims].sort((a, b) => a.toLowerCase().localeCompare(b.toLowerCase())).reverse()',
      },
    ],
  }),
  shared('gc-waits-for-past-incarnations', {
    bug: 'A tombstone is dropped when every incarnation in the version vector has acknowledged it, which an incarnation that is over never does.',
    killedBy: 'D4',
    edit: [
      {
        find: '{ readonly state: State<string> };',
        replace:
          '{ readonly state: State<string>; readonly tombstones: readonly Change<string>[] };',
      },
      {
        find: 'pull(args: { readonly seen: VersionVector })',
        replace: 'pull(args: { readonly seen: VersionVector; readonly caller: string })',
      },
      {
        find: '#compacted: VersionVector = {};',
        replace: `#compacted: VersionVector = {};
#tombstones: Change<string>[] = [];
readonly #acks = new Map<string, VersionVector>();`,
      },
      {
        find: SHARED_PULL_HANDLER,
        replace: `({ seen, caller }) => {
this.#acknowledge(caller, seen);
return { diff: this.#missingIn(seen), site, seen: this.#dots.seen };
}`,
      },
      {
        find: "'pull', { seen: this.#dots.seen }",
        replace: "'pull', { seen: this.#dots.seen, caller: this.#dots.site }",
      },
      {
        find: 'this.#merge(reply.diff);',
        replace: `this.#merge(reply.diff);
this.#acknowledge(reply.site, reply.seen);`,
      },
      {
        find: '#logDelta(change: Change<string>): void {',
        replace: `#acknowledge(site: string, seen: VersionVector): void {
this.#acks.set(site, seen);
const others = Object.keys(this.#dots.seen).filter((other) => other !== this.#dots.site);
this.#tombstones = this.#tombstones.filter((dot) => others.some((other) => !hasSeen(this.#acks.get(other) ?? {}, dot)));
}
#logDelta(change: Change<string>): void {
if (change.value === undefined) this.#tombstones.push(change);`,
      },
      {
        find: '{ state: this.#dots.state() }',
        replace: '{ state: this.#dots.state(), tombstones: this.#tombstones }',
      },
    ],
  }),
  gossip('log-keyed-by-text', {
    bug: 'The log is a plain object with the operations as keys, which lists those that look like numbers first.',
    killedBy: 'B2',
    edit: [
      { find: '#log: Operation[] = [];', replace: '#log: Record<string, Operation> = {};' },
      { find: 'this.#log.filter(', replace: 'Object.values(this.#log).filter(' },
      { find: 'this.#log.push(operation);', replace: 'this.#log[text] = operation;' },
    ],
  }),
  register('register-sorts-by-locale', {
    bug: 'Concurrent values are ordered by `localeCompare`, so equivalent Unicode strings tie and arrival order decides.',
    killedBy: 'A10',
    find: 'this.#dots.sortedValues[0]',
    replace: '[...this.#dots.values].sort((a, b) => a.localeCompare(b))[0]',
  }),
  map('map-sorts-by-locale', {
    bug: 'The values of a key are ordered by `localeCompare`, which ties on equivalent Unicode strings.',
    killedBy: 'A10',
    find: '[...this.#dots.sortedValues].reverse()',
    replace: '[...this.#dots.values].sort((a, b) => a[1].localeCompare(b[1]))',
  }),
  operationHistory('owner-sorts-by-locale', {
    bug: 'Claims are ordered by `localeCompare`, so accounts that are equivalent in Unicode tie and arrival order decides.',
    killedBy: 'E2',
    edit: [
      USE_CLAIM_SET_NAMES,
      {
        find: '[...this.#claims].sort().reverse()',
        replace: '[...this.#claims].sort((a, b) => b.localeCompare(a))',
      },
    ],
  }),
  operationHistory('newcomer-gets-all-batches', {
    bug: 'A newcomer gets all deltas if they are still kept, though a few large ones can name hundreds of removed elements.',
    killedBy: 'D4',
    edit: [
      USE_DELTA_SET,
      {
        find: '!== site) this.#acknowledged.set(peer, -1);',
        replace: '!== site) this.#acknowledged.set(peer, 0);',
      },
      { find: 'crypto.randomUUID().slice(0, 6)', replace: 'crypto.randomUUID()' },
    ],
  }),
  shared('state-merge-by-element', {
    bug: 'The merge of a whole state keeps an element that both sides have, even if each has removed the addition of the other.',
    killedBy: 'D3',
    edit: [
      LONG_DELTA_LOG,
      {
        find: 'this.#dots.merge(diff.state);',
        replace: `const { seen, writes } = diff.state;
      const theirs = new Set(writes.map(({ value }) => value));
      const common = this.#dots.state().writes.filter(({ value }) => theirs.has(value));
      this.#dots.merge({ seen, writes: [...writes, ...common] });`,
      },
    ],
  }),
  shared('state-has-one-dot-per-element', {
    bug: 'A whole state has only one addition of each element, so its receiver takes the concurrent ones for removed.',
    killedBy: 'D3',
    edit: [
      LONG_DELTA_LOG,
      {
        find: 'return { state: this.#dots.state() };',
        replace: `{
      const byElement = new Map(this.#dots.state().writes.map((write) => [write.value, write]));
      return { state: { seen: this.#dots.seen, writes: [...byElement.values()] } };
    }`,
      },
    ],
  }),
]);
