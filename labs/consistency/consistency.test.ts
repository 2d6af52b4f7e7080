// Your experiments, scenario by scenario, in an editor: grades work/consistency.
// The command: npx lab test consistency
import { labAsTests } from 'faultlab/vitest';

await labAsTests('consistency');
