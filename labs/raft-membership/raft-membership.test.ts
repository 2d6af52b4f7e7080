// Your solution, scenario by scenario, in an editor: grades work/raft-membership. The command: npx
// lab test raft-membership
import { labAsTests } from 'faultlab/vitest';

await labAsTests('raft-membership');
