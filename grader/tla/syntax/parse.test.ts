import { describe, expect, it } from 'vitest';
import { inlineModel } from '../testing/models.ts';
import { parseModules } from './parse.ts';

const unitKindsOf = (body: string) =>
  parseModules(inlineModel(body).specification)
    .flatMap(({ units }) => units.map(({ kind }) => kind))
    .filter((kind) => kind !== 'theorem');

describe('a skipped proof ends at the next unit', () => {
  it.each([
    'THEOREM TRUE',
    'THEOREM TRUE OBVIOUS',
    'THEOREM TRUE\n  BY DEF A, B',
    'THEOREM LET a == 1\n  b == ) IN a',
    'THEOREM ASSUME NEW a PROVE LET\n  b == a IN b',
    'THEOREM ASSUME ASSUME A PROVE B,\n  CONSTANT c PROVE c',
    'THEOREM TRUE\n<1> DEFINE\n  a == 1\n<1>1.\n  ASSUME a PROVE a\n<1> QED BY\n  <1>1,\n  <1>1',
    'THEOREM TRUE\n<1> QED\n  <2> a == 1\n    b == 2\n  <2> QED OMITTED',
    'THEOREM TRUE PROOF <1> a == 1\n  b == 2\n<1> QED',
    'THEOREM [](x == 1)',
    'USE DEF A',
  ])('however that is indented: %j', (proof) => {
    for (const gap of ['\n', '\n '])
      expect(unitKindsOf([proof, 'ASSUME FALSE', proof, 'Inv == TRUE'].join(gap))).toEqual([
        'assumption',
        'definition',
      ]);
  });

  it.each(['a ++ b == a', 'a ^+ == a', '-. a == a'])('such as %s', (definition) => {
    expect(unitKindsOf(`THEOREM TRUE OBVIOUS\n${definition}`)).toEqual(['definition']);
  });

  it('on the line of a theorem that has no proof', () => {
    expect(unitKindsOf('THEOREM TRUE  ASSUME FALSE')).toEqual(['assumption']);
  });

  it('even without a QED', () => {
    expect(unitKindsOf('THEOREM TRUE\n<1>1. TRUE\nInv == TRUE')).toEqual(['definition']);
  });
});
