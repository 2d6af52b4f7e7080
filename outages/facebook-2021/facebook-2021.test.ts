// Exposes each scenario of this lab as a test for the editor. The tests grade work/facebook-2021.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('facebook-2021');
