/** What the given files report, in words for traces and stories. */
import type { SimulatedLab } from 'faultlab';
import type { Outputs, Run } from './contract.ts';
import { nameOf } from './runs.ts';

const told = (verb: string) => (value: unknown) => {
  const run = (value ?? {}) as Run;
  return `${verb} ${nameOf(run)} of ${run.job}`;
};

export const outputFormatters: NonNullable<SimulatedLab['outputFormatters']> = {
  begins: told('begins'),
  ends: told('has run'),
  holds(value) {
    const { name, text, by } = value as Outputs['holds'];
    return `holds ${name}, ${text.length} characters, by ${by}`;
  },
};
