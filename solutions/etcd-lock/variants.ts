/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

export const WATCH_ALL_MEMBERS = {
  file: 'holder.ts',
  find: './mirror.ts',
  replace: './alternatives/watch-all-members/solution.ts',
};

export const PROBE = 'await node.get(prefix, { withinMs: PROBE_TIMEOUT_MS });';
export const REQUIRE_LEADER = {
  file: 'mirror.ts',
  find: 'revision + 1',
  replace: 'revision + 1, requireLeader: true',
};

const variants: readonly Variant[] = [
  {
    name: 'lease-as-value',
    what: 'The key of the lock holds the lease, which writes and the release compare. The mirror begins at the last node, requires a leader, and asks a silent member for its status, with the default timeouts.',
    edit: [
      { file: 'holder.ts', find: "value: 'held'", replace: 'value: lease' },
      { file: 'holder.ts', find: 'createRevision: handle.token', replace: 'value: handle.lease' },
      {
        file: 'holder.ts',
        find: 'revoke(handle.lease)',
        replace:
          'txn({ compare: [{ key: LOCK_KEY, value: handle.lease }], success: [{ delete: LOCK_KEY }] }).then(() => cluster.node(name).revoke(handle.lease))',
      },
      { file: 'mirror.ts', find: 'of cluster.nodes', replace: 'of cluster.nodes.toReversed()' },
      REQUIRE_LEADER,
      { file: 'mirror.ts', find: PROBE, replace: 'await node.status();' },
      { file: 'mirror.ts', find: '{ withinMs: IDLE_MS }', replace: '' },
    ],
  },
  {
    name: 'checks-its-listing',
    what: 'The mirror lists serializably, and drops a listing that is not ahead of the copy. The token is the revision of a listing that shows the lock.',
    edit: [
      {
        file: 'mirror.ts',
        find: 'const listing = await node.range(prefix);',
        replace: `const listing = await node.range(prefix, { serializable: true });
      if (listing.revision <= reached) return;`,
      },
      {
        file: 'mirror.ts',
        find: '  async function follow',
        replace: '  let reached = 0;\n  async function follow',
      },
      {
        file: 'mirror.ts',
        find: 'revision = undefined;',
        replace: '[reached, revision] = [revision, undefined];',
      },
      { file: 'holder.ts', find: "value: 'held'", replace: 'value: lease' },
      { file: 'holder.ts', find: 'createRevision: handle.token', replace: 'value: handle.lease' },
      {
        file: 'holder.ts',
        find: 'const entry = await retry(() => node.get(LOCK_KEY));',
        replace: 'const { revision, entries: [entry] } = await retry(() => node.range(LOCK_KEY));',
      },
      { file: 'holder.ts', find: 'token: entry.createRevision', replace: 'token: revision' },
    ],
  },
  {
    name: 'moves-on-in-silence',
    what: 'The mirror replays from the first revision, and takes the next member after a second of silence.',
    edit: [
      { file: 'mirror.ts', find: 'number | undefined;', replace: 'number | undefined = 0;' },
      { file: 'mirror.ts', find: PROBE, replace: 'return;' },
    ],
  },
  {
    name: 'backs-off-without-limit',
    what: 'After a refused connection the worker pauses for 1 s, then for 2 s, 4 s and so on. Six refusals would take it more than a minute.',
    edit: [
      { file: 'holder.ts', find: 'for (;;) {', replace: 'for (let refusals = 0; ; ) {' },
      {
        file: 'holder.ts',
        find: 'sleep(50)',
        replace: "sleep(error.code === 'unreachable' ? 1000 * 2 ** refusals++ : 50)",
      },
    ],
  },
  {
    name: 'watch-all-members',
    what: 'The mirror watches all members at once: alternatives/watch-all-members/solution.ts.',
    edit: [WATCH_ALL_MEMBERS],
  },
  {
    name: 'independent',
    what: "Written from the handout alone. The fence compares the lock's value, each write leaves a leased receipt, and the mirror probes a silent member with a linearizable read instead of requireLeader.",
    edit: useIndependentSolution('holder.ts'),
  },
];

export default variants;
