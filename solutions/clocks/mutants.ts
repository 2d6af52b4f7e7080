/**
 * Mutants: common bugs in clocks and in the protocols built on them. Each must be killed by the
 * scenario it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const lamport = mutantsIn('lamport.ts');
const mutex = mutantsIn('mutex.ts');
const vector = mutantsIn('vector.ts');
const broadcast = mutantsIn('broadcast.ts');
const hlc = mutantsIn('hlc.ts');
const store = mutantsIn('store.ts');
const independentBroadcast = mutantsIn('alternatives/independent/broadcast.ts');

export default defineMutants([
  // ── Lamport clocks ──────────────────────────────────────────────────────────────────────────
  lamport('receive-does-not-learn', {
    bug: 'A message that arrives is one more event; its stamp is ignored.',
    killedBy: 'A1',
    common: true,
    find: 'this.#time = Math.max(this.#time, sent.time);',
    replace: 'void sent;',
  }),
  lamport('receive-takes-over', {
    bug: 'The clock is set to the stamp of the message, even when it is ahead of that.',
    killedBy: 'A1',
    find: 'Math.max(this.#time, sent.time)',
    replace: 'sent.time',
  }),
  lamport('receive-is-no-event', {
    bug: 'An arrival has the highest time that is known, not one above it.',
    killedBy: 'A1',
    find: 'return this.tick();',
    replace: 'return { time: this.#time, node: this.#node };',
  }),
  lamport('wall-clock', {
    bug: 'The time of an event is what the wall clock says.',
    killedBy: 'A2',
    find: 'this.#time++;',
    replace: 'this.#time = Date.now();',
  }),
  lamport('wall-clock-unless-behind', {
    bug: 'The wall clock is used; a message from the future moves the clock, but nothing keeps it there.',
    killedBy: 'A2',
    find: 'this.#time++;',
    replace: 'this.#time = Math.max(Date.now(), this.#time - 1_000_000) + 1;',
  }),
  lamport('tie-undecided', {
    bug: 'Two events with the same time are equal in the order, so each node sorts them as they come.',
    killedBy: 'A3',
    common: true,
    find: 'return a.node < b.node ? -1 : 1;',
    replace: 'return 0;',
  }),
  lamport('node-decides-first', {
    bug: 'The order is by node first, and by time among the events of one node.',
    killedBy: 'A3',
    find: 'if (a.time !== b.time) return a.time - b.time;',
    replace: 'if (a.node === b.node) return a.time - b.time;',
  }),
  lamport('times-compared-as-text', {
    bug: 'Times are compared as text, so 10 comes before 9.',
    killedBy: 'A3',
    find: 'if (a.time !== b.time) return a.time - b.time;',
    replace: 'if (a.time !== b.time) return String(a.time) < String(b.time) ? -1 : 1;',
  }),
  lamport('comparator-says-true', {
    bug: 'The comparison says only whether a comes after b; that it comes before looks like a tie.',
    killedBy: 'A3',
    common: true,
    find: 'if (a.time !== b.time) return a.time - b.time;',
    replace: 'if (a.time !== b.time) return Number(a.time > b.time);',
  }),
  lamport('names-subtracted', {
    bug: 'In a tie the names of the nodes are subtracted, which is no number.',
    killedBy: 'A3',
    find: 'return a.node < b.node ? -1 : 1;',
    replace: 'return Number(a.node) - Number(b.node);',
  }),
  lamport('moves-only-when-behind', {
    bug: 'A message from a clock that is behind does not move this one, so its arrival has the time of the last event.',
    killedBy: 'A1',
    find: 'this.#time = Math.max(this.#time, sent.time);\n    return this.tick();',
    replace:
      'if (sent.time >= this.#time) this.#time = sent.time + 1;\n    return { time: this.#time, node: this.#node };',
  }),
  lamport('sixteen-bit-time', {
    bug: 'The time is kept in 16 bits.',
    killedBy: 'A10',
    find: 'this.#time++;',
    replace: 'this.#time = (this.#time + 1) & 0xffff;',
  }),
  lamport('first-digit-decides', {
    bug: 'In a tie only the first digit of each name is compared.',
    killedBy: 'A10',
    find: 'return a.node < b.node ? -1 : 1;',
    replace: 'return a.node.charCodeAt(1) - b.node.charCodeAt(1);',
  }),
  lamport('never-equal', {
    bug: 'A stamp comes after a copy of itself.',
    killedBy: 'A10',
    find: 'if (a.node === b.node) return 0;',
    replace: 'if (a === b) return 0;',
  }),
  lamport('stamp-of-the-sender', {
    bug: 'The stamp of an arrival names the node that sent the message.',
    killedBy: 'A1',
    find: 'return this.tick();',
    replace: 'return { ...sent, time: this.tick().time };',
  }),
  // ── The mutex ───────────────────────────────────────────────────────────────────────────────
  mutex('enters-when-first-in-queue', {
    bug: 'A node enters when no request that it knows of is before its own; it waits for nobody.',
    killedBy: 'A4',
    common: true,
    find: 'if (lastSeen === undefined || compareLamport(lastSeen, own) < 0) return;',
    replace: 'void lastSeen;',
  }),
  mutex('any-message-will-do', {
    bug: 'A node enters if it has ever heard from everybody, not only if it has since its request.',
    killedBy: 'A6',
    common: true,
    isExample: true,
    find: 'lastSeen === undefined || compareLamport(lastSeen, own) < 0',
    replace: 'lastSeen === undefined',
  }),
  mutex('clock-stands-still', {
    bug: 'The clock does not learn from messages, so acknowledgements look older than the request.',
    killedBy: 'A4',
    find: 'this.#clock.receive(stamp);',
    replace: '',
  }),
  mutex('order-of-arrival', {
    bug: 'Requests are granted in the order in which they arrive.',
    killedBy: 'A5',
    find: 'if (node !== this.#link.id && compareLamport(stamp, own) < 0) return;',
    replace: 'if (node === this.#link.id) break;\n      void stamp;',
  }),
  mutex('stamped-by-the-wall-clock', {
    bug: 'Requests are stamped with the time of day.',
    killedBy: 'A5',
    common: true,
    find: 'const stamp = this.#clock.tick();\n    this.#requests.set',
    replace: 'const stamp = { ...this.#clock.tick(), time: Date.now() };\n    this.#requests.set',
  }),
  mutex('release-not-told', {
    bug: 'A release is not sent to the others.',
    killedBy: 'A4',
    find: "this.#sendAll({ kind: 'release', stamp: this.#clock.tick() });",
    replace: '',
  }),
  mutex('tie-lets-both-in', {
    bug: 'Requests are compared by time only, so in a tie nobody has to wait for the other.',
    killedBy: 'A7',
    find: 'if (node !== this.#link.id && compareLamport(stamp, own) < 0) return;',
    replace: 'if (node !== this.#link.id && stamp.time < own.time) return;',
  }),
  mutex('turns-by-the-clock', {
    bug: 'No messages: each node has a fifth of a second to itself, by its wall clock.',
    killedBy: 'A4',
    find: 'export default class Mutex implements MutexLike {',
    replace: `export default class Slots implements MutexLike {
  readonly #isMine: () => boolean;

  constructor({ id, peers }: Link<Message>) {
    const nodes = [id, ...peers].sort();
    this.#isMine = () => nodes[Math.floor(Date.now() / 200) % nodes.length] === id;
  }

  async acquire(): Promise<void> {
    while (!this.#isMine()) await new Promise((resolve) => setTimeout(resolve, 1));
  }

  release(): void {}
}

class Mutex implements MutexLike {`,
  }),
  mutex('silence-is-consent', {
    bug: 'A node that has sent nothing for two seconds is regarded as agreeing.',
    killedBy: 'A8',
    common: true,
    find: "this.#sendAll({ kind: 'request', stamp });",
    replace: `this.#sendAll({ kind: 'request', stamp });
    setTimeout(() => {
      if (this.#requests.get(this.#link.id) !== stamp) return;
      for (const peer of this.#link.peers) {
        if (compareLamport(this.#lastSeen.get(peer) ?? stamp, stamp) <= 0) {
          this.#lastSeen.set(peer, { time: stamp.time + 1, node: peer });
          this.#requests.delete(peer);
        }
      }
      this.#enterIfFirst();
    }, 2000);`,
  }),
  mutex('by-name-not-by-time', {
    bug: 'A node delays its answer to a request if it wants to enter too and comes first by name, not by time.',
    killedBy: 'A5',
    edit: [
      {
        find: 'if (node !== this.#link.id && compareLamport(stamp, own) < 0) return;',
        replace: 'void [node, stamp];',
      },
      {
        find: "this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });",
        replace: `const isOwnFirst = this.#enter === undefined || this.#link.id < from;
      if (!this.#requests.has(this.#link.id) || !isOwnFirst) {
        this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });
      }`,
      },
    ],
  }),
  mutex('only-requests-move-the-clock', {
    bug: 'Acknowledgements and releases are not shown to the clock, though they may carry news of requests.',
    killedBy: 'A9',
    find: 'this.#clock.receive(stamp);',
    replace: "if (kind === 'request') this.#clock.receive(stamp);",
  }),
  mutex('everybody-is-told-everything', {
    bug: 'An acknowledgement is sent to all nodes, not only to the one that asked.',
    killedBy: 'A11',
    find: "this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });",
    replace: "this.#sendAll({ kind: 'acknowledge', stamp: this.#clock.tick() });",
  }),
  mutex('majority-will-do', {
    bug: 'A node enters when more than half of the nodes have answered, as if they were voting.',
    killedBy: 'A6',
    common: true,
    find: `    for (const peer of this.#link.peers) {
      const lastSeen = this.#lastSeen.get(peer);
      if (lastSeen === undefined || compareLamport(lastSeen, own) < 0) return;
    }`,
    replace: `    const agree = this.#link.peers.filter((peer) => {
      const lastSeen = this.#lastSeen.get(peer);
      return lastSeen !== undefined && compareLamport(lastSeen, own) > 0;
    });
    if (agree.length + 1 <= (this.#link.peers.length + 1) / 2) return;`,
  }),
  mutex('a-stamp-for-each-receiver', {
    bug: 'The clock ticks for each message, so each node is told another time of the same request.',
    killedBy: 'A7',
    find: "this.#sendAll({ kind: 'request', stamp });",
    replace: `for (const peer of this.#link.peers) {
      this.#link.send(peer, { kind: 'request', stamp: this.#clock.tick() });
    }`,
  }),
  mutex('forgets-the-next-request', {
    bug: 'After a release the own request is removed a moment later, when there may be a new one.',
    killedBy: 'A4',
    find: "this.#requests.delete(this.#link.id);\n    this.#sendAll({ kind: 'release'",
    replace:
      "setTimeout(() => this.#requests.delete(this.#link.id), 5);\n    this.#sendAll({ kind: 'release'",
  }),
  mutex('looks-at-acknowledgements-only', {
    bug: 'Whether it is its turn a node asks only when an acknowledgement comes, not when somebody releases.',
    killedBy: 'A4',
    find: "if (kind === 'release') this.#requests.delete(from);\n    this.#enterIfFirst();",
    replace:
      "if (kind === 'release') this.#requests.delete(from);\n    if (kind === 'acknowledge') this.#enterIfFirst();",
  }),
  mutex('holder-does-not-listen', {
    bug: 'A holder does not show requests to its clock, so its next request may come before them.',
    killedBy: 'A11',
    find: 'this.#clock.receive(stamp);\n    this.#lastSeen.set(from, stamp);',
    replace: `const isHolder = this.#requests.has(this.#link.id) && this.#enter === undefined;
    if (!isHolder) this.#clock.receive(stamp);
    this.#lastSeen.set(from, stamp);`,
  }),
  mutex('any-later-message-is-a-permit', {
    bug: 'Answers are deferred instead of keeping a queue, but any later message counts as one, even a late answer to the last request.',
    killedBy: 'A11',
    edit: [
      {
        find: 'if (node !== this.#link.id && compareLamport(stamp, own) < 0) return;',
        replace: 'void [node, stamp];',
      },
      {
        find: "this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });",
        replace: `const own = this.#requests.get(this.#link.id);
      if (own === undefined || (this.#enter !== undefined && compareLamport(stamp, own) < 0)) {
        this.#link.send(from, { kind: 'acknowledge', stamp: this.#clock.tick() });
      }`,
      },
    ],
  }),
  mutex('requests-expire', {
    bug: 'The request of another node is forgotten after half a minute.',
    killedBy: 'A11',
    find: 'this.#requests.set(from, stamp);',
    replace: `this.#requests.set(from, stamp);
      setTimeout(() => {
        if (this.#requests.get(from) === stamp) this.#requests.delete(from);
        this.#enterIfFirst();
      }, 30_000);`,
  }),
  mutex('four-answers-will-do', {
    bug: 'A node waits for four others at most.',
    killedBy: 'A6',
    find: 'for (const peer of this.#link.peers) {\n      const lastSeen',
    replace: 'for (const peer of this.#link.peers.slice(0, 4)) {\n      const lastSeen',
  }),
  // ── Vector clocks ───────────────────────────────────────────────────────────────────────────
  vector('merge-by-sum', {
    bug: 'What the sender knew is added to what this node knows.',
    killedBy: 'B1',
    find: 'Math.max(merged[node] ?? 0, count)',
    replace: '(merged[node] ?? 0) + count',
  }),
  vector('learns-of-the-sender-only', {
    bug: 'Only the highest entry of the message is merged, so what came through other nodes is not known.',
    killedBy: 'B1',
    common: true,
    find: 'for (const [node, count] of Object.entries(b)) merged',
    replace:
      'for (const [node, count] of Object.entries(b).sort((x, y) => y[1] - x[1]).slice(0, 1)) merged',
  }),
  vector('arrival-not-counted', {
    bug: 'An arrival is not counted as an event of this node.',
    killedBy: 'B1',
    find: 'return this.tick();',
    replace: 'return this.#seen;',
  }),
  vector('shares-its-object', {
    bug: 'The clock gives out the object that it counts in, so old stamps change later.',
    killedBy: 'B1',
    common: true,
    find: 'this.#seen = { ...this.#seen, [this.#node]: (this.#seen[this.#node] ?? 0) + 1 };',
    replace:
      'const own = this.#seen as Record<NodeId, number>;\n    own[this.#node] = (own[this.#node] ?? 0) + 1;',
  }),
  vector('missing-is-concurrent', {
    bug: 'A node that is missing in one of the stamps makes the events concurrent.',
    killedBy: 'B1',
    find: 'count <= (b[node] ?? 0)',
    replace: 'count <= (b[node] ?? 0) && Object.keys(b).length === Object.keys(a).length',
  }),
  vector('compared-by-sum', {
    bug: 'The stamp that counts fewer events in all is taken to be before the other.',
    killedBy: 'B1',
    common: true,
    find: '  const [isAInB, isBInA] = [isCoveredBy(a, b), isCoveredBy(b, a)];',
    replace: `  const sum = (stamp: VectorStamp) => Object.values(stamp).reduce((x, y) => x + y, 0);
  const [isAInB, isBInA] = [sum(a) <= sum(b), sum(b) <= sum(a)];
  void isCoveredBy;`,
  }),
  vector('latest-message-wins', {
    bug: 'The vector of a message replaces the entries here, so a late one takes knowledge away.',
    killedBy: 'B2',
    find: 'Math.max(merged[node] ?? 0, count)',
    replace: 'node === Object.keys(a)[0] ? Math.max(merged[node] ?? 0, count) : count',
  }),
  vector('strictly-less-everywhere', {
    bug: 'An event counts as earlier only if every entry of its stamp is smaller.',
    killedBy: 'B1',
    common: true,
    find: 'count <= (b[node] ?? 0)',
    replace: 'count < (b[node] ?? 0)',
  }),
  vector('one-smaller-entry-will-do', {
    bug: 'An event counts as earlier if any entry of its stamp is not above the other.',
    killedBy: 'B1',
    find: 'Object.entries(a).every(',
    replace: 'Object.entries(a).some(',
  }),
  vector('three-entries-at-most', {
    bug: 'Only the three highest entries are kept, so that stamps stay small.',
    killedBy: 'B2',
    find: '  return merged;',
    replace:
      '  return Object.fromEntries(Object.entries(merged).sort((x, y) => y[1] - x[1]).slice(0, 3));',
  }),
  vector('twenty-entries-at-most', {
    bug: 'A vector is pruned to the twenty nodes that it has learnt of last, as Dynamo does.',
    killedBy: 'B9',
    find: '  return merged;',
    replace: '  return Object.fromEntries(Object.entries(merged).slice(-20));',
  }),
  // ── Causal broadcast ────────────────────────────────────────────────────────────────────────
  broadcast('delivered-on-arrival', {
    bug: 'A message is delivered when it arrives.',
    killedBy: 'B4',
    common: true,
    find: 'if (!this.#isReady(waiting.message)) continue;',
    replace: 'void this.#isReady;',
  }),
  broadcast('fifo-only', {
    bug: 'A message waits for earlier ones of its own sender, and not for what the sender had seen.',
    killedBy: 'B4',
    find: 'every(\n      ([node, count]) => (this.#delivered[node] ?? 0) >= count,\n    )',
    replace: 'every(([node, count]) => (this.#delivered[node] ?? 0) >= count || count > 0)',
  }),
  broadcast('looks-once', {
    bug: 'When a message is delivered, those that wait for it are not looked at again.',
    killedBy: 'B6',
    common: true,
    find: '      this.#deliverWaiting(); // others may have waited for this one\n',
    replace: '',
  }),
  broadcast('early-ones-are-dropped', {
    bug: 'A message that comes too early is thrown away.',
    killedBy: 'B4',
    find: 'if (!this.#isReady(waiting.message)) continue;',
    replace:
      'if (!this.#isReady(waiting.message)) {\n        this.#holdBackQueue.delete(waiting);\n        continue;\n      }',
  }),
  broadcast('enough-in-all', {
    bug: 'A message waits until as many have been delivered here as at its sender, whichever they are.',
    killedBy: 'B7',
    find: 'return Object.entries(dependencies).every(\n      ([node, count]) => (this.#delivered[node] ?? 0) >= count,\n    );',
    replace: `const sum = (counts: VectorStamp) => Object.values(counts).reduce((a, b) => a + b, 0);
    return sum(this.#delivered) >= sum(dependencies);`,
  }),
  broadcast('counts-arrivals', {
    bug: 'A message names all that has arrived at its sender, including what was not delivered there.',
    killedBy: 'B5',
    edit: [
      {
        find: 'this.#holdBackQueue.add({ message, from });',
        replace:
          'this.#holdBackQueue.add({ message, from });\n      this.#arrived[from] = (this.#arrived[from] ?? 0) + 1;',
      },
      {
        find: '  readonly #holdBackQueue',
        replace: '  readonly #arrived: Record<NodeId, number> = {};\n  readonly #holdBackQueue',
      },
      {
        find: 'dependencies: { ...this.#delivered }',
        replace:
          'dependencies: { ...this.#arrived, [this.#link.id]: this.#delivered[this.#link.id] ?? 0 }',
      },
    ],
  }),
  broadcast('after-the-next-one', {
    bug: 'The message counts itself among those that it comes after.',
    killedBy: 'B3',
    find: 'dependencies: { ...this.#delivered }',
    replace:
      'dependencies: { ...this.#delivered, [this.#link.id]: (this.#delivered[this.#link.id] ?? 0) + 1 }',
  }),
  broadcast('own-message-after-the-others', {
    bug: 'The sender delivers its own message when the first reply could have come, not at once.',
    killedBy: 'B3',
    find: 'this.#deliverNow(text, this.#link.id);',
    replace: 'setTimeout(() => this.#deliverNow(text, this.#link.id), 20);',
  }),
  broadcast('first-come-blocks-the-rest', {
    bug: 'Messages wait in one queue, and only the first of it is looked at.',
    killedBy: 'B5',
    common: true,
    find: 'if (!this.#isReady(waiting.message)) continue;',
    replace: 'if (!this.#isReady(waiting.message)) return;',
  }),
  broadcast('delivered-after-half-a-second', {
    bug: 'A message that has waited for half a second is delivered, whatever is missing.',
    killedBy: 'B6',
    find: 'this.#holdBackQueue.add({ message, from });',
    replace: `const waiting = { message, from };
      this.#holdBackQueue.add(waiting);
      setTimeout(() => {
        if (this.#holdBackQueue.delete(waiting)) this.#deliverNow(message.text, from);
      }, 500);`,
  }),
  broadcast('knows-exactly-the-same', {
    bug: 'A message waits until this node has delivered just what its sender had, and no more.',
    killedBy: 'B5',
    find: '(this.#delivered[node] ?? 0) >= count',
    replace: '(this.#delivered[node] ?? 0) === count',
  }),
  broadcast('counted-after-the-callback', {
    bug: 'A message is counted when `deliver` has returned, so what is broadcast inside does not depend on it.',
    killedBy: 'B8',
    common: true,
    find: 'this.#delivered[from] = (this.#delivered[from] ?? 0) + 1;\n    this.#deliver(text, from);',
    replace:
      'this.#deliver(text, from);\n    this.#delivered[from] = (this.#delivered[from] ?? 0) + 1;',
  }),
  broadcast('known-by-its-text', {
    bug: 'A message whose text is waiting already is taken for a copy.',
    killedBy: 'B10',
    find: 'this.#holdBackQueue.add({ message, from });',
    replace: `const isCopy = [...this.#holdBackQueue].some((other) => other.message.text === message.text);
      if (!isCopy) this.#holdBackQueue.add({ message, from });`,
  }),
  broadcast('room-for-a-thousand', {
    bug: 'At most a thousand messages may wait. Further ones are dropped.',
    killedBy: 'B10',
    find: 'this.#holdBackQueue.add({ message, from });',
    replace: 'if (this.#holdBackQueue.size < 1000) this.#holdBackQueue.add({ message, from });',
  }),
  broadcast('answer-is-put-off', {
    bug: 'A broadcast from inside `deliver` is put off until that has returned.',
    killedBy: 'B8',
    edit: [
      {
        find: '  broadcast(text: string): void {\n',
        replace:
          '  #isDelivering = false;\n\n  broadcast(text: string): void {\n    if (this.#isDelivering) return queueMicrotask(() => this.broadcast(text));\n',
      },
      {
        find: '    this.#deliver(text, from);',
        replace:
          '    this.#isDelivering = true;\n    this.#deliver(text, from);\n    this.#isDelivering = false;',
      },
    ],
  }),
  broadcast('looks-at-three', {
    bug: 'Only the first three messages that wait are looked at.',
    killedBy: 'B11',
    find: 'for (const waiting of this.#holdBackQueue)',
    replace: 'for (const waiting of [...this.#holdBackQueue].slice(0, 3))',
  }),
  broadcast('looks-a-second-later', {
    bug: 'Messages are looked at a second after their arrival.',
    killedBy: 'B5',
    find: '      this.#deliverWaiting();\n    });',
    replace: '      setTimeout(() => this.#deliverWaiting(), 1000);\n    });',
  }),
  // ── Hybrid logical clocks ───────────────────────────────────────────────────────────────────
  hlc('wall-clock-only', {
    bug: 'A stamp is the wall clock, and a count while that stands still; messages teach nothing.',
    killedBy: 'C1',
    find: 'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
    replace: 'return this.#next(this.#last);',
  }),
  hlc('lamport-on-top', {
    bug: 'Every event increases wallMs by one, so it gets ahead of the wall clocks.',
    killedBy: 'C3',
    common: true,
    find: '{ ...known, logical: known.logical + 1 }',
    replace: '{ wallMs: known.wallMs + 1, logical: 0 }',
  }),
  hlc('goes-back-with-the-wall-clock', {
    bug: 'Whenever the wall clock has changed, its time is used, even when it was set back.',
    killedBy: 'C2',
    common: true,
    find: 'if (physicalMs > known.wallMs) this.#last',
    replace: 'if (physicalMs !== known.wallMs) this.#last',
  }),
  hlc('stamps-of-the-past-count', {
    bug: 'The logical part is one above that of the message, even if its wallMs is a different one.',
    killedBy: 'C3',
    find: 'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
    replace: `const [wallMs, logical] = [sent.wallMs, sent.logical].map((part, i) =>
      Math.max(part, i === 0 ? this.#last.wallMs : this.#last.logical),
    ) as [number, number];
    return this.#next({ wallMs, logical });`,
  }),
  hlc('logical-never-resets', {
    bug: 'The logical part continues to count when the wall clock has advanced.',
    killedBy: 'C3',
    common: true,
    find: '{ wallMs: physicalMs, logical: 0 };',
    replace: '{ wallMs: physicalMs, logical: Math.min(known.logical + 1, LOGICAL_MAX) };',
  }),
  hlc('message-beats-wall-clock', {
    bug: 'At an arrival the wall clock is ignored: the stamp is one above that of the message.',
    killedBy: 'C1',
    find: 'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
    replace: `if (compareHlc(sent, this.#last) < 0) return this.#next(this.#last);
    this.#last = { wallMs: sent.wallMs, logical: sent.logical + 1 };
    return this.#last;`,
  }),
  hlc('logical-overflows', {
    bug: 'The logical part restarts at 0 when it is full, in the same millisecond.',
    killedBy: 'C4',
    find: '{ wallMs: known.wallMs + 1, logical: 0 }',
    replace: '{ wallMs: known.wallMs, logical: 0 }',
  }),
  hlc('logical-is-not-bounded', {
    bug: 'The logical part grows beyond 16 bits.',
    killedBy: 'C4',
    find: 'known.logical < LOGICAL_MAX',
    replace: 'known.logical <= LOGICAL_MAX',
  }),
  hlc('overflows-on-arrival', {
    bug: 'A full logical part is handled at events of this node, but not at arrivals.',
    killedBy: 'C4',
    find: 'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
    replace: `if (compareHlc(sent, this.#last) < 0 || sent.wallMs < this.#physicalMs()) return this.tick();
    this.#last = { wallMs: sent.wallMs, logical: sent.logical + 1 };
    return this.#last;`,
  }),
  hlc('believes-everything', {
    bug: 'A stamp from the far future is accepted.',
    killedBy: 'C5',
    common: true,
    find: "if (sent.wallMs > this.#physicalMs() + this.#maxOffsetMs) return 'refused';",
    replace: 'void this.#maxOffsetMs;',
  }),
  hlc('learns-and-refuses', {
    bug: 'A stamp from the far future is refused, but only after the clock has been set by it.',
    killedBy: 'C5',
    find: "if (sent.wallMs > this.#physicalMs() + this.#maxOffsetMs) return 'refused';",
    replace: `if (sent.wallMs > this.#physicalMs() + this.#maxOffsetMs) {
      this.#last = sent;
      return 'refused';
    }`,
  }),
  hlc('offset-both-ways', {
    bug: 'A stamp that is far behind the wall clock is refused, too.',
    killedBy: 'C5',
    find: 'if (sent.wallMs > this.#physicalMs() + this.#maxOffsetMs)',
    replace: 'if (Math.abs(sent.wallMs - this.#physicalMs()) > this.#maxOffsetMs)',
  }),
  hlc('offset-against-own-stamps', {
    bug: 'The offset is measured from the last stamp of this node, not from its wall clock.',
    killedBy: 'C5',
    find: 'if (sent.wallMs > this.#physicalMs() + this.#maxOffsetMs)',
    replace:
      'if (sent.wallMs > Math.max(this.#last.wallMs, this.#physicalMs()) + this.#maxOffsetMs)',
  }),
  hlc('distrusts-its-own-clock', {
    bug: 'A wall clock that has leapt ahead is taken for broken, and ignored.',
    killedBy: 'C6',
    find: 'const physicalMs = this.#physicalMs();',
    replace: `const leapt = this.#last.wallMs > 0 && this.#physicalMs() > this.#last.wallMs + 1000;
    const physicalMs = leapt ? 0 : this.#physicalMs();`,
  }),
  hlc('logical-not-compared', {
    bug: 'Stamps are compared by wallMs only.',
    killedBy: 'C4',
    find: 'a.wallMs - b.wallMs || a.logical - b.logical',
    replace: 'a.wallMs - b.wallMs',
  }),
  hlc('count-of-the-message', {
    bug: 'Where both have the same wallMs, the count continues from the message, though this node may be further.',
    killedBy: 'C3',
    common: true,
    find: 'compareHlc(sent, this.#last) > 0 ? sent : this.#last',
    replace: 'sent.wallMs >= this.#last.wallMs ? sent : this.#last',
  }),
  hlc('one-number-for-both', {
    bug: 'Both parts are packed into one number for comparing, which has not enough digits for them.',
    killedBy: 'C4',
    common: true,
    find: 'return a.wallMs - b.wallMs || a.logical - b.logical;',
    replace: 'return a.wallMs * 0x10000 + a.logical - (b.wallMs * 0x10000 + b.logical);',
  }),
  hlc('whole-seconds', {
    bug: 'The wall clock is rounded down to seconds.',
    killedBy: 'C1',
    find: 'const physicalMs = this.#physicalMs();',
    replace: 'const physicalMs = 1000 * Math.floor(this.#physicalMs() / 1000);',
  }),
  hlc('offset-counts-the-logical-part', {
    bug: 'The offset is checked on the whole stamp, so one at the limit is refused unless its logical part is 0.',
    killedBy: 'C7',
    find: 'sent.wallMs > this.#physicalMs() + this.#maxOffsetMs',
    replace: 'compareHlc(sent, { wallMs: this.#physicalMs() + this.#maxOffsetMs, logical: 0 }) > 0',
  }),
  hlc('carries-too-soon', {
    bug: 'The next millisecond is used although the highest logical part is still free.',
    killedBy: 'C4',
    find: 'known.logical < LOGICAL_MAX',
    replace: 'known.logical + 1 < LOGICAL_MAX',
  }),
  hlc('equal-is-after', {
    bug: 'The comparison never says that two stamps are equal.',
    killedBy: 'C8',
    find: 'a.wallMs - b.wallMs || a.logical - b.logical',
    replace: 'a.wallMs - b.wallMs || a.logical - b.logical || 1',
  }),
  // ── Commit wait ─────────────────────────────────────────────────────────────────────────────
  store('no-commit-wait', {
    bug: 'A commit is answered as soon as it has its timestamp.',
    killedBy: 'D1',
    common: true,
    find: '    await this.#waitUntilPast(at);\n    return at;',
    replace: '    return at;',
  }),
  store('timestamp-of-the-middle', {
    bug: 'The timestamp is the middle of the interval, which is what the wall clock says.',
    killedBy: 'D1',
    common: true,
    find: 'Math.max(this.#time.now().latestMs, this.#lastAt + 1)',
    replace:
      'Math.max((this.#time.now().earliestMs + this.#time.now().latestMs) / 2, this.#lastAt + 1)',
  }),
  store('waits-for-the-middle', {
    bug: 'The wait ends when the wall clock shows the timestamp, half of what is needed.',
    killedBy: 'D1',
    find: 'Math.max(this.#watermarkMs, this.#time.now().earliestMs)',
    replace:
      'Math.max(this.#watermarkMs, (this.#time.now().earliestMs + this.#time.now().latestMs) / 2)',
  }),
  store('seven-milliseconds', {
    bug: 'The wait is a constant, from the figures of the paper.',
    killedBy: 'D1',
    common: true,
    find: 'await this.#waitUntilPast(at);\n    return at;',
    replace:
      'await sleep(2 * 7);\n    this.#watermarkMs = Math.max(this.#watermarkMs, at);\n    return at;',
  }),
  store('better-safe-than-sorry', {
    bug: 'A commit waits a tenth of a second, whatever the clock says.',
    killedBy: 'D2',
    find: 'await this.#waitUntilPast(at);\n    return at;',
    replace: 'await sleep(100);\n    await this.#waitUntilPast(at);\n    return at;',
  }),
  store('one-commit-at-a-time', {
    bug: 'A commit begins only when the one before it has finished waiting, so the waits add up.',
    killedBy: 'D2',
    common: true,
    find: '  async commit(key: string, value: string): Promise<number> {',
    replace: `  #last: Promise<unknown> = Promise.resolve();

  commit(key: string, value: string): Promise<number> {
    const turn = this.#last.then(() => this.#commit(key, value));
    this.#last = turn;
    return turn;
  }

  async #commit(key: string, value: string): Promise<number> {`,
  }),
  store('same-timestamp-in-one-millisecond', {
    bug: 'Commits that begin in the same millisecond get the same timestamp.',
    killedBy: 'D2',
    find: 'Math.max(this.#time.now().latestMs, this.#lastAt + 1)',
    replace: 'Math.max(this.#time.now().latestMs, this.#lastAt)',
  }),
  store('read-sees-what-waits', {
    bug: 'A read returns the newest version, even while its commit waits.',
    killedBy: 'D3',
    common: true,
    find: '(at) => this.#isPast(at)',
    replace: '() => true',
  }),
  store('read-waits-for-the-writer', {
    bug: 'A read waits until no commit of its key is waiting.',
    killedBy: 'D3',
    find: 'return this.#newest(key, (at) => this.#isPast(at));',
    replace:
      'await this.#waitUntilPast(this.#newest(key, () => true)?.at ?? 0);\n    return this.#newest(key, () => true);',
  }),
  store('past-comes-back', {
    bug: 'Whether a timestamp is past is asked afresh each time, and may be undone when the clock is set.',
    killedBy: 'D3',
    find: 'Math.max(this.#watermarkMs, this.#time.now().earliestMs)',
    replace: 'this.#time.now().earliestMs',
  }),
  store('snapshot-at-once', {
    bug: 'A snapshot is what is there, although commits may still get a timestamp below it.',
    killedBy: 'D4',
    common: true,
    find: '    await this.#waitUntilPast(at);\n    return this.#newest',
    replace: '    return this.#newest',
  }),
  store('snapshot-excludes-its-time', {
    bug: 'A snapshot at t leaves out the commit that has exactly t.',
    killedBy: 'D4',
    find: '(other) => other <= at',
    replace: '(other) => other < at',
  }),
  store('stored-after-the-wait', {
    bug: 'A version is put into the store when its wait is over, so a snapshot may be taken just before that.',
    killedBy: 'D4',
    edit: [
      { find: '    versions.push({ value, at });\n', replace: '' },
      {
        find: '    await this.#waitUntilPast(at);\n    return at;',
        replace:
          '    await this.#waitUntilPast(at);\n    await sleep(1);\n    versions.push({ value, at });\n    return at;',
      },
    ],
  }),
  store('uncertainty-asked-once', {
    bug: 'How wrong the clock may be is asked once, at the start, and taken for granted from then on.',
    killedBy: 'D5',
    edit: [
      {
        find: '    this.#time = time;',
        replace:
          '    this.#time = time;\n    this.#widthMs = time.now().latestMs - time.now().earliestMs;',
      },
      { find: '  #lastAt = 0;', replace: '  #lastAt = 0;\n  readonly #widthMs: number;' },
      {
        find: 'Math.max(this.#watermarkMs, this.#time.now().earliestMs)',
        replace: 'Math.max(this.#watermarkMs, this.#time.now().latestMs - this.#widthMs)',
      },
    ],
  }),
  store('widest-interval-ever', {
    bug: 'The wait is as long as the widest interval ever seen.',
    killedBy: 'D5',
    edit: [
      { find: '  #lastAt = 0;', replace: '  #lastAt = 0;\n  #widestMs = 0;' },
      {
        find: '    await this.#waitUntilPast(at);\n    return at;',
        replace: `    const { earliestMs, latestMs } = this.#time.now();
    this.#widestMs = Math.max(this.#widestMs, latestMs - earliestMs);
    await sleep(this.#widestMs);
    await this.#waitUntilPast(at);
    return at;`,
      },
    ],
  }),
  store('last-to-finish-is-newest', {
    bug: 'A read returns what was committed last, although waits may end in a different order.',
    killedBy: 'D6',
    edit: [
      {
        find: '  #lastAt = 0;',
        replace: '  #lastAt = 0;\n  readonly #shown = new Map<string, Version>();',
      },
      {
        find: '    await this.#waitUntilPast(at);\n    return at;',
        replace:
          '    await this.#waitUntilPast(at);\n    this.#shown.set(key, { value, at });\n    return at;',
      },
      {
        find: 'return this.#newest(key, (at) => this.#isPast(at));',
        replace: 'return this.#shown.get(key) ?? null;',
      },
    ],
  }),
  store('unique-within-a-key', {
    bug: 'Timestamps ascend for each key, and two keys of a node may share one.',
    killedBy: 'D2',
    find: 'Math.max(this.#time.now().latestMs, this.#lastAt + 1)',
    replace: 'Math.max(this.#time.now().latestMs, (this.#versions.get(key)?.at(-1)?.at ?? 0) + 1)',
  }),
  store('seen-by-the-wall-clock', {
    bug: 'Whether a version may be seen is decided with Date.now().',
    killedBy: 'D3',
    common: true,
    find: '(at) => this.#isPast(at)',
    replace: '(at) => at < Date.now()',
  }),
  store('begins-at-the-earliest', {
    bug: 'A commit gets the earliest time that it may be, so there is nothing to wait for.',
    killedBy: 'D1',
    find: 'Math.max(this.#time.now().latestMs, this.#lastAt + 1)',
    replace: 'Math.max(this.#time.now().earliestMs, this.#lastAt + 1)',
  }),
  store('snapshot-waits-for-commits-only', {
    bug: 'A snapshot waits for the commits that are under way, not for its own time to be past.',
    killedBy: 'D4',
    find: '    await this.#waitUntilPast(at);\n    return this.#newest',
    replace: '    await this.#waitUntilPast(Math.min(at, this.#lastAt));\n    return this.#newest',
  }),
  store('timestamp-rounded-down', {
    bug: 'The timestamp is rounded down to a whole millisecond, which may be past already.',
    killedBy: 'D7',
    find: 'this.#time.now().latestMs, this',
    replace: 'Math.floor(this.#time.now().latestMs), this',
  }),
  store('a-hundred-versions', {
    bug: 'Only the last hundred versions of a key are kept.',
    killedBy: 'D8',
    find: 'versions.push({ value, at });',
    replace: 'if (versions.push({ value, at }) > 100) versions.shift();',
  }),
  store('same-value-is-no-version', {
    bug: 'A commit of the value that the key has already writes no version.',
    killedBy: 'D8',
    find: 'versions.push({ value, at });',
    replace: 'if (versions.at(-1)?.value !== value) versions.push({ value, at });',
  }),
  store('trusts-its-timer', {
    bug: 'A commit sleeps once for the width of the interval, although its timer may be fast.',
    killedBy: 'D8',
    find: '    await this.#waitUntilPast(at);\n    return at;',
    replace:
      '    await sleep(at - this.#time.now().earliestMs);\n    this.#watermarkMs = Math.max(this.#watermarkMs, at + 1e-3);\n    return at;',
  }),
  store('snapshot-delays-commits', {
    bug: 'A snapshot ahead of the clock pushes all later timestamps beyond its own.',
    killedBy: 'D9',
    find: '    await this.#waitUntilPast(at);\n    return this.#newest',
    replace:
      '    this.#lastAt = Math.max(this.#lastAt, at);\n    await this.#waitUntilPast(at);\n    return this.#newest',
  }),
  store('snapshot-by-its-own-wall-clock', {
    bug: 'A snapshot waits until Date.now() shows its time.',
    killedBy: 'D6',
    find: '    await this.#waitUntilPast(at);\n    return this.#newest',
    replace: '    while (Date.now() <= at) await sleep(1);\n    return this.#newest',
  }),
  store('snapshot-shared-by-keys', {
    bug: 'Calls of readAt with the same timestamp share one wait, and so one result, whatever their keys.',
    killedBy: 'D4',
    find: 'async readAt(key: string, at: number): Promise<Version | null> {',
    replace:
      '#snapshots = new Map<number, Promise<Version | null>>();\nasync readAt(key: string, at: number): Promise<Version | null> {\nconst result = this.#snapshots.get(at) ?? this.#readAt(key, at).finally(() => this.#snapshots.delete(at));\nthis.#snapshots.set(at, result);\nreturn result;\n}\nasync #readAt(key: string, at: number): Promise<Version | null> {',
  }),
  mutex('request-is-repeated', {
    bug: 'A node that waits sends its request again each second, although links lose nothing.',
    killedBy: 'A11',
    edit: [
      {
        find: '      this.#enter = resolve;',
        replace:
          "const timer = setInterval(() => this.#sendAll({ kind: 'request', stamp }), 1000);\nthis.#enter = () => {\n  clearInterval(timer);\n  resolve();\n};",
      },
      {
        find: 'this.#lastSeen.set(from, stamp);',
        replace:
          'if (stamp.time > (this.#lastSeen.get(from)?.time ?? -1)) this.#lastSeen.set(from, stamp);',
      },
    ],
  }),
  independentBroadcast('one-sweep-per-peer', {
    bug: 'The inboxes are swept once per peer, as if a dependency chain visited each sender once.',
    killedBy: 'B10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'while (this.#deliverNext());',
        replace:
          'for (let pass = 0; pass < link.peers.length; pass++) {\n        for (const peer of link.peers) while (this.#deliverNext(peer));\n      }',
      },
      { find: '#deliverNext(): boolean', replace: '#deliverNext(peer: NodeId): boolean' },
      { find: 'if (head === undefined ||', replace: 'if (from !== peer || head === undefined ||' },
    ],
  }),
  store('snapshot-trusts-its-timer', {
    bug: 'Each wait is one sleep with a fixed margin, which a fast timer uses up when a snapshot is far ahead.',
    killedBy: 'D8',
    find: 'while (!this.#isPast(at)) await sleep(Math.max(1, at - this.#watermarkMs));',
    replace: `if (this.#isPast(at)) return;
await sleep(at - this.#time.now().earliestMs + 2);
this.#watermarkMs = Math.max(this.#watermarkMs, at + 1e-3);`,
  }),
  hlc('arrival-carries-too-early', {
    bug: 'An arrival has its own overflow check, which takes the next millisecond although the highest logical part is free.',
    killedBy: 'C7',
    find: 'return this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);',
    replace: `const { wallMs, logical } = this.#next(compareHlc(sent, this.#last) > 0 ? sent : this.#last);
if (logical >= LOGICAL_MAX) this.#last = { wallMs: wallMs + 1, logical: 0 };
return this.#last;`,
  }),
  store('sequence-restarts-with-each-reading', {
    bug: 'Commits at one clock reading get a sequence number, which restarts at any other reading, so a clock that is set back repeats a timestamp.',
    killedBy: 'D8',
    edit: [
      {
        find: '#lastAt = 0;',
        replace: `#lastReading = 0;
#sequence = 0;`,
      },
      {
        find: 'const at = Math.max(this.#time.now().latestMs, this.#lastAt + 1);',
        replace: `const { latestMs } = this.#time.now();
this.#sequence = latestMs === this.#lastReading ? this.#sequence + 1 : 0;
const at = latestMs + this.#sequence / 256;`,
      },
      { find: 'this.#lastAt = at;', replace: 'this.#lastReading = latestMs;' },
      {
        find: 'versions.push({ value, at });',
        replace: `versions.push({ value, at });
versions.sort((a, b) => a.at - b.at);`,
      },
    ],
  }),
  broadcast('delivery-waits-for-a-lull', {
    bug: 'Each arrival puts off the next delivery, so that a burst is delivered as one batch.',
    killedBy: 'B5',
    edit: [
      {
        find: 'link.onMessage((message, from) => {',
        replace: `let timer: ReturnType<typeof setTimeout> | undefined;
link.onMessage((message, from) => {`,
      },
      {
        find: `      this.#deliverWaiting();
    });`,
        replace: `clearTimeout(timer);
timer = setTimeout(() => this.#deliverWaiting(), 30);
});`,
      },
    ],
  }),
  mutex('waiter-times-out', {
    bug: 'A node that has waited for five minutes takes the mutex.',
    killedBy: 'A11',
    find: 'this.#enter = resolve;',
    replace: `const timer = setTimeout(resolve, 300_000);
      this.#enter = () => {
        clearTimeout(timer);
        resolve();
      };`,
  }),
]);
