/**
 * Bugs in two-phase commit and in its claims. Each must be killed by the scenario that it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const plant = mutantsIn('Commit.tla');
const config = mutantsIn('Commit.cfg');

export default defineMutants([
  plant('prepared-refuses', {
    bug: 'A participant aborts by itself after it has promised.',
    by: 'A1',
    common: true,
    find: 'Refuse(p) == state[p] = "working"',
    put: String.raw`Refuse(p) == state[p] \notin Outcome`,
  }),
  plant('participant-reads-the-decision', {
    bug: 'A participant reads the disk of the coordinator.',
    by: 'A1',
    find: String.raw`<<p, o>> \in told /\ state`,
    put: String.raw`decision = o /\ state`,
  }),
  plant('outcomes-are-not-said', {
    bug: 'Participants say only that they are prepared.',
    by: 'A1',
    find: '{<<p, new>>}',
    put: '(IF new = "prepared" THEN {<<p, new>>} ELSE {})',
  }),
  plant('majority-commits', {
    bug: 'A majority of votes is enough to commit.',
    by: 'A2',
    find: 'THEN AllPrepared',
    put: String.raw`THEN 2 * Cardinality({m \in said : m[2] = "prepared"}) > Cardinality(Participant)`,
  }),
  plant('votes-are-never-slow', {
    bug: 'The coordinator times out only while a vote is not sent, as if sending were arriving.',
    by: 'A2',
    common: true,
    find: 'ELSE Impatient',
    put: String.raw`ELSE (Impatient /\ ~AllPrepared)`,
  }),
  plant('decides-again', {
    bug: 'The coordinator can decide a second time.',
    by: 'A2',
    find: String.raw`alive /\ decision = "none"`,
    put: 'alive',
  }),
  plant('all-are-told-at-once', {
    bug: 'One step tells everybody, so the coordinator cannot die half way.',
    by: 'A3',
    common: true,
    find: '{<<p, o>>}',
    put: String.raw`(Participant \X {o})`,
  }),
  plant('aborts-are-not-told', {
    bug: 'Only a commit is told.',
    by: 'A3',
    find: String.raw`alive /\ decision \in Outcome`,
    put: String.raw`alive /\ decision = "committed"`,
  }),
  config('agreement-not-named', {
    bug: 'Commit.cfg does not name the invariant.',
    by: 'B1',
    find: '  Agreement\n',
    put: '',
  }),
  plant('all-in-step', {
    bug: 'The invariant demands that all commit in the same instant.',
    by: 'B1',
    common: true,
    find: String.raw`~(Outcome \subseteq Known)`,
    put: String.raw`\A p, q \in Participant : state[p] = "committed" => state[q] = "committed"`,
  }),
  plant('one-promise-is-enough', {
    bug: 'The invariant asks for some participant, not for all.',
    by: 'B2',
    find: String.raw`Known => \A p`,
    put: String.raw`Known => \E p`,
  }),
  plant('only-participants-are-final', {
    bug: 'The claim about steps leaves out the coordinator.',
    by: 'B3',
    find: String.raw`decision \in Outcome => decision' = decision`,
    put: 'TRUE',
  }),
  plant('the-dead-tell', {
    bug: 'Tell does not ask whether the coordinator is alive.',
    by: 'C1',
    common: true,
    find: String.raw`Tell(p) == alive /\ decision`,
    put: 'Tell(p) == decision',
  }),
  plant('dies-at-a-good-time', {
    bug: 'The coordinator dies only before it decides.',
    by: 'C1',
    find: String.raw`/\ Mortal`,
    put: String.raw`/\ Mortal /\ decision = "none"`,
  }),
  plant('death-is-forbidden', {
    bug: 'The claim forbids a state in which somebody waits, instead of waiting for ever.',
    by: 'C2',
    find: String.raw`\A p \in Participant : state[p] = "prepared" ~> state[p] \in Outcome`,
    put: String.raw`[](\A p \in Participant : state[p] = "prepared" => alive)`,
  }),
  plant('backup-commits-the-prepared', {
    bug: 'The backup commits when all are prepared, although the coordinator may have timed out.',
    by: 'D1',
    common: true,
    find: String.raw` /\ ~Impatient`,
    put: '',
  }),
  plant('backup-sees-death', {
    bug: 'The backup waits until the coordinator is dead, which no machine can see.',
    by: 'D1',
    common: true,
    find: String.raw`/\ Backup`,
    put: String.raw`/\ Backup /\ ~alive`,
  }),
  plant('backup-reads-the-decision', {
    bug: 'The backup reads the disk of the coordinator.',
    by: 'D1',
    find: String.raw`\/ SomeSaid(o)`,
    put: String.raw`\/ SomeSaid(o) \/ decision = o`,
  }),
  plant('backup-only-repeats', {
    bug: 'The backup waits although the votes settle the outcome.',
    by: 'D2',
    find: '~Impatient',
    put: 'FALSE',
  }),
  plant('backup-aborts-the-prepared', {
    bug: 'The backup takes an abort for the safe choice.',
    by: 'D2',
    find: String.raw`\/ o = "committed"`,
    put: String.raw`\/ o = "aborted"`,
  }),
  plant('client-is-forgotten', {
    bug: 'The invariant compares only the participants.',
    by: 'D3',
    common: true,
    find: String.raw`~(Outcome \subseteq Known)`,
    put: String.raw`~(Outcome \subseteq {state[p] : p \in Participant})`,
  }),
]);
