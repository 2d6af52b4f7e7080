import { expect, test } from 'vitest';
import type { Envelope } from '../lab/envelope.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import { emptyLab } from '../testing/run.ts';
import { contractText } from './contract-text.ts';

const MAJORITY_PRECONDITION = 'While a majority is connected';

const lab: SimulatedLab = {
  ...emptyLab(),
  envelope: {
    sizes: [{ a: 3, c: 1 }, { a: 5 }],
    roles: { a: 'acceptor' },
    faults: { crash: { nodeKinds: ['a'] }, delay: { maxMs: 1500 } },
    longestFaultMs: 10_000,
    areFaultsBounded: true,
    inputs: { bytes: [0, 10, 2000], level: ['one', 'one', 'all'], key: [1, 2] },
    inputLabels: { bytes: 'Bytes in a value', level: 'Levels' },
  },
  clauses: [
    { id: 'decides', when: MAJORITY_PRECONDITION, text: 'A value is chosen within 5 s.' },
    { id: 'agreement', text: 'At most one value is chosen, even for $& dollars.' },
    { id: 'learns', when: MAJORITY_PRECONDITION, text: 'All learn it.' },
  ],
};

test('the contract states the envelope, and the clauses by precondition', () => {
  expect(contractText(lab)).toMatchInlineSnapshot(`
    "**What the grader does:**

    - It runs 3 to 5 acceptors and up to 1 client.
    - Acceptors crash at any point, and restart.
    - Messages are up to 1.5 s late, and out of order.
    - Faults overlap. All faults are over 10 s after the first began.
    - Faults come at the worst moments. A crash can follow a boot. A reply can arrive just before its call times out.
    - Bytes in a value: 0 to 2,000.
    - Levels: one, all.

    **While a majority is connected:**

    - A value is chosen within 5 s.
    - All learn it.

    **Always:**

    - At most one value is chosen, even for $& dollars."
  `);
});

test('the contract states how far scenarios exceed the sizes of the envelope', () => {
  const scenario = { title: 'a claim', points: 1, hint: 'why?', run() {} };
  const scenarios = [
    { ...scenario, id: 'A1', nodes: { a: 5, c: 2 } },
    { ...scenario, id: 'A2', nodes: { a: 3, c: 1 }, sizes: [{ a: 3, c: 20 }] },
  ];
  expect(contractText({ ...lab, parts: [{ id: 'A', title: 'A part', scenarios }] })).toContain(
    '- It runs 3 to 5 acceptors and up to 1 client. Some scenarios have up to 20 clients.\n',
  );
});

test.each([
  [{ crash: {} }, 'a crash'],
  [{ crash: {}, oneWayCut: {} }, 'a crash or a cut'],
  [{ crash: {}, pause: {}, partition: {} }, 'a crash, a pause or a cut'],
])('only faults of the envelope are said to last: %j', (faults, subject) => {
  const envelope = { sizes: [{ a: 3 }] as const, faults, longestFaultMs: 1000, inputs: {} };
  const labWithFaults: SimulatedLab = { ...lab, envelope };
  expect(contractText(labWithFaults).replace(/\s+/g, ' ')).toContain(`, but ${subject} may last`);
});

const textOf = (fields: Partial<Envelope>) => {
  const envelope: Envelope = { sizes: [3], faults: {}, longestFaultMs: 1, inputs: {}, ...fields };
  return contractText({ ...lab, envelope } as SimulatedLab);
};

test('nothing is said to last for any time if only messages are disturbed', () => {
  expect(textOf({ faults: { loss: {} } })).toContain('Most faults end within 1 ms.');
});

test.each([
  [{ coordinator: 1, participant: 3 }, '1 coordinator and 3 participants'],
  [{ proxy: 2, witness: 2, relay: 2 }, '2 proxies, 2 witnesses and 2 relays'],
  [{ t: 1, p: 3 }, '1 `t` node and 3 `p` nodes'],
])('the kinds %j are readable without roles', (size, text) => {
  expect(textOf({ sizes: [size] })).toContain(`It runs ${text}.`);
});
