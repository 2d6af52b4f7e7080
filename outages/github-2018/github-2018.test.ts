// This lab as tests in an editor, one for each scenario. It grades work/github-2018.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('github-2018');
