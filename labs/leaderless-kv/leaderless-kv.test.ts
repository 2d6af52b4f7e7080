// Your work on this lab, scenario by scenario, in an editor.
// The command: npx lab test leaderless-kv
import { labAsTests } from 'faultlab/vitest';

await labAsTests('leaderless-kv');
