/**
 * Correct specifications and invariants that differ from the solution. No scenario may fail them.
 */
import type { Variant } from 'faultlab';

const lock = (find: string, replace: string) => ({ file: 'Lock.tla', find, replace });
const config = (find: string, replace: string) => ({ file: 'Lock.cfg', find, replace });

const INVARIANT = String.raw`\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j]`;
const FENCE = String.raw`\A i \in 1..Len(writes) : writes[i] <= lease[c]`;

const variants: readonly Variant[] = [
  {
    name: 'neighbours',
    what: 'The invariant compares each write with the one before it, and the fence with the last.',
    edit: [
      lock(INVARIANT, String.raw`\A i \in 2..Len(writes) : writes[i - 1] <= writes[i]`),
      lock(`Fenced => ${FENCE}`, 'Fenced /\\ writes # <<>> => writes[Len(writes)] <= lease[c]'),
    ],
  },
  {
    name: 'a-refused-client-knows',
    what: 'A client whose write is refused, or that looks at its clock, gives up its lease.',
    edit: [
      lock(
        String.raw`Next == Expire \/`,
        String.raw`Notice(c) ==
  /\ holder # c
  /\ lease[c] > 0
  /\ lease' = [lease EXCEPT ![c] = 0]
  /\ UNCHANGED <<holder, granted, writes>>

Next == Expire \/ (\E c \in Client : Notice(c)) \/`,
      ),
    ],
  },
  {
    name: 'taken-over',
    what: 'A lease ends when somebody else gets the next one: the lock is never free in between.',
    edit: [
      lock(
        String.raw`  /\ holder = "nobody"
  /\ holder' = c`,
        String.raw`  /\ holder # c
  /\ holder' = c`,
      ),
    ],
  },
  {
    name: 'claims-about-steps',
    what: 'The claims are properties of steps: the storage’s last number and the count never go down.',
    edit: [
      lock(
        `NoLateWrite == ${INVARIANT}`,
        `NoLateWrite ==
  [][Len(writes) > 0 => writes'[Len(writes)] <= writes'[Len(writes')]]_<<writes>>`,
      ),
      lock(
        String.raw`OwnNumber == \A c, d \in Client : c # d /\ lease[c] > 0 => lease[c] # lease[d]`,
        "OwnNumber == [][granted' >= granted]_<<granted>>",
      ),
      config('  NoLateWrite\n', 'PROPERTIES\n  NoLateWrite\n'),
    ],
  },
  {
    name: 'one-formula',
    what: 'A specification in one formula, and one invariant for everything.',
    edit: [
      lock(
        '\\* Where the checker stops',
        String.raw`Spec == Init /\ [][Next]_<<holder, granted, lease, writes>>
Safe == TypeOK /\ NoLateWrite /\ OwnNumber
\* Where the checker stops`,
      ),
      config('INIT Init\nNEXT Next', 'SPECIFICATION Spec'),
      config('  TypeOK\n  NoLateWrite\n  OwnNumber', '  Safe'),
    ],
  },
];

export default variants;
