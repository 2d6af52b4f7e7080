/** Typical bugs in a first specification. Each must be killed by the scenario that it names. */
import { defineMutants, mutantsIn } from 'faultlab';

const mutateSpec = mutantsIn('Lock.tla');
const mutateConfig = mutantsIn('Lock.cfg');

export default defineMutants([
  // ── What the specification allows ──
  mutateSpec('storage-keeps-the-last', {
    bug: 'The storage remembers only the newest write.',
    killedBy: 'A1',
    find: "writes' = Append(writes, lease[c])",
    replace: "writes' = <<lease[c], lease[c]>>",
  }),
  mutateSpec('write-ends-the-lease', {
    bug: 'A client forgets its lease when it has written.',
    killedBy: 'A1',
    find: String.raw`/\ UNCHANGED <<holder, granted, lease>>`,
    replace: String.raw`/\ lease' = [lease EXCEPT ![c] = 0]
  /\ UNCHANGED <<holder, granted>>`,
  }),
  mutateSpec('two-writes-at-most', {
    bug: 'A client writes at most twice with one lease.',
    killedBy: 'A1',
    find: String.raw`/\ Fenced =>`,
    replace: String.raw`/\ ~(\E i, j \in 1..Len(writes) : i < j /\ writes[i] = lease[c] /\ writes[j] = lease[c])
  /\ Fenced =>`,
  }),
  mutateSpec('expire-tells-the-holder', {
    bug: 'When the lease ends, its holder knows at once, although it sleeps.',
    killedBy: 'A2',
    common: true,
    find: String.raw`/\ UNCHANGED <<granted, lease, writes>>`,
    replace: String.raw`/\ lease' = [lease EXCEPT ![holder] = 0]
  /\ UNCHANGED <<granted, writes>>`,
  }),
  mutateSpec('expire-takes-back-the-number', {
    bug: 'A lease that ended does not count, so the next one has the same number.',
    killedBy: 'A2',
    find: String.raw`/\ UNCHANGED <<granted, lease, writes>>`,
    replace: String.raw`/\ granted' = granted - 1
  /\ UNCHANGED <<lease, writes>>`,
  }),
  mutateSpec('expires-only-before-writes', {
    bug: 'A lease ends only while nothing is written.',
    killedBy: 'A2',
    find: String.raw`/\ holder # "nobody"`,
    replace: String.raw`/\ holder # "nobody" /\ writes = <<>>`,
  }),
  mutateSpec('client-asks-the-lock-service', {
    bug: 'A client writes only while it is the holder: it sees what no machine but the lock service can see.',
    killedBy: 'A3',
    common: true,
    find: String.raw`/\ lease[c] > 0
  /\ Fenced`,
    replace: String.raw`/\ holder = c
  /\ Fenced`,
  }),
  mutateSpec('always-fenced', {
    bug: 'There is a fence whatever Fenced says, so the interleaving cannot be seen any more.',
    killedBy: 'A3',
    find: 'Fenced => ',
    replace: '',
  }),
  mutateSpec('no-writes-while-free', {
    bug: 'A client writes only while somebody has the lock, which it cannot see.',
    killedBy: 'A3',
    find: String.raw`/\ Fenced =>`,
    replace: String.raw`/\ holder # "nobody"
  /\ Fenced =>`,
  }),
  // ── The invariants ──
  mutateConfig('invariant-not-named', {
    bug: 'The invariant is written, but Lock.cfg does not name it.',
    killedBy: 'B1',
    common: true,
    isExample: true,
    find: '  NoLateWrite\n',
    replace: '',
  }),
  mutateSpec('one-believer', {
    bug: 'The invariant forbids that two clients believe to have the lock, which nobody can prevent.',
    killedBy: 'B1',
    common: true,
    find: 'i < j => writes[i] <= writes[j]',
    replace: String.raw`i < j => writes[i] <= writes[j] /\ \A c \in Client : lease[c] > 0 => holder = c`,
  }),
  mutateSpec('every-write-is-newer', {
    bug: 'The invariant forbids a second write with the same lease.',
    killedBy: 'B1',
    find: 'writes[i] <= writes[j]',
    replace: 'writes[i] < writes[j]',
  }),
  mutateSpec('first-of-nothing', {
    bug: 'The invariant asks for the first write, also where there is none.',
    killedBy: 'B1',
    find: String.raw`\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j]`,
    replace: 'writes[1] <= writes[Len(writes)]',
  }),
  mutateConfig('number-not-checked', {
    bug: 'No invariant says that leases have different numbers.',
    killedBy: 'B2',
    find: '  OwnNumber\n',
    replace: '',
  }),
  mutateSpec('first-two-writes', {
    bug: 'The invariant was written for the counterexample: it compares the first two writes.',
    killedBy: 'B3',
    common: true,
    find: String.raw`\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j]`,
    replace: 'Len(writes) >= 2 => writes[1] <= writes[2]',
  }),
  mutateSpec('compares-with-the-first', {
    bug: 'The invariant compares each write with the first one only.',
    killedBy: 'B3',
    find: 'i < j => writes[i] <= writes[j]',
    replace: 'writes[1] <= writes[j]',
  }),
  mutateSpec('late-by-one-only', {
    bug: 'The invariant forbids only a write of the lease just before the last one.',
    killedBy: 'B3',
    find: 'i < j => writes[i] <= writes[j]',
    replace: 'i < j => writes[i] # writes[j] + 1',
  }),
  // ── The fence ──
  mutateSpec('no-fence', {
    bug: 'The storage accepts every write.',
    killedBy: 'C1',
    find: String.raw`  /\ Fenced => \A i \in 1..Len(writes) : writes[i] <= lease[c]
`,
    replace: '',
  }),
  mutateSpec('fence-compares-with-the-first', {
    bug: 'The fence compares with the first write, not with the highest number.',
    killedBy: 'C1',
    find: String.raw`\A i \in 1..Len(writes) : writes[i] <= lease[c]`,
    replace: 'lease[c] >= (IF writes = <<>> THEN 0 ELSE writes[1])',
  }),
  mutateSpec('fence-asks-the-lock-service', {
    bug: 'The storage looks into the books of the lock service.',
    killedBy: 'C2',
    common: true,
    find: String.raw`\A i \in 1..Len(writes) : writes[i] <= lease[c]`,
    replace: 'lease[c] = granted',
  }),
  mutateSpec('fence-takes-each-number-once', {
    bug: 'The fence refuses the second write of the same holder.',
    killedBy: 'C2',
    common: true,
    find: 'writes[i] <= lease[c]',
    replace: 'writes[i] < lease[c]',
  }),
  mutateSpec('fence-refuses-a-gap', {
    bug: 'The fence refuses a lease if the one before it never wrote.',
    killedBy: 'C2',
    find: String.raw`\A i \in 1..Len(writes) : writes[i] <= lease[c]`,
    replace: String.raw`(writes # <<>> => lease[c] \in {writes[Len(writes)], writes[Len(writes)] + 1})`,
  }),
  mutateSpec('invariant-only-with-fence', {
    bug: 'The invariant claims nothing where there is no fence, so that the check is green.',
    killedBy: 'C3',
    find: String.raw`NoLateWrite == \A`,
    replace: String.raw`NoLateWrite == Fenced => \A`,
  }),
  mutateSpec('number-only-bounded', {
    bug: 'The invariant says only that no number is above the count.',
    killedBy: 'B2',
    find: '=> lease[c] # lease[d]',
    replace: '=> lease[c] <= granted',
  }),
  mutateSpec('fence-replaces-the-lease', {
    bug: 'With a fence, a client without a lease can write to an empty storage.',
    killedBy: 'C1',
    find: `lease[c] > 0
`,
    replace: String.raw`(Fenced \/ lease[c] > 0)
`,
  }),
  mutateSpec('expired-lease-resumed', {
    bug: 'The last holder gets the free lock again, under its old number.',
    killedBy: 'A2',
    find: `Next == Expire`,
    replace: String.raw`Resume(c) == holder = "nobody" /\ lease[c] > 0 /\ lease[c] = granted /\ holder' = c /\ UNCHANGED <<granted, lease, writes>>
Next == (\E c \in Client : Resume(c)) \/ Expire`,
  }),
  mutateSpec('expire-counts-as-a-lease', {
    bug: 'The count goes up when a lease ends, so the next lease skips a number.',
    killedBy: 'A2',
    find: 'UNCHANGED <<granted, lease, writes>>',
    replace: String.raw`granted' = granted + 1 /\ UNCHANGED <<lease, writes>>`,
  }),
  mutateSpec('write-wakes-the-sleeper', {
    bug: 'A client learns from an accepted write that it is no longer the holder.',
    killedBy: 'A3',
    find: 'UNCHANGED <<holder, granted, lease>>',
    replace: String.raw`lease' = [lease EXCEPT ![c] = IF holder = c THEN @ ELSE 0] /\ UNCHANGED <<holder, granted>>`,
  }),
  mutateSpec('numbers-of-two-clients', {
    bug: 'The invariant names the two clients of Lock.cfg.',
    killedBy: 'B2',
    find: String.raw`\A c, d \in Client : c # d /\ lease[c] > 0 => lease[c] # lease[d]`,
    replace: 'lease["a"] > 0 => lease["a"] # lease["b"]',
  }),
  mutateSpec('numbers-only-with-fence', {
    bug: 'The invariant about numbers claims nothing where there is no fence.',
    killedBy: 'B2',
    find: 'OwnNumber == ',
    replace: 'OwnNumber == Fenced => ',
  }),
  mutateSpec('count-only-grows', {
    bug: 'The claim says that the count never goes down, not that each lease raises it.',
    killedBy: 'B2',
    edit: [
      { find: 'OwnNumber == ', replace: "Grows == [][granted' >= granted]_granted\nOwnNumber == " },
      { file: 'Lock.cfg', find: '  OwnNumber', replace: 'PROPERTY Grows' },
    ],
  }),
  mutateSpec('late-write-judged-by-current-leases', {
    bug: 'The invariant judges past writes by the current state: a write is late only if it follows one of the current holder.',
    killedBy: 'B3',
    find: 'i < j => writes',
    replace: String.raw`i < j /\ (\E c \in Client : holder = c /\ lease[c] = writes[i]) => writes`,
  }),
  mutateSpec('release-clears-all-leases', {
    bug: 'A release resets the lease of every client.',
    killedBy: 'A2',
    find: '[lease EXCEPT ![c] = 0]',
    replace: String.raw`[d \in Client |-> 0]`,
  }),
  mutateSpec('invariant-only-while-held', {
    bug: 'Late writes count only while somebody holds the lock.',
    killedBy: 'B3',
    find: 'i < j => writes',
    replace: String.raw`i < j /\ holder # "nobody" => writes`,
  }),
  mutateSpec('distinct-only-for-newest', {
    bug: 'Only the newest number is checked for duplicates.',
    killedBy: 'B2',
    find: 'lease[c] > 0 => lease',
    replace: String.raw`lease[c] > 0 /\ lease[c] = granted => lease`,
  }),
  mutateSpec('write-stops-at-the-bound', {
    bug: 'The bound of the model is a condition of Write, so the protocol itself ends after three writes.',
    killedBy: 'A1',
    find: '/\\ Fenced =>',
    replace: `/\\ Len(writes) < 3
  /\\ Fenced =>`,
  }),
  mutateSpec('released-writes-unprotected', {
    bug: 'The invariant protects a write only while its client still believes in the lease.',
    killedBy: 'B3',
    find: 'i < j => writes',
    replace: 'i < j /\\ (\\E c \\in Client : lease[c] = writes[i]) => writes',
  }),
  mutateSpec('former-holder-cannot-acquire', {
    bug: 'A client whose lease has expired never gets another.',
    killedBy: 'A2',
    find: ': Acquire(c)',
    replace: String.raw`: (lease[c] = 0 /\ Acquire(c))`,
  }),
  mutateSpec('never-releases', {
    bug: 'A lease ends only by time.',
    killedBy: 'A2',
    find: String.raw` \/ Release(c)`,
    replace: '',
  }),
]);
