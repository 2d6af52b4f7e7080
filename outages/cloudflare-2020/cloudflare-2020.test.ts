// Exposes each scenario of this lab as a test for the editor. The tests grade work/cloudflare-2020.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('cloudflare-2020');
