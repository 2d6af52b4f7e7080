/** Correct submissions that decide differently where the contract leaves it open. None may fail. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const file = 'experiments.ts';

const variants: readonly Variant[] = [
  {
    name: 'from-the-simulation',
    what: 'Two experiments of the lab consistency: one as it is, and one with a fault in place of the lag.',
    edit: [
      {
        file,
        find: 'export const linearizable =',
        replace:
          "import { sloppyQuorum } from '../consistency/faults.ts';\nexport const linearizable = () => sloppyQuorum;\nconst first =",
      },
      {
        file,
        find: 'export const monotonicReads =',
        replace:
          "import * as simulated from '../consistency/guarantees.ts';\nexport const monotonicReads = () => ({ ...simulated.monotonicReads, faults: [{ atMs: 0, forMs: 99, do: 'isolate', node: 'n2' }] });\nconst second =",
      },
    ],
  },
  {
    name: 'outage-first',
    what: 'Faults overlap, so that at first no member has a majority, and a write stays unknown.',
    edit: [
      {
        file,
        find: 'faults: [',
        replace:
          "faults: [{ atMs: 0, forMs: 15, do: 'isolate', node: 'n1' }, { atMs: 1, forMs: 24, do: 'isolate', node: 'n3' }, ",
      },
      {
        file,
        find: 'operations.map(',
        replace: "[{ client: 'c4', node: 'n1', do: [write('limbo', 1)] }, ...operations].map(",
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: late cuts, longer chains of causes, and a read after the heal.',
    edit: useIndependentSolution('experiments.ts'),
  },
];

export default variants;
