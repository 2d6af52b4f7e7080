// This lab as tests in an editor, one for each scenario. It grades work/cloudflare-2020.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('cloudflare-2020');
