/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const PROTOCOL = 'In the protocol';
const INVARIANTS = 'Your invariants, which `Lock.cfg` names';

export const clauses: readonly Clause[] = [
  {
    id: 'given-actions',
    when: PROTOCOL,
    text: 'Any client can acquire the free lock, and the holder can release it.',
  },
  {
    id: 'writes',
    when: PROTOCOL,
    text: 'A client writes as often as it likes.',
    rules: ['writes', 'holder-always-writes'],
  },
  {
    id: 'believers-write',
    when: PROTOCOL,
    text: 'It writes while it believes to have a lease, whoever is the holder. It cannot see `holder`, which is on another machine.',
    rules: ['believers-write', 'believers-always-write'],
  },
  {
    id: 'appends',
    when: PROTOCOL,
    text: 'A write appends the client’s lease number to `writes`.',
  },
  {
    id: 'new-number',
    when: PROTOCOL,
    text: 'Each lease has the next number, and `granted` counts them all. So a number is given once.',
  },
  {
    id: 'lease-ends',
    when: PROTOCOL,
    text: 'The lock service can end a lease at any time. Its holder may be asleep, and learns of it later or never.',
    rules: ['lease-ends', 'always-expires'],
  },
  {
    id: 'no-fence-yet',
    when: PROTOCOL,
    text: 'Where `Fenced` is `FALSE`, the storage accepts every write.',
  },
  {
    id: 'no-late-write',
    when: PROTOCOL,
    text: 'Where it is `TRUE`, the storage refuses the writes that would do harm. Part B is about what harm is.',
  },
  {
    id: 'refuses-late-only',
    when: PROTOCOL,
    text: 'It refuses no others, and it knows only `writes`.',
    rules: [
      'refuses-late-only',
      'next-holder-writes',
      'storage-decides-alone',
      'holder-writes-again',
    ],
  },
  {
    id: 'accepts-right',
    when: INVARIANTS,
    text: 'They hold in right protocols: those of the grader, and yours with its fence.',
    rules: ['accepts-right', 'holds-with-fence'],
  },
  {
    id: 'finds-harm',
    when: INVARIANTS,
    text: 'They are violated wherever a write does harm, also in your protocol without its fence.',
    rules: ['finds-late-write', 'finds-every-late-write', 'fails-without-fence'],
  },
  {
    id: 'finds-same-number',
    when: INVARIANTS,
    text: 'They are violated where two clients believe to have leases with the same number.',
  },
];
