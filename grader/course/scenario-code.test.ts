/** Which scenarios an edit changes. A scenario that is missed would keep a stale mark. */
import { expect, test } from 'vitest';
import { codeByScenario } from './scenario-code.ts';

const BUNDLE = `
import { defineLab, swarm as swarm2 } from "faultlab";
import { crashAll } from "faultlab/kit";
var ROUNDS = 3;
var limits = { ms: 100 };
function repeat(action) { for (let i = 0; i < ROUNDS; i++) action(); }
function watch() { return limits.ms; }
var first = { id: "A1", points: 1, run(cluster) { repeat(() => crashAll(cluster)); } };
var second = { id: "A2", points: 2, ...swarm2({ operate: () => "ask" }) };
var more = [{ id: "A3", points: 3, run() { "third"; } }];
/* further */
var lab = defineLab({ invariants: watch, parts: [{ id: "A", title: "Basics", scenarios: [first, second, ...more] }] });
export { lab as list0 };`;

const IDS = ['A1', 'A2', 'A3'];

function changedBy(find: string, replace: string, further = ''): string[] {
  const bundle = BUNDLE.replace('/* further */', further);
  expect(bundle).toContain(find);
  const before = codeByScenario(bundle, IDS);
  const after = codeByScenario(bundle.replace(find, replace), [...IDS, 'A4']);
  return IDS.filter((id) => before.get(id) !== after.get(id));
}

test.for([
  ['the body of a scenario', '"third"', '"3rd"', ['A3']],
  ['the options of a swarm', '"ask"', '"tell"', ['A2']],
  ['a constant that its helper reads', 'ROUNDS = 3', 'ROUNDS = 4', ['A1']],
  ['the origin of an import', '"faultlab/kit"', '"faultlab/etcd"', ['A1']],
  ['a constant that an invariant reads', 'ms: 100', 'ms: 200', IDS],
  ['a new statement that runs on loading', 'var lab', 'limits.ms = 1; var lab', IDS],
  ['a call on loading, inside a scenario', 'points: 3', 'points: tighten()', IDS],
  ['points', 'points: 1', 'points: 9', []],
  ['the title of a part', '"Basics"', '"First steps"', []],
  [
    'a new scenario',
    'var more = [',
    'function help() {} var more = [{ id: "A4", run: help }, ',
    [],
  ],
] as const)('an edit of %s changes just the scenarios that it can affect', ([, from, to, ids]) => {
  expect(changedBy(from, to)).toEqual(ids);
});

test('a scenario changes with another whose code it borrows', () => {
  const bundle = BUNDLE.replace('"third";', 'first.run();');
  const [before, after] = [bundle, bundle.replace('ROUNDS = 3', 'ROUNDS = 4')].map((text) =>
    codeByScenario(text, IDS),
  );
  expect(IDS.filter((id) => before?.get(id) !== after?.get(id))).toEqual(['A1', 'A3']);
});

test.for([
  ['is changed on loading', 'more.push({ id: "A9" });'],
  ['goes through a function', 'var copies = more.map((scenario) => scenario);'],
  ['is taken apart', 'var [third] = more;'],
] as const)('the scenarios of a list that %s count for all', ([, further]) => {
  expect(changedBy('"third"', '"3rd"', further)).toEqual(IDS);
});

test('a scenario whose id is computed counts for all', () => {
  const bundle = BUNDLE.replace('"A3"', '"A" + 3');
  const [before, after] = [bundle, bundle.replace('"third"', '"3rd"')].map((text) =>
    codeByScenario(text, IDS),
  );
  expect(IDS.filter((id) => before?.get(id) !== after?.get(id))).toEqual(IDS);
});
