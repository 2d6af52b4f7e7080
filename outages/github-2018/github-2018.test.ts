// Exposes each scenario of this lab as a test for the editor. The tests grade work/github-2018.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('github-2018');
