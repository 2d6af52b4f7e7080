/**
 * Correct implementations that decide differently where the contract leaves it open. No scenario
 * may fail them.
 */
import type { Variant } from 'faultlab';

/** Replaces the reference's three classes with those of another file. */
const useClassesFrom = (path: string) =>
  ['Acceptor', 'Proposer', 'Replica'].map((name) => ({
    file: `${name.toLowerCase()}.ts`,
    find: `export default class ${name}`,
    replace: `export { ${name} as default } from './${path}';\nexport class First${name}`,
  }));

const variants: readonly Variant[] = [
  {
    name: 'push-leader',
    what: 'Written from the handout alone; old requests are repeated until they are answered: alternatives/push-leader/solution.ts.',
    edit: useClassesFrom('alternatives/push-leader/solution.ts'),
  },
  {
    name: 'pull-replicas',
    what: 'A serial acceptor, a new ballot after each timeout, replicas that pull, reads in batches: alternatives/pull-replicas/solution.ts.',
    edit: useClassesFrom('alternatives/pull-replicas/solution.ts'),
  },
  {
    name: 'patient',
    what: 'Long timeouts, and few messages.',
    edit: [
      { file: 'attempt.ts', find: 'timeoutMs: 200', replace: 'timeoutMs: 1000' },
      { file: 'proposer.ts', find: 'BACK_OFF_MS = 500', replace: 'BACK_OFF_MS = 1000' },
      { file: 'replica.ts', find: 'HEARTBEAT_MS = 60', replace: 'HEARTBEAT_MS = 250' },
      { file: 'replica.ts', find: 'ELECTION_MS = 300', replace: 'ELECTION_MS = 1000' },
      { file: 'replica.ts', find: 'FORGET_MS = 300', replace: 'FORGET_MS = 2000' },
      { file: 'replica.ts', find: 'PROBE_MS = 500', replace: 'PROBE_MS = 1200' },
    ],
  },
  {
    name: 'hasty',
    what: 'Short timeouts.',
    edit: [
      { file: 'attempt.ts', find: 'timeoutMs: 200', replace: 'timeoutMs: 100' },
      { file: 'replica.ts', find: 'HEARTBEAT_MS = 60', replace: 'HEARTBEAT_MS = 30' },
      { file: 'replica.ts', find: 'ELECTION_MS = 300', replace: 'ELECTION_MS = 120' },
    ],
  },
  {
    name: 'reports-after-the-write',
    what: 'A promise reports all slots, as they are when the disk is done.',
    edit: [
      {
        file: 'acceptor.ts',
        find: 'return { ok: true, accepted };',
        replace:
          'const all = this.#accepted;\nawait this.#storage.synced();\nreturn { ok: true, accepted: all };',
      },
    ],
  },
  {
    name: 'replies-out-of-order',
    what: 'Replies to accept dawdle, so that later promises overtake them.',
    edit: [
      {
        file: 'acceptor.ts',
        find: 'return { ok: true };',
        replace:
          'await new Promise((go) => setTimeout(go, 15 * Math.random()));\nreturn { ok: true };',
      },
    ],
  },
  {
    name: 'tells-at-once',
    what: 'The leader passes on each choice at once.',
    edit: [
      {
        file: 'replica.ts',
        find: 'void this.#save();',
        replace:
          "void this.#save();\nif (this.#role === 'leader') this.#heartbeat(this.#attempt.ballot);",
      },
    ],
  },
  {
    name: 'strict',
    what: 'Throws when the grader breaks a promise of the contract.',
    edit: [
      {
        file: 'proposer.ts',
        find: 'let round = this.#storage.found ?? 0;',
        replace: `if (typeof own !== 'string' || own.length > 2000) throw new Error('an odd value');
if (wasAsked) throw new Error('decide was called twice in one life');
wasAsked = true;
let round = this.#storage.found ?? 0;`,
      },
      {
        file: 'proposer.ts',
        find: 'export default',
        replace: 'let wasAsked = false;\nexport default',
      },
      {
        file: 'replica.ts',
        find: 'propose(command: string): boolean {',
        replace: `propose(command: string): boolean {
if (typeof command !== 'string' || command.length > 2000) throw new Error('an odd command');`,
      },
      {
        file: 'acceptor.ts',
        find: 'const isStored =',
        replace: `const { ballot, slot, value } = proposal;
const key = JSON.stringify([ballot.round, ballot.node, slot]);
if (!(ballot.round >= 1 && slot >= 0)) throw new Error('an odd proposal');
if (values.has(key) && values.get(key) !== value) throw new Error('two values in one ballot');
values.set(key, value);
const isStored =`,
      },
      {
        file: 'acceptor.ts',
        find: 'export default',
        replace: 'const values = new Map();\nexport default',
      },
    ],
  },
  {
    name: 'batches-commands',
    what: 'A leader queues commands until the batch before them is chosen, and steps down after a timeout.',
    edit: [
      {
        file: 'acceptor.ts',
        find: 'export default class Acceptor',
        replace:
          "export { Acceptor as default } from './alternatives/pull-replicas/solution.ts';\nexport class FirstAcceptor",
      },
      {
        file: 'proposer.ts',
        find: 'export default class Proposer',
        replace:
          "export { Proposer as default } from './alternatives/pull-replicas/solution.ts';\nexport class FirstProposer",
      },
      {
        file: 'replica.ts',
        find: 'export default class Replica',
        replace:
          "export { Replica as default } from './alternatives/pull-replicas/solution.ts';\nexport class FirstReplica",
      },
      {
        file: 'alternatives/pull-replicas/solution.ts',
        find: 'void this.#choose(leadership, this.#nextSlot++, value);',
        replace:
          'if (this.#queue.push([leadership, this.#nextSlot++, value]) === 1) void this.#sendBatches();',
      },
      {
        file: 'alternatives/pull-replicas/solution.ts',
        find: '  inspect = () => this.#state;',
        replace:
          'inspect = () => this.#state;\n#queue = [];\nasync #sendBatches() {\n  while (this.#queue.length > 0) {\n    const count = this.#queue.length;\n    const batch = this.#queue.filter(([leadership]) => leadership === this.#state);\n    await Promise.all(batch.map((entry) => this.#choose(...entry)));\n    this.#queue.splice(0, count);\n  }\n}',
      },
    ],
  },
];

export default variants;
