/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const PARTICIPANT = 'For a participant';
const COORDINATOR = 'For the coordinator';
const IF_COORDINATOR_CAN_CRASH = 'If `Mortal`';
const BACKUP = 'For the backup, which exists only if `Backup` is `TRUE`';
const PROPERTIES = 'Your claims, which `Commit.cfg` names, in protocols of the grader (`Lab….tla`)';

export const clauses: readonly Clause[] = [
  {
    id: 'votes',
    when: PARTICIPANT,
    text: 'While it is working, it can prepare, or abort by itself.',
    rules: ['can-refuse', 'always-votes'],
  },
  {
    id: 'keeps-promise',
    when: PARTICIPANT,
    text: 'Once prepared, it takes only an outcome that it was told. An outcome stays.',
    rules: ['keeps-promise', 'waits-for-the-dead'],
  },
  {
    id: 'says-its-state',
    when: PARTICIPANT,
    text: 'It says each new state in the same step, as `SetState` does.',
  },
  {
    id: 'decides-once',
    when: COORDINATOR,
    text: 'It decides once.',
  },
  {
    id: 'decides-by-votes',
    when: COORDINATOR,
    text: 'It can commit when all have said `"prepared"`, and only then. It can abort when somebody has said `"aborted"`.',
    rules: [
      'can-commit',
      'can-abort',
      'always-decides',
      'decides-by-votes',
      'impatience-only-aborts',
    ],
  },
  {
    id: 'can-time-out',
    when: COORDINATOR,
    text: 'If `Impatient`, it can also abort at any time before it has decided. Even when all votes are sent, one may be slow.',
  },
  {
    id: 'tells-the-outcome',
    when: COORDINATOR,
    text: 'In later steps it tells its decision, and nothing else.',
  },
  {
    id: 'one-by-one',
    when: COORDINATOR,
    text: 'It can tell any one participant without the others, in any order.',
    rules: ['one-by-one', 'tells-one'],
  },
  {
    id: 'ends',
    when: COORDINATOR,
    text: 'While nobody dies, all reach an outcome.',
  },
  {
    id: 'by-constants',
    when: COORDINATOR,
    text: 'It dies only if `Mortal`. Participants do not die.',
  },
  {
    id: 'can-die',
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'The coordinator can die at any time.',
    rules: ['dies-undecided', 'dies-with-secret', 'always-dies'],
  },
  {
    id: 'death-keeps-all',
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'That changes only `alive`.',
  },
  {
    id: 'dead-is-silent',
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'It stays dead, and decides and tells nothing.',
  },
  {
    id: 'backup-knows-said',
    when: BACKUP,
    text: 'It reaches one verdict, from `said` and the constants alone.',
    rules: ['backup-knows-said', 'always-concludes', 'outcome-by-messages'],
  },
  {
    id: 'tells-the-verdict',
    when: BACKUP,
    text: 'In later steps it tells the verdict, through `told`. It can tell any prepared participant next.',
  },
  {
    id: 'backup-cannot-see-death',
    when: BACKUP,
    text: 'It cannot tell a dead coordinator from a slow one, so it can act while the coordinator lives, whatever `Mortal` is.',
  },
  {
    id: 'one-outcome',
    when: BACKUP,
    text: 'Coordinator, backup and participants never have different outcomes.',
  },
  {
    id: 'spreads-the-outcome',
    when: BACKUP,
    text: 'Once one participant has an outcome, all reach it.',
  },
  {
    id: 'never-blocks',
    when: BACKUP,
    text: 'If the coordinator is not `Impatient`, all reach one in any case.',
  },
  {
    id: 'finds-two-outcomes',
    when: PROPERTIES,
    text: 'They find two outcomes, among the participants and the decision.',
    rules: ['finds-two-outcomes', 'finds-guess'],
  },
  {
    id: 'finds-hasty-commit',
    when: PROPERTIES,
    text: 'They find a commit while somebody has not prepared.',
  },
  {
    id: 'finds-second-decision',
    when: PROPERTIES,
    text: 'They find a decision that changes.',
  },
  {
    id: 'finds-blocking',
    when: PROPERTIES,
    text: 'They find a prepared participant that waits for ever.',
  },
  {
    id: 'accepts-right',
    when: PROPERTIES,
    text: 'They hold where none of this happens. In one such protocol, a dead coordinator is started again.',
    rules: ['accepts-right', 'accepts-waiting', 'accepts-backup'],
  },
];
