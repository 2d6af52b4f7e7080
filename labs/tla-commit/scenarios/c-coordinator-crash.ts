/** Part C: the coordinator crashes, and a liveness claim must detect the blocked participants. */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  crashEnabled,
  crashedCoordinatorIsSilent,
  crashPreservesState,
  respectsConstants,
  stepRulesIn,
} from '../checks/steps.ts';

const constants = { Mortal: 'TRUE' };

/** The ways in which `LabSkipsParticipant` blocks, by the decision at that time. */
const BLOCKING_CASES = {
  none: 'never decides although all are prepared',
  committed: 'tells its commit to all but one',
  aborted: 'tells its abort to all but one',
};

export const coordinatorCrash: Part<SpecificationScenario> = {
  id: 'C',
  title: 'The coordinator dies',
  needs: ['B'],
  scenarios: [
    {
      id: 'C1',
      title: 'the coordinator can die at any time, and then does nothing',
      points: 10,
      hint: 'when can Die happen, and which actions need a coordinator that is alive?',
      checks: [
        {
          properties: ['NeverCrashesUndecided'],
          constants,
          expect: 'break',
          clause: clauses.diesUndecided,
          evidence: 'yours never does',
        },
        { ...crashPreservesState, constants },
        {
          properties: ['NeverCrashesBeforeBroadcast'],
          constants,
          expect: 'break',
          clause: clauses.diesWithSecret,
          evidence: 'yours never dies with a commit that no participant was told',
        },
        { ...crashedCoordinatorIsSilent, constants },
        {
          properties: ['PreparedAwaitsOutcome'],
          constants,
          expect: 'hold',
          clause: clauses.waitsForTheDead,
          evidence: 'it takes an outcome that nobody told it',
          hint: 'what may be on the disk of the coordinator, for all that this participant knows?',
        },
        { ...crashEnabled, constants },
        respectsConstants,
        ...stepRulesIn(constants),
        ...stepRulesIn({ ...constants, Impatient: 'FALSE' }),
      ],
    },
    {
      id: 'C2',
      title: 'your claims tell waiting for ever from waiting for a while',
      points: 10,
      hint: 'what has to happen at some time after a participant has prepared?',
      checks: [
        {
          protocol: 'LabTwoPhase',
          constants,
          expect: 'break',
          clause: clauses.findsBlocking,
          evidence: 'they accept a coordinator that dies and is not replaced',
        },
        ...Object.entries(BLOCKING_CASES).map(
          ([decision, bug]): ModelCheck => ({
            protocol: 'LabSkipsParticipant',
            constants: { Stuck: `"${decision}"` },
            expect: 'break',
            clause: clauses.findsBlocking,
            evidence: `they accept a coordinator that ${bug}`,
            hint: 'does your claim speak of every participant, whatever the decision is?',
          }),
        ),
        {
          protocol: 'LabSilentAbort',
          expect: 'break',
          clause: clauses.findsBlocking,
          evidence: 'they accept a coordinator that tells nobody once a participant has refused',
          hint: 'does your claim say anything when only some have prepared?',
        },
        {
          protocol: 'LabNeverLearns',
          expect: 'break',
          clause: clauses.findsBlocking,
          evidence: 'they accept a participant that is told the outcome and never takes it',
          hint: 'does your claim wait for a message, or for the state of the participant?',
        },
        {
          protocol: 'LabCoordinatorRecovers',
          constants,
          expect: 'hold',
          clause: clauses.acceptsWaiting,
          evidence: 'they call a right protocol wrong',
          hint: 'does anybody wait for ever here? Can one state show that?',
        },
      ],
    },
  ],
};
