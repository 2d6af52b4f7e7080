/**
 * Part D: a backup coordinator, first with a coordinator that may time out, then with one that may
 * not.
 */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { stepRulesIn } from '../checks/steps.ts';

const withTimeout = { Mortal: 'TRUE', Backup: 'TRUE' };
const withoutTimeout = { ...withTimeout, Impatient: 'FALSE' };

const concludesByMessages: ModelCheck = {
  properties: ['ConcludesByMessages'],
  constants: withTimeout,
  expect: 'hold',
  clause: clauses.backupKnowsSaid,
  evidence: 'it reaches a verdict that said does not prove',
};

const verdictEnabled: ModelCheck = {
  properties: ['CanConclude'],
  constants: withTimeout,
  expect: 'allow',
  clause: clauses.alwaysConcludes,
  evidence: 'yours cannot, although a participant has said an outcome and another one waits',
  hint: 'which variables does Conclude read?',
};

const relayEnabled: ModelCheck = {
  properties: ['CanRelay'],
  constants: withTimeout,
  expect: 'allow',
  clause: clauses.backupCannotSeeDeath,
  evidence: 'yours cannot tell one of the participants that wait',
  hint: 'which variables does Relay read?',
};

const findsPresumedOutcome: ModelCheck = {
  protocol: 'LabPresumesOutcome',
  violatedProperty: 'Agreement',
  constants: { ...withTimeout, Presumed: '"aborted"' },
  expect: 'break',
  clause: clauses.findsGuess,
  evidence: 'they accept a backup that aborts when no participant was told',
};

const acceptsBackup: ModelCheck = {
  protocol: 'LabTwoPhase',
  constants: withoutTimeout,
  expect: 'hold',
  clause: clauses.acceptsBackup,
  evidence: 'they call a right protocol wrong',
  hint: 'does an outcome still have to come from the coordinator?',
};

export const backup: Part<SpecificationScenario> = {
  id: 'D',
  title: 'What a backup may decide',
  needs: ['C'],
  scenarios: [
    {
      id: 'D1',
      title: 'the backup spreads what a participant knows, and never guesses',
      points: 15,
      hint: 'which messages in said prove an outcome, whatever the coordinator did?',
      checks: [
        {
          properties: ['NeverFailsOverWhileAlive'],
          constants: withTimeout,
          expect: 'break',
          clause: clauses.backupCannotSeeDeath,
          evidence: 'yours never reaches one while the coordinator lives',
          hint: 'is Conclude in Next? Can a backup tell a dead coordinator from a slow one?',
        },
        {
          properties: ['Agreement'],
          constants: withTimeout,
          expect: 'hold',
          clause: clauses.oneOutcome,
          evidence: 'there are two',
        },
        concludesByMessages,
        {
          properties: ['SendsOnlyTheOutcome'],
          constants: withTimeout,
          expect: 'hold',
          clause: clauses.tellsTheVerdict,
          evidence: 'something else is told',
          hint: 'which variable does Relay read?',
        },
        {
          properties: ['TerminatesIfOneKnows'],
          constants: withTimeout,
          expect: 'hold',
          clause: clauses.spreadsTheOutcome,
          evidence: 'one of them waits',
        },
        verdictEnabled,
        relayEnabled,
        ...stepRulesIn(withTimeout),
        ...stepRulesIn({ Backup: 'TRUE' }),
        // Use three participants: with two, "at least half" is the same as "at least one".
        { ...verdictEnabled, constants: { Backup: 'TRUE', Participant: '{"a", "b", "c"}' } },
      ],
    },
    {
      id: 'D2',
      title: 'beside a patient coordinator, the backup ends every transaction',
      points: 10,
      hint: 'all have said "prepared": what can a coordinator that is not Impatient have decided?',
      checks: [
        {
          properties: ['Ends'],
          constants: withoutTimeout,
          expect: 'hold',
          clause: clauses.neverBlocks,
          evidence: 'one of them waits',
        },
        {
          properties: ['Agreement'],
          constants: withoutTimeout,
          expect: 'hold',
          clause: clauses.oneOutcome,
          evidence: 'there are two',
        },
        {
          properties: ['ConcludesByMessages', 'SendsOnlyTheOutcome', 'PreparedAwaitsOutcome'],
          constants: withoutTimeout,
          expect: 'hold',
          clause: clauses.outcomeByMessages,
          evidence: 'the last step takes a short cut',
          hint: 'what can the machine that takes this step see?',
        },
        {
          properties: ['CanDecide'],
          constants: withoutTimeout,
          expect: 'allow',
          clause: clauses.alwaysDecides,
          evidence: 'beside a backup, yours cannot take a decision that this allows',
          hint: 'does Decide read messages, or the disks of other machines?',
        },
        {
          ...verdictEnabled,
          constants: withoutTimeout,
          evidence: 'yours cannot, although said settles the outcome and a participant waits',
        },
        { ...relayEnabled, constants: withoutTimeout },
        ...stepRulesIn(withoutTimeout),
        // Use three participants: with two, a majority is the same as unanimity.
        {
          ...concludesByMessages,
          constants: { ...withoutTimeout, Participant: '{"a", "b", "c"}' },
          hint: 'whose votes does the backup need?',
        },
      ],
    },
    {
      id: 'D3',
      title: 'your claims tell a backup that knows from one that guesses',
      points: 5,
      hint: 'the participants will all agree here: who else has heard an outcome?',
      checks: [
        findsPresumedOutcome,
        {
          ...findsPresumedOutcome,
          constants: { ...withTimeout, Presumed: '"committed"' },
          evidence: 'they accept a backup that commits when all are prepared and none was told',
        },
        ...['"committed"', '"aborted"'].map((outcome) => ({
          ...findsPresumedOutcome,
          protocol: 'LabSendsFixedOutcome',
          constants: { Always: outcome },
          clause: clauses.findsTwoOutcomes,
          evidence: `they accept a coordinator that tells ${outcome} whatever it has decided`,
        })),
        {
          protocol: 'LabTwoPhase',
          constants: withTimeout,
          expect: 'break',
          clause: clauses.findsBlocking,
          evidence:
            'they accept that all wait for ever beside a backup that cannot know the outcome',
          hint: 'does your liveness claim make an exception for some values of the constants?',
        },
        {
          protocol: 'LabCommitsEarly',
          violatedProperty: 'Unanimous',
          constants: withoutTimeout,
          expect: 'break',
          clause: clauses.findsHastyCommit,
          evidence:
            'beside a backup, they accept a patient coordinator that commits with a vote missing',
          hint: 'does your claim make an exception for some values of the constants?',
        },
        acceptsBackup,
        {
          ...acceptsBackup,
          protocol: 'LabCoordinatorRecovers',
          constants: withTimeout,
          evidence:
            'they call a right protocol wrong, whose impatient coordinator is started again',
          hint: 'is anybody harmed here? What may an impatient coordinator decide?',
        },
      ],
    },
  ],
};
