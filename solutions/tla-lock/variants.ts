/**
 * Correct specifications and invariants that differ from the solution. No scenario may fail them.
 */
import type { Variant } from 'faultlab';
import { useIndependentFiles } from '../edits.ts';

const editSpec = (find: string, replace: string) => ({ file: 'Lock.tla', find, replace });
const editConfig = (find: string, replace: string) => ({ file: 'Lock.cfg', find, replace });

const INVARIANT = String.raw`\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j]`;
const FENCE = String.raw`\A i \in 1..Len(writes) : writes[i] <= lease[c]`;

const variants: readonly Variant[] = [
  {
    name: 'neighbours',
    what: 'The invariant compares each write with the one before it, and the fence with the last.',
    edit: [
      editSpec(INVARIANT, String.raw`\A i \in 2..Len(writes) : writes[i - 1] <= writes[i]`),
      editSpec(`Fenced => ${FENCE}`, 'Fenced /\\ writes # <<>> => writes[Len(writes)] <= lease[c]'),
    ],
  },
  {
    name: 'a-refused-client-knows',
    what: 'A client whose write is refused, or that looks at its clock, gives up its lease.',
    edit: [
      editSpec(
        String.raw`Next == Expire \/`,
        String.raw`DetectExpiry(c) ==
  /\ holder # c
  /\ lease[c] > 0
  /\ lease' = [lease EXCEPT ![c] = 0]
  /\ UNCHANGED <<holder, granted, writes>>

Next == Expire \/ (\E c \in Client : DetectExpiry(c)) \/`,
      ),
    ],
  },
  {
    name: 'taken-over',
    what: 'A lease ends when somebody else gets the next one: the lock is never free in between.',
    edit: [
      editSpec(
        String.raw`  /\ holder = "nobody"
  /\ holder' = c`,
        String.raw`  /\ holder # c
  /\ holder' = c`,
      ),
    ],
  },
  {
    name: 'claims-about-steps',
    what: 'The claims are properties of steps: the storage’s last number and the count never go down, and each lease raises the count.',
    edit: [
      editSpec(
        `NoLateWrite == ${INVARIANT}`,
        `NoLateWrite ==
  [][Len(writes) > 0 => writes'[Len(writes)] <= writes'[Len(writes')]]_<<writes>>`,
      ),
      editSpec(
        String.raw`OwnNumber == \A c, d \in Client : c # d /\ lease[c] > 0 => lease[c] # lease[d]`,
        String.raw`OwnNumber ==
  [][/\ granted' >= granted
     /\ \A c \in Client : lease'[c] \notin {0, lease[c]} => lease'[c] \in granted + 1..granted']_<<granted, lease>>`,
      ),
      editConfig('  NoLateWrite\n', 'PROPERTIES\n  NoLateWrite\n'),
    ],
  },
  {
    name: 'one-formula',
    what: 'A specification in one formula, and one invariant for everything.',
    edit: [
      editSpec(
        '\\* Where the checker stops',
        String.raw`Spec == Init /\ [][Next]_<<holder, granted, lease, writes>>
Safe == TypeOK /\ NoLateWrite /\ OwnNumber
\* Where the checker stops`,
      ),
      editConfig('INIT Init\nNEXT Next', 'SPECIFICATION Spec'),
      editConfig('  TypeOK\n  NoLateWrite\n  OwnNumber', '  Safe'),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. The fence is a high-water mark (CHOOSE) and a refused write is a stuttering step, not a disabled action; the invariants compare neighbours and count lease numbers.',
    edit: useIndependentFiles('tla-lock', ['Lock.tla', 'Lock.cfg']),
  },
];

export default variants;
