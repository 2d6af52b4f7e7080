/** A lab that is quick to grade, and has a hidden part. */
import { defineLab } from 'faultlab';
import hidden from './hidden.ts';
import { repeats } from './repeats.ts';

export default defineLab({
  slug: 'parrot',
  title: 'Parrot',
  summary: 'A node repeats a text.',
  entry: 'parrot.ts',
  given: [],
  methods: ['repeat'],
  hours: '1',
  invariants: () => [],
  parts: [{ id: 'A', title: 'Open', scenarios: [repeats('A1', 'hello', 60)] }, ...hidden],
});
