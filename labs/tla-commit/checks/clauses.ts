/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const PARTICIPANT = 'For a participant';
const COORDINATOR = 'For the coordinator';
const IF_COORDINATOR_CAN_CRASH = 'If `Mortal`';
const BACKUP = 'For the backup, which exists only if `Backup` is `TRUE`';
const PROPERTIES = 'Your claims, which `Commit.cfg` names, in protocols of the grader (`Lab….tla`)';

export const clauses = defineClauses({
  votes: {
    when: PARTICIPANT,
    text: 'While it is working, it can prepare, or abort by itself.',
    rules: {
      canRefuse: { text: 'A working participant can abort by itself.' },
      alwaysVotes: { text: 'A working participant can prepare, or abort by itself.' },
    },
  },
  keepsPromise: {
    when: PARTICIPANT,
    text: 'Once prepared, it takes only an outcome that it was told. An outcome stays.',
    headline:
      'A prepared participant can take an outcome that it was told, and no other. An outcome stays.',
    rules: {
      waitsForTheDead: {
        text: 'A prepared participant waits, also for a coordinator that is dead.',
      },
    },
  },
  saysItsState: {
    when: PARTICIPANT,
    text: 'It says each new state in the same step, as `SetState` does.',
    headline: 'A participant says each new state in the same step, and nothing else changes said.',
  },
  decidesOnce: {
    when: COORDINATOR,
    text: 'It decides once.',
    headline: 'The coordinator decides once.',
  },
  decidesByVotes: {
    when: COORDINATOR,
    text: 'It can commit when all have said `"prepared"`, and only then. It can abort when somebody has said `"aborted"`.',
    headline: 'A commit needs "prepared" from all. An abort needs one "aborted", or impatience.',
    rules: {
      canCommit: { text: 'The coordinator can commit when all have said "prepared".' },
      canAbort: { text: 'The coordinator can abort when somebody has said "aborted".' },
      alwaysDecides: {
        text: 'The coordinator can commit when all have said "prepared". It can abort when somebody has said "aborted", or if it is Impatient.',
      },
      impatienceOnlyAborts: { text: 'Impatience is a reason to abort, never to commit.' },
    },
  },
  canTimeOut: {
    when: COORDINATOR,
    text: 'If `Impatient`, it can also abort at any time before it has decided. Even when all votes are sent, one may be slow.',
    headline: 'An impatient coordinator can abort at any time before it has decided.',
  },
  tellsTheOutcome: {
    when: COORDINATOR,
    text: 'In later steps it tells its decision, and nothing else.',
    headline: 'An outcome reaches the participants only through told, in steps after the decision.',
  },
  oneByOne: {
    when: COORDINATOR,
    text: 'It can tell any one participant without the others, in any order.',
    headline: 'One participant can commit before another one is told.',
    rules: {
      tellsOne: {
        text: 'The coordinator can tell its decision to one participant at a time, in any order.',
      },
    },
  },
  ends: {
    when: COORDINATOR,
    text: 'While nobody dies, all reach an outcome.',
    headline: 'While nobody dies, every participant reaches an outcome.',
  },
  byConstants: {
    when: COORDINATOR,
    text: 'It dies only if `Mortal`. Participants do not die.',
    headline: 'Nobody dies unless Mortal is TRUE, and there is no verdict unless Backup is TRUE.',
  },
  canDie: {
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'The coordinator can die at any time.',
    rules: {
      diesUndecided: { text: 'A mortal coordinator can die before it decides.' },
      diesWithSecret: { text: 'A mortal coordinator can die between deciding and telling.' },
      alwaysDies: { text: 'A mortal coordinator can die at any time.' },
    },
  },
  deathKeepsAll: {
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'That changes only `alive`.',
    headline: 'Dying changes only alive: disks and messages stay.',
  },
  deadIsSilent: {
    when: IF_COORDINATOR_CAN_CRASH,
    text: 'It stays dead, and decides and tells nothing.',
    headline: 'A dead coordinator stays dead, decides nothing and tells nothing.',
  },
  backupKnowsSaid: {
    when: BACKUP,
    text: 'It reaches one verdict, from `said` and the constants alone.',
    headline: 'The backup concludes once, from said alone.',
    rules: {
      alwaysConcludes: {
        text: 'The backup reaches its verdict from said and the constants alone.',
      },
      outcomeByMessages: {
        text: 'An outcome travels from said to the verdict, and through told to a participant.',
      },
    },
  },
  tellsTheVerdict: {
    when: BACKUP,
    text: 'In later steps it tells the verdict, through `told`. It can tell any prepared participant next.',
    headline: 'The backup tells only a verdict that it has reached in an earlier step.',
  },
  backupCannotSeeDeath: {
    when: BACKUP,
    text: 'It cannot tell a dead coordinator from a slow one, so it can act while the coordinator lives, whatever `Mortal` is.',
    headline: 'The backup can reach and tell its verdict, whether the coordinator lives or not.',
  },
  oneOutcome: {
    when: BACKUP,
    text: 'Coordinator, backup and participants never have different outcomes.',
  },
  spreadsTheOutcome: { when: BACKUP, text: 'Once one participant has an outcome, all reach it.' },
  neverBlocks: {
    when: BACKUP,
    text: 'If the coordinator is not `Impatient`, all reach one in any case.',
    headline: 'With a backup and a patient coordinator, every participant reaches an outcome.',
  },
  findsTwoOutcomes: {
    when: PROPERTIES,
    text: 'They find two outcomes, among the participants and the decision.',
    headline: 'Your claims find two outcomes, among the participants and the decision.',
    rules: {
      findsGuess: { text: 'Your claims find a backup that contradicts the dead coordinator.' },
    },
  },
  findsHastyCommit: {
    when: PROPERTIES,
    text: 'They find a commit while somebody has not prepared.',
    headline: 'Your claims find a commit while somebody has not prepared.',
  },
  findsSecondDecision: {
    when: PROPERTIES,
    text: 'They find a decision that changes.',
    headline: 'Your claims find a decision that changes.',
  },
  findsBlocking: {
    when: PROPERTIES,
    text: 'They find a prepared participant that waits for ever.',
    headline: 'Your claims find a prepared participant that never reaches an outcome.',
  },
  acceptsRight: {
    when: PROPERTIES,
    text: 'They hold where none of this happens. In one such protocol, a dead coordinator is started again.',
    headline: 'Your claims hold in two-phase commit while nobody dies.',
    rules: {
      acceptsWaiting: { text: 'Your claims hold where a dead coordinator is started again.' },
      acceptsBackup: { text: 'Your claims hold with a right backup.' },
    },
  },
});
