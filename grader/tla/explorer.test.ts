/** Tests of interactive exploration. */
import { expect, it } from 'vitest';
import { type BehaviourState, Explorer } from './explorer.ts';
import { inlineModel, sampleModel } from './testing/models.ts';
import { format } from './values/format.ts';

it('reaches the states that a search counts', () => {
  const explorer = new Explorer(sampleModel('Peterson'));
  const visited = new Set<string>();
  const visit = (from?: BehaviourState): void => {
    for (const { values } of explorer.successorsOf(from).steps) {
      const text = values.map(format).join();
      if (visited.has(text)) continue;
      visited.add(text);
      visit({ values, level: 1 });
    }
  };
  visit();
  expect(visited.size).toBe(20);
});

const MODEL = inlineModel(
  String.raw`EXTENDS Naturals
CONSTANT Name
VARIABLE x
Init == x \in 0..999
Up == x' = x + 1
Jump == x' = 2000
Down == x > 0 /\ x' = x - 1
Divide == x' = 6 \div x
Next == Divide \/ Up \/ Jump \/ Down
NotOne == x # 1
Small == x < 1000`,
  'CONSTANT Name = {a, b} INIT Init NEXT Next INVARIANT NotOne CONSTRAINT Small',
);
const ZERO_STATE = { values: [0], level: 3 };

it('reports violations and disabled actions; an error hides no other step', () => {
  const { steps, disabledActions, errors } = new Explorer(MODEL).successorsOf(ZERO_STATE);
  expect(steps).toMatchObject([
    { action: { name: 'Up' }, values: [1] },
    { action: { name: 'Jump' } },
  ]);
  expect(steps[0]?.violation?.name).toBe('NotOne');
  expect(steps[1]?.failedConstraint).toBe('Small');
  expect(disabledActions).toEqual(['Down']);
  expect(errors).toMatchObject([{ place: { line: 9 } }]);
});

it('a condition finds a state among too many to be listed', () => {
  const explorer = new Explorer(MODEL);
  expect(explorer.successorsOf(undefined)).toMatchObject({
    isTruncated: true,
    steps: { length: 200 },
  });
  expect(explorer.successorsOf(undefined, 'x > 998')).toMatchObject({
    isTruncated: false,
    steps: [{ values: [999] }],
  });
  expect(explorer.successorsOf(undefined, 'x').errors[0]?.message).toBe(
    'the condition has to be TRUE or FALSE, not 0',
  );
});

it('evaluates with definitions, primes, model values and the standard modules', () => {
  const explorer = new Explorer(MODEL);
  const expression = String.raw`<<x' - x, Up, ENABLED Down, Name \ {a}, Cardinality(Name), TLCGet("level")>>`;
  expect(format(explorer.expression(expression)(ZERO_STATE, [1]))).toBe(
    '<<1, TRUE, FALSE, {b}, 2, 3>>',
  );
  expect(() => explorer.expression('Up')(ZERO_STATE)).toThrow('there is no next state');
  expect(() => explorer.expression('y')).toThrow('there is no y');
});
