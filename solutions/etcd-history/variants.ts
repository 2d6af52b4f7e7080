/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'compares-values',
    what: 'A transaction compares the value, a read without an answer has failed, and the hunt goes backwards.',
    edit: [
      {
        file: 'perform.ts',
        find: '{ key, modRevision: entry?.modRevision ?? 0 }',
        replace: 'entry ? { key, value: entry.value } : { key, createRevision: 0 }',
      },
      {
        file: 'perform.ts',
        find: 'const isDefiniteFailure =',
        replace: "const isDefiniteFailure = operation.kind === 'get' ||",
      },
      { file: 'hunt.ts', find: 'suspect of names', replace: 'suspect of names.toReversed()' },
    ],
  },
  {
    name: 'reads-anywhere',
    what: 'A read goes to all members at once, and a put is a transaction.',
    edit: [
      {
        file: 'perform.ts',
        find: 'return await attempt(node, operation);',
        replace: `if (operation.kind !== 'get') return await attempt(node, operation);
    return await Promise.any(cluster.nodes.map((any) => attempt(any, operation))).catch(() => ({ outcome: 'fail' }));`,
      },
      {
        file: 'perform.ts',
        find: 'node.put(key, operation.value, REQUEST_TIMEOUT)',
        replace: 'update(node, key, () => operation.value)',
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: it writes before it reads, and hunts all three clients at once.',
    edit: useIndependentSolution('perform.ts'),
  },
];

export default variants;
