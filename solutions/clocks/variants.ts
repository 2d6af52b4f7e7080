/**
 * Correct implementations that decide differently where the contract leaves it open, as edits of
 * the reference. No scenario may fail them.
 */
import type { Variant } from 'faultlab';

const file = (name: string) => (find: string, replace: string) => ({ file: name, find, replace });
const lamport = file('lamport.ts');
const mutex = file('mutex.ts');
const vector = file('vector.ts');
const broadcast = file('broadcast.ts');
const hlc = file('hlc.ts');
const store = file('store.ts');

/** Makes a method throw unless `condition` holds when it is called. */
const assertOnEntry = (edit: typeof mutex, signature: string, condition: string) =>
  edit(
    signature,
    `${signature}\n    if (!(${condition})) throw new Error(${JSON.stringify(`not so: ${condition}`)});`,
  );

const variants: readonly Variant[] = [
  {
    name: 'clock-in-steps-of-ten',
    what: 'The Lamport clock advances by ten.',
    edit: [lamport('this.#time++;', 'this.#time += 10;')],
  },
  {
    name: 'clock-near-the-wall-clock',
    what: 'The Lamport clock takes the wall clock where that is ahead.',
    edit: [lamport('this.#time++;', 'this.#time = Math.max(this.#time + 1, Date.now());')],
  },
  {
    name: 'ties-by-descending-name',
    what: 'In a tie the higher name comes first.',
    edit: [lamport('a.node < b.node ? -1 : 1', 'a.node < b.node ? 1 : -1')],
  },
  {
    name: 'ricart-agrawala',
    what: 'The holder, and a node that comes first, delay their answers instead of keeping a queue.',
    edit: [
      mutex(
        'if (node !== this.#link.id && compareLamport(stamp, own) < 0) return;',
        'void [node, stamp];',
      ),
      mutex(
        "this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });",
        `const own = this.#requests.get(this.#link.id);
      if (own === undefined || (this.#enter !== undefined && compareLamport(stamp, own) < 0)) {
        this.#requests.delete(from);
        this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });
      }`,
      ),
      mutex(
        'this.#lastSeen.set(from, stamp);',
        "if (kind === 'acknowledge') this.#lastSeen.set(from, stamp);",
      ),
      mutex(
        "this.#sendAll({ kind: 'release', stamp: this.#clock.tick() });",
        `for (const node of this.#requests.keys())
      this.#link.send(node, { kind: 'acknowledge', stamp: this.#clock.tick() });
    this.#requests.clear();`,
      ),
    ],
  },
  {
    name: 'no-acknowledgement-when-waiting',
    what: 'A node that waits with an older request does not acknowledge: its release will do.',
    edit: [
      mutex(
        "this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });",
        `const own = this.#requests.get(this.#link.id);
      if (own === undefined || compareLamport(stamp, own) < 0) {
        this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });
      }`,
      ),
    ],
  },
  {
    name: 'vector-with-all-nodes',
    what: 'A stamp is made anew at each event, with its entries in the order of the names.',
    edit: [
      vector(
        '    return this.#seen;\n  }\n\n  receive',
        '    return Object.fromEntries(Object.entries(this.#seen).sort());\n  }\n\n  receive',
      ),
    ],
  },
  {
    name: 'vector-in-steps-of-two',
    what: 'Events are counted in twos.',
    edit: [vector('(this.#seen[this.#node] ?? 0) + 1', '(this.#seen[this.#node] ?? 0) + 2')],
  },
  {
    name: 'delivers-newest-first',
    what: 'Of several messages that are ready, the one that came last is delivered first.',
    edit: [
      broadcast(
        'for (const waiting of this.#holdBackQueue)',
        'for (const waiting of [...this.#holdBackQueue].reverse())',
      ),
    ],
  },
  {
    name: 'broadcast-names-itself-last',
    what: 'The sender delivers its own message before it sends it.',
    edit: [
      broadcast(
        '    for (const peer of this.#link.peers) this.#link.send(peer, message);\n    this.#deliverNow(text, this.#link.id);',
        '    this.#deliverNow(text, this.#link.id);\n    for (const peer of this.#link.peers) this.#link.send(peer, message);',
      ),
    ],
  },
  {
    name: 'hlc-of-the-figure',
    what: 'receive has the four cases of Figure 5, as they stand there.',
    edit: [
      hlc(
        'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
        `const l = Math.max(this.#last.wallMs, sent.wallMs, this.#physicalMs());
    let c = 0;
    if (l === this.#last.wallMs && l === sent.wallMs) {
      c = Math.max(this.#last.logical, sent.logical) + 1;
    } else if (l === this.#last.wallMs) c = this.#last.logical + 1;
    else if (l === sent.wallMs) c = sent.logical + 1;
    this.#last = c > LOGICAL_MAX ? { wallMs: l + 1, logical: 0 } : { wallMs: l, logical: c };
    return this.#last;`,
      ),
    ],
  },
  {
    name: 'store-sleeps-once',
    what: 'A commit sleeps for as long as the interval is wide, and is done; reads go by what is done.',
    edit: [
      store(
        '    await this.#waitUntilPast(at);\n    return at;',
        '    const { earliestMs } = this.#time.now();\n    await sleep(at - earliestMs + 2);\n    this.#watermarkMs = Math.max(this.#watermarkMs, at + 1e-3);\n    return at;',
      ),
    ],
  },
  {
    name: 'store-looks-every-millisecond',
    what: 'A call that waits asks the clock once a millisecond.',
    edit: [store('sleep(Math.max(1, at - this.#watermarkMs))', 'sleep(1)')],
  },
  {
    name: 'timestamps-with-fractions',
    what: 'Of two commits in one millisecond the second is a little later.',
    edit: [store('this.#lastAt + 1)', 'this.#lastAt + 0.01)')],
  },
  {
    name: 'timestamps-a-little-late',
    what: 'The timestamp is 3 ms after the end of the interval.',
    edit: [store('this.#time.now().latestMs, this', 'this.#time.now().latestMs + 3, this')],
  },
  {
    name: 'mutex-polls',
    what: 'A node that waits looks every 2 ms whether it may enter.',
    edit: [
      mutex('    this.#enterIfFirst();\n', ''),
      mutex(
        'this.#enter = resolve;',
        'const timer = setInterval(() => this.#enterIfFirst(), 2);\n      this.#enter = () => resolve(clearInterval(timer));',
      ),
    ],
  },
  {
    name: 'broadcast-polls',
    what: 'Messages that have arrived are looked at 100 ms later.',
    edit: [
      broadcast(
        '      this.#deliverWaiting();\n    });',
        '      setTimeout(() => this.#deliverWaiting(), 100);\n    });',
      ),
    ],
  },
  {
    name: 'whole-timestamps',
    what: 'A timestamp is rounded up, and a call that waits asks the clock every 5 ms.',
    edit: [
      store('this.#time.now().latestMs, this', 'Math.ceil(this.#time.now().latestMs), this'),
      store('sleep(Math.max(1, at - this.#watermarkMs))', 'sleep(5)'),
    ],
  },
  {
    name: 'strict',
    what: 'It throws when the grader breaks a promise of the contract.',
    edit: [
      assertOnEntry(mutex, 'acquire(): Promise<void> {', '!this.#requests.has(this.#link.id)'),
      assertOnEntry(
        mutex,
        'release(): void {',
        'this.#requests.has(this.#link.id) && !this.#enter',
      ),
      assertOnEntry(
        lamport,
        'receive(sent: LamportStamp): LamportStamp {',
        'sent.node !== this.#node',
      ),
      assertOnEntry(broadcast, 'broadcast(text: string): void {', "typeof text === 'string'"),
      assertOnEntry(hlc, 'tick(): HlcTimestamp {', 'Number.isInteger(this.#physicalMs())'),
      assertOnEntry(store, 'at: number): Promise<Version | null> {', 'Number.isFinite(at)'),
      // No interval ends before a time that was certainly past.
      assertOnEntry(
        store,
        '#isPast(at: number): boolean {',
        'this.#time.now().latestMs >= this.#watermarkMs',
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Uses the mutex of Ricart and Agrawala, a broadcast of differences, a hybrid clock in one integer, and one priority queue for commits and reads.',
    edit: [
      {
        file: 'lamport.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/lamport.ts';\nexport { default } from './alternatives/independent/lamport.ts';",
      },
      {
        file: 'mutex.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/mutex.ts';\nexport { default } from './alternatives/independent/mutex.ts';",
      },
      {
        file: 'vector.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/vector.ts';\nexport { default } from './alternatives/independent/vector.ts';",
      },
      {
        file: 'broadcast.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/broadcast.ts';\nexport { default } from './alternatives/independent/broadcast.ts';",
      },
      {
        file: 'hlc.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/hlc.ts';\nexport { default } from './alternatives/independent/hlc.ts';",
      },
      {
        file: 'store.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/store.ts';\nexport { default } from './alternatives/independent/store.ts';",
      },
    ],
  },
  {
    name: 'no-ties-one-stamp',
    what: 'Lamport times end in the number of the node, so they never tie. The hybrid clock reuses its stamp object.',
    edit: [
      {
        file: 'lamport.ts',
        find: 'time: this.#time,',
        replace: 'time: 1000 * this.#time + Number(this.#node.slice(1)),',
      },
      { file: 'lamport.ts', find: 'sent.time)', replace: 'Math.floor(sent.time / 1000))' },
      {
        file: 'hlc.ts',
        find: '  readonly #maxOffsetMs: number;',
        replace: '  readonly #maxOffsetMs: number;\n  readonly #stamp = {};',
      },
      {
        file: 'hlc.ts',
        find: '    return this.#last;',
        replace: '    return Object.assign(this.#stamp, this.#last);',
      },
    ],
  },
  {
    name: 'broadcast-polls-slowly',
    what: 'Messages that have arrived are looked at 150 ms later.',
    edit: [
      {
        file: 'broadcast.ts',
        find: '      this.#deliverWaiting();\n    });',
        replace: '      setTimeout(() => this.#deliverWaiting(), 150);\n    });',
      },
    ],
  },
  {
    name: 'broadcast-batches',
    what: 'A sender collects its messages for 150 ms, and sends them as one batch.',
    edit: [
      {
        file: 'broadcast.ts',
        find: 'for (const peer of this.#link.peers) this.#link.send(peer, message);',
        replace: 'if (this.#outbox.push(message) === 1) setTimeout(() => this.#flush(), 150);',
      },
      {
        file: 'broadcast.ts',
        find: 'link.onMessage((message, from) => {',
        replace: 'link.onMessage((batch, from) => {',
      },
      {
        file: 'broadcast.ts',
        find: 'this.#holdBackQueue.add({ message, from });',
        replace: 'for (const message of batch) this.#holdBackQueue.add({ message, from });',
      },
      {
        file: 'broadcast.ts',
        find: '#deliverWaiting(): void {',
        replace:
          '#outbox = [];\n#flush() {\n  const batch = this.#outbox.splice(0);\n  for (const peer of this.#link.peers) this.#link.send(peer, batch);\n}\n#deliverWaiting(): void {',
      },
    ],
  },
  {
    name: 'broadcast-batches-with-jitter',
    what: 'A sender collects its messages for a random time of up to 120 ms.',
    edit: [
      {
        file: 'broadcast.ts',
        find: 'for (const peer of this.#link.peers) this.#link.send(peer, message);',
        replace:
          'if (this.#outbox.push(message) === 1) setTimeout(() => this.#flush(), 120 * Math.random());',
      },
      {
        file: 'broadcast.ts',
        find: 'link.onMessage((message, from) => {',
        replace: 'link.onMessage((batch, from) => {',
      },
      {
        file: 'broadcast.ts',
        find: 'this.#holdBackQueue.add({ message, from });',
        replace: 'for (const message of batch) this.#holdBackQueue.add({ message, from });',
      },
      {
        file: 'broadcast.ts',
        find: '#deliverWaiting(): void {',
        replace:
          '#outbox = [];\n#flush() {\n  const batch = this.#outbox.splice(0);\n  for (const peer of this.#link.peers) this.#link.send(peer, batch);\n}\n#deliverWaiting(): void {',
      },
    ],
  },
];

export default variants;
