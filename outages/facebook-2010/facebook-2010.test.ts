// This lab as tests in an editor, one for each scenario. It grades work/facebook-2010.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('facebook-2010');
