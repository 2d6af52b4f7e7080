/**
 * Correct implementations that decide otherwise where the contract leaves it open. None may fail.
 */
import type { Variant } from 'faultlab';

const editDetector = (find: string, replace: string) => ({ file: 'detector.ts', find, replace });
const editMember = (find: string, replace: string) => ({ file: 'member.ts', find, replace });
const editMemberList = (find: string, replace: string) => ({
  file: 'member-list.ts',
  find,
  replace,
});

/** A class of another file in place of ours. */
const useDetector = (file: string, name: string) => [
  editDetector(
    '/**\n * An accrual',
    `export { ${name} as default } from './${file}';\n/**\n * An accrual`,
  ),
  editDetector('export default class', 'export class'),
];
const useMember = (file: string, name: string) => [
  editMember('/**\n * SWIM', `export { ${name} as default } from './${file}';\n/**\n * SWIM`),
  editMember('export default class', 'export class'),
];

const variants: readonly Variant[] = [
  {
    name: 'heartbeat-counters',
    what: 'Intervals are normally distributed; members ask nothing, and gossip counts of heartbeats: alternatives/heartbeat-counters/solution.ts.',
    edit: [
      ...useDetector('alternatives/heartbeat-counters/solution.ts', 'NormalDetector'),
      ...useMember('alternatives/heartbeat-counters/solution.ts', 'CountingMember'),
    ],
  },
  {
    name: 'table-exchange',
    what: 'Suspicion goes by medians; members exchange tables of versions with each ping: alternatives/table-exchange/solution.ts.',
    edit: [
      ...useDetector('alternatives/table-exchange/solution.ts', 'MedianDetector'),
      ...useMember('alternatives/table-exchange/solution.ts', 'MergingMember'),
    ],
  },
  {
    name: 'strict',
    what: 'Throws when the grader breaks a promise of the contract.',
    edit: [
      editDetector(
        'watch(of: NodeId): void {',
        "watch(of: NodeId): void {\n    if (this.#arrivals.has(of)) throw new Error('watched twice');",
      ),
      editDetector(
        'undefined) return;',
        "undefined) throw new Error('a heartbeat of an unwatched node');",
      ),
      editDetector(
        'undefined) return 0;',
        "undefined) throw new Error('asked about an unwatched node');",
      ),
      editMember('#peakRttMs = 0;', '#peakRttMs = 0;\n  #clockOffsetMs: number | undefined;'),
      editMember(
        'async start(): Promise<void> {',
        `async start(): Promise<void> {
    const { id, peers } = this.#node;
    if (this.#clockOffsetMs !== undefined) throw new Error('started twice');
    if (peers.some((peer) => peer === id || peer.startsWith('j'))) throw new Error('wrong peers');
    this.#clockOffsetMs = Date.now() - performance.now();`,
      ),
      editMember(
        'async leave(): Promise<void> {',
        `async leave(): Promise<void> {
    if (this.#clockOffsetMs === undefined) throw new Error('left before the start');
    if (this.#members.hasLeft) throw new Error('left twice');`,
      ),
      editMember(
        'const sentMs = performance.now();',
        `const sentMs = performance.now();
    const offsetMs = Date.now() - sentMs;
    if (Math.abs(offsetMs - (this.#clockOffsetMs ?? offsetMs)) > 5)
      throw new Error('the wall clock was set without a restart');`,
      ),
    ],
  },
  {
    name: 'quick-suspicion',
    what: 'A suspicion times out after 4 s.',
    edit: [editMember('const SUSPECT_MS = 5000;', 'const SUSPECT_MS = 4000;')],
  },
  {
    name: 'patient-suspicion',
    what: 'A suspicion times out after 6 s.',
    edit: [editMember('const SUSPECT_MS = 5000;', 'const SUSPECT_MS = 6000;')],
  },
  {
    name: 'quick-periods',
    what: 'A ping every quarter of a second.',
    edit: [editMember('const PERIOD_MS = 400;', 'const PERIOD_MS = 250;')],
  },
  {
    name: 'slow-periods',
    what: 'A ping every half second.',
    edit: [editMember('const PERIOD_MS = 400;', 'const PERIOD_MS = 500;')],
  },
  {
    name: 'waits-long-always',
    what: 'An answer may take 800 ms, whatever the last ones took.',
    edit: [editMember('Math.max(ACK_MS, 1.5 * this.#peakRttMs)', '800')],
  },
  {
    name: 'tells-all',
    what: 'Each ping carries all news there is.',
    edit: [editMemberList('const PIGGYBACK_MAX = 32;', 'const PIGGYBACK_MAX = 1000;')],
  },
  {
    name: 'more-helpers',
    what: 'Five others are asked to try.',
    edit: [editMember('const INDIRECT_PROBES = 3;', 'const INDIRECT_PROBES = 5;')],
  },
  {
    name: 'busy-after-changes',
    what: 'A member starts after a random delay and asks all its peers at once. For 2 s after any news, it also gossips to three others every 200 ms.',
    edit: [
      {
        file: 'member.ts',
        find: '      for (const peer of shuffled(this.#node.peers)) {\n        const all = await this.#fetchList(peer);\n        if (all === null) continue;\n',
        replace:
          '      const lists = this.#node.peers.map(async (peer) => (await this.#fetchList(peer)) ?? Promise.reject());\n      const all = await Promise.any(lists).catch(() => null);\n      if (all !== null) {\n',
      },
      {
        file: 'member.ts',
        find: 'await this.#join();',
        replace:
          'await sleep(50 * Math.random());\n    await this.#join();\n    setInterval(() => this.#gossip(), 200);',
      },
      {
        file: 'member.ts',
        find: 'interface Rpcs {',
        replace: 'interface Rpcs {\n  gossip(updates: readonly Update[]): null;',
      },
      {
        file: 'member.ts',
        find: 'const { of, state } = update;',
        replace:
          'const { of, state } = update;\n      this.#freshUntilMs.set(of, performance.now() + 2000);',
      },
      {
        file: 'member.ts',
        find: "node.serve('probe',",
        replace:
          "node.serve('gossip', (updates) => {\n      this.#members.apply(updates);\n      return null;\n    });\n    node.serve('probe',",
      },
      {
        file: 'member.ts',
        find: '  inspect() {',
        replace:
          "  readonly #freshUntilMs = new Map<NodeId, number>();\n\n  #gossip(): void {\n    const nowMs = performance.now();\n    const news = this.#members.all.filter(({ of }) => (this.#freshUntilMs.get(of) ?? 0) > nowMs);\n    if (news.length === 0 || this.#members.hasLeft) return;\n    for (const member of shuffled(this.#members.inState('alive', 'suspect')).slice(0, 3))\n      this.#node.call(member, 'gossip', news).catch(() => {});\n  }\n\n  inspect() {",
      },
    ],
  },
];

export default variants;
