/** The arguments and options of `lab test`. */
import {
  BACKEND_OPTION,
  JOBS_OPTION,
  JSON_OPTION,
  SEEDS_OPTION,
  WITH_REFERENCE_OPTION,
} from '../options.ts';
import { PROGRAM_OPTION } from '../workspace/language.ts';

export const TEST_ARGUMENTS = {
  lab: { type: 'optional', help: 'a lab, or an assignment of your course' },
  which: { type: 'zeroOrMore', help: 'parts or scenarios: A, B4 or C1 D' },
} as const;

export const TEST_OPTIONS = {
  part: { type: 'text', value: 'letters', help: 'only these parts: A or A,B' },
  scenario: { type: 'text', value: 'ids', help: 'only these: A1,B or the beginning of a title' },
  all: { type: 'flag', help: 'the whole lab, even if your track has only some of it' },
  seeds: SEEDS_OPTION,
  seed: { type: 'count', value: 'seed', min: 0, help: 'only this seed' },
  watch: { type: 'flag', help: 'test the failing step again on every save' },
  verbose: { type: 'flag', help: 'print a line for each scenario, and up to three failures' },
  withReference: WITH_REFERENCE_OPTION,
  inspect: { type: 'flag', help: 'run one seed in a debugger (default: what failed last)' },
  program: PROGRAM_OPTION,
  json: JSON_OPTION,
  jobs: JOBS_OPTION,
  backend: BACKEND_OPTION,
  shrinkBudget: {
    type: 'count',
    value: 'thousands',
    min: 0,
    help: 'of simulation turns, to shrink a failure (default: 1000; 0 for none)',
  },
} as const;
