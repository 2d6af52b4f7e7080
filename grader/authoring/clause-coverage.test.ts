import { expect, test } from 'vitest';
import type { Envelope } from '../lab/envelope.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import type { FindingKind } from '../results/report.ts';
import { swarm } from '../swarm/swarm.ts';
import { emptyLab } from '../testing/run.ts';
import { clauseProblemsOf, envelopeProblemsOf } from './clause-coverage.ts';

const mutantKill = (mutant: string, ruleId: string, kind: FindingKind = 'safety') => ({
  mutant,
  finding: { kind, ruleId },
});

test('a lab without clauses or an envelope has nothing to prove', () => {
  expect(clauseProblemsOf(emptyLab(), [mutantKill('bug', 'any')])).toEqual([]);
  expect(envelopeProblemsOf(emptyLab())).toEqual([]);
});

test('each clause needs a check of its own and a kill, and each broken rule a clause', () => {
  const clauses = [
    { id: 'proved', text: '' },
    { id: 'unchecked', text: '', rules: [] },
    { id: 'unproved', text: '', rules: ['a', 'b'] },
    { id: 'borrowed', text: '', rules: ['proved'] },
  ];
  const kills = [
    mutantKill('one', 'proved'),
    mutantKill('two', 'secret'),
    mutantKill('three', 'node-threw', 'crash'),
  ];
  expect(clauseProblemsOf({ ...emptyLab(), clauses }, kills)).toMatchInlineSnapshot(`
    [
      "the rule proved is in two clauses: give each its own, so that each is proved",
      "unchecked has no check: list the ruleId of its failure",
      "unproved catches no planted bug: plant one that fails with a or b",
      "two fails the rule secret, which the handout does not state: add it to a clause",
    ]
  `);
});

test('the hunts together must draw all that the envelope states', () => {
  const envelope: Envelope = {
    sizes: [3, 4],
    faults: { crash: {}, delay: { maxMs: 1000 } },
    longestFaultMs: 10_000,
    inputs: { what: ['get', 'delete'] },
  };
  const labWithHunt = (huntEnvelope: Envelope): SimulatedLab => {
    const fields = swarm({ envelope: huntEnvelope, clauses: [], operate: () => undefined });
    const hunt = { id: 'H1', title: '', hint: '', needs: [], ...fields };
    return { ...emptyLab(), envelope, hunts: [hunt] };
  };
  expect(envelopeProblemsOf(labWithHunt(envelope))).toEqual([]);
  const narrowEnvelope: Envelope = {
    sizes: [{ n: 3 }],
    faults: { crash: {}, delay: { maxMs: 400 } },
    longestFaultMs: 7500,
    inputs: { what: ['get'] },
  };
  expect(envelopeProblemsOf(labWithHunt(narrowEnvelope))).toMatchInlineSnapshot(`
    [
      "no hunt draws the size 4: give it to a swarm",
      "no hunt draws the fault delay up to its limits: give it to a swarm",
      "no hunt draws the longest fault: give it to a swarm",
      "no hunt draws the input what = "delete": give it to a swarm",
    ]
  `);
});
