/**
 * Bugs in two-phase commit and in its claims. Each must be killed by the scenario that it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const plant = mutantsIn('Commit.tla');
const config = mutantsIn('Commit.cfg');

export default defineMutants([
  plant('prepared-refuses', {
    bug: 'A participant aborts by itself after it has promised.',
    killedBy: 'A1',
    common: true,
    find: 'Refuse(p) == state[p] = "working"',
    replace: String.raw`Refuse(p) == state[p] \notin Outcome`,
  }),
  plant('participant-reads-the-decision', {
    bug: 'A participant reads the disk of the coordinator.',
    killedBy: 'A1',
    find: String.raw`<<p, o>> \in told /\ state`,
    replace: String.raw`decision = o /\ state`,
  }),
  plant('outcomes-are-not-said', {
    bug: 'Participants say only that they are prepared.',
    killedBy: 'A1',
    find: '{<<p, new>>}',
    replace: '(IF new = "prepared" THEN {<<p, new>>} ELSE {})',
  }),
  plant('majority-commits', {
    bug: 'A majority of votes is enough to commit.',
    killedBy: 'A2',
    find: 'THEN AllPrepared',
    replace: String.raw`THEN 2 * Cardinality({m \in said : m[2] = "prepared"}) > Cardinality(Participant)`,
  }),
  plant('votes-are-never-slow', {
    bug: 'The coordinator times out only while a vote is not sent, as if sending were arriving.',
    killedBy: 'A2',
    common: true,
    find: 'ELSE Impatient',
    replace: String.raw`ELSE (Impatient /\ ~AllPrepared)`,
  }),
  plant('decides-again', {
    bug: 'The coordinator can decide a second time.',
    killedBy: 'A2',
    find: String.raw`alive /\ decision = "none"`,
    replace: 'alive',
  }),
  plant('all-are-told-at-once', {
    bug: 'One step tells everybody, so the coordinator cannot die half way.',
    killedBy: 'A3',
    common: true,
    find: '{<<p, o>>}',
    replace: String.raw`(Participant \X {o})`,
  }),
  plant('aborts-are-not-told', {
    bug: 'Only a commit is told.',
    killedBy: 'A3',
    find: String.raw`alive /\ decision \in Outcome`,
    replace: String.raw`alive /\ decision = "committed"`,
  }),
  config('agreement-not-named', {
    bug: 'Commit.cfg does not name the invariant.',
    killedBy: 'B1',
    find: '  Agreement\n',
    replace: '',
  }),
  plant('all-in-step', {
    bug: 'The invariant demands that all commit in the same instant.',
    killedBy: 'B1',
    common: true,
    find: String.raw`~(Outcome \subseteq Known)`,
    replace: String.raw`\A p, q \in Participant : state[p] = "committed" => state[q] = "committed"`,
  }),
  plant('one-promise-is-enough', {
    bug: 'The invariant asks for some participant, not for all.',
    killedBy: 'B2',
    find: String.raw`Known => \A p`,
    replace: String.raw`Known => \E p`,
  }),
  plant('only-participants-are-final', {
    bug: 'The claim about steps leaves out the coordinator.',
    killedBy: 'B3',
    find: String.raw`decision \in Outcome => decision' = decision`,
    replace: 'TRUE',
  }),
  plant('the-dead-tell', {
    bug: 'Tell does not ask whether the coordinator is alive.',
    killedBy: 'C1',
    common: true,
    find: String.raw`Tell(p) == alive /\ decision`,
    replace: 'Tell(p) == decision',
  }),
  plant('dies-at-a-good-time', {
    bug: 'The coordinator dies only before it decides.',
    killedBy: 'C1',
    find: String.raw`/\ Mortal`,
    replace: String.raw`/\ Mortal /\ decision = "none"`,
  }),
  plant('death-is-forbidden', {
    bug: 'The claim forbids a state in which somebody waits, instead of waiting for ever.',
    killedBy: 'C2',
    find: String.raw`\A p \in Participant : state[p] = "prepared" ~> state[p] \in Outcome`,
    replace: String.raw`[](\A p \in Participant : state[p] = "prepared" => alive)`,
  }),
  plant('backup-commits-the-prepared', {
    bug: 'The backup commits when all are prepared, although the coordinator may have timed out.',
    killedBy: 'D1',
    common: true,
    find: String.raw` /\ ~Impatient`,
    replace: '',
  }),
  plant('backup-sees-death', {
    bug: 'The backup waits until the coordinator is dead, which no machine can see.',
    killedBy: 'D1',
    common: true,
    find: String.raw`/\ Backup`,
    replace: String.raw`/\ Backup /\ ~alive`,
  }),
  plant('backup-reads-the-decision', {
    bug: 'The backup reads the disk of the coordinator.',
    killedBy: 'D1',
    find: String.raw`\/ SomeSaid(o)`,
    replace: String.raw`\/ SomeSaid(o) \/ decision = o`,
  }),
  plant('backup-only-repeats', {
    bug: 'The backup waits although the votes settle the outcome.',
    killedBy: 'D2',
    find: '~Impatient',
    replace: 'FALSE',
  }),
  plant('backup-aborts-the-prepared', {
    bug: 'The backup takes an abort for the safe choice.',
    killedBy: 'D2',
    find: String.raw`\/ o = "committed"`,
    replace: String.raw`\/ o = "aborted"`,
  }),
  plant('client-is-forgotten', {
    bug: 'The invariant compares only the participants.',
    killedBy: 'D3',
    common: true,
    find: String.raw`~(Outcome \subseteq Known)`,
    replace: String.raw`~(Outcome \subseteq {state[p] : p \in Participant})`,
  }),
]);
