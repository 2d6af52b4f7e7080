// This lab as tests in an editor, one for each scenario. It grades work/gcp-service-control-2025.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('gcp-service-control-2025');
