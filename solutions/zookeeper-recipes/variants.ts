/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

export const ONE_ZNODE = {
  file: 'reads.ts',
  find: './lock.ts',
  replace: './alternatives/one-znode/solution.ts',
};

const variants: readonly Variant[] = [
  {
    name: 'one-znode',
    what: 'The lock is one znode. The experiment writes through the other follower, the counter syncs first, and a read is confirmed by writing it back.',
    edit: [
      ONE_ZNODE,
      { file: 'reads.ts', find: "indexOf('leader')", replace: "lastIndexOf('follower')" },
      {
        file: 'reads.ts',
        find: 'const { data, version }',
        replace: 'await session.sync(path); const { data, version }',
      },
      {
        file: 'reads.ts',
        find: "await session.set(SCRATCH, '');\n    return (await session.get(path)).data;",
        replace: `return await retryOn('bad-version', async () => {
      const znode = await session.get(path);
      await session.set(path, znode.data, { version: znode.version });
      return znode.data;
    });`,
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. The lock is one ephemeral znode of a fixed name, with a call id as data and its czxid as token, and read pipelines a set and a get without sync.',
    edit: useIndependentSolution('reads.ts'),
  },
];

export default variants;
