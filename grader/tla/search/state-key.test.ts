/** A SYMMETRY and a VIEW that loses nothing change the number of states, and never the verdict. */
import { expect, it } from 'vitest';
import { type CheckResult, check } from '../check.ts';
import { seededRandom } from '../stdlib/tlc-context.ts';
import { inlineModel } from '../testing/models.ts';

const GUARDS = [
  'TRUE',
  'owner = None',
  'owner # n',
  'load[n] = 0',
  'load[n] > 0',
  'n \\in seen',
  '\\A m \\in Node : load[m] <= load[n]',
  '\\E m \\in Node \\ {n} : load[m] = 1',
];
const UPDATES = [
  "owner' = n /\\ UNCHANGED <<load, seen>>",
  "load' = [load EXCEPT ![n] = (@ + 1) % 3] /\\ UNCHANGED <<owner, seen>>",
  "seen' = seen \\cup {n} /\\ UNCHANGED <<owner, load>>",
];
const INVARIANTS = [
  'owner # None => load[owner] > 0',
  'owner # None => owner \\in seen',
  '\\A n \\in seen : load[n] < 2',
  '\\A n \\in seen : load[n] > 0 \\/ owner # n',
  'TRUE',
];
/** Each tells all states apart, but for `noise`. Most list the nodes in a fixed order. */
const VIEWS = [
  '<<owner, load, seen>>',
  '[owner |-> owner, rest |-> <<load, seen>>]',
  '<<owner, [i \\in 1..3 |-> load[Order[i]]], seen>>',
  '<<{i \\in 1..3 : Order[i] = owner}, load, seen>>',
  '<<owner, load, [i \\in 1..3 |-> Order[i] \\in seen]>>',
  '<<ToString(owner), load, seen>>',
];

function symmetricSpecification(seed: number): string {
  const random = seededRandom(seed);
  const pick = (items: readonly string[]) => items[Math.floor(random() * items.length)];
  const actions = UPDATES.map((update) => `(\\E n \\in Node : (${pick(GUARDS)}) /\\ ${update})`);
  return String.raw`EXTENDS Naturals, TLC
CONSTANTS Node, None
VARIABLES owner, noise, load, seen
Order == CHOOSE order \in [1..3 -> Node] : {order[i] : i \in 1..3} = Node
Init == owner = None /\ load = [n \in Node |-> 0] /\ seen = {} /\ noise \in Node
Next == (${actions.join(' \\/ ')}) /\ noise' \in Node
Nodes == Permutations(Node)
View == ${VIEWS[seed % VIEWS.length]}
Claim == ${pick(INVARIANTS)}`;
}

const answerOf = ({ outcome, distinct }: CheckResult) =>
  outcome.kind === 'found'
    ? `${outcome.finding.kind} in ${outcome.finding.trace.steps.length} states`
    : `${outcome.kind} in ${distinct} states`;

function expectAgreement(firstSeed: number, endSeed: number): void {
  const verdicts = new Set<string>();
  for (let seed = firstSeed; seed < endSeed; seed++) {
    const body = symmetricSpecification(seed);
    const checkWith = (statements: string) =>
      check(
        inlineModel(
          `${body}\nPlain == <<owner, load, seen>>`,
          `CONSTANTS Node = {a, b, c} None = None INIT Init NEXT Next
           INVARIANT Claim CHECK_DEADLOCK FALSE ${statements}`,
        ),
      );
    const [full, reduced] = [checkWith('VIEW Plain'), checkWith('VIEW View SYMMETRY Nodes')];
    // A search that holds has one state for each orbit.
    const expected = full.outcome.kind === 'found' ? full : checkWith('VIEW Plain SYMMETRY Nodes');
    expect(reduced.outcome.kind, body).toBe(full.outcome.kind);
    expect(answerOf(reduced), body).toBe(answerOf(expected));
    verdicts.add(full.outcome.kind);
  }
  expect([...verdicts].sort()).toEqual(['found', 'holds']);
}

it('agrees with the full search on generated specifications', () => expectAgreement(0, 12));

it('agrees with it on more of them', { tags: ['long', 'deep'] }, () => expectAgreement(12, 150));
