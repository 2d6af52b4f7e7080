// Your replicated data, scenario by scenario, in an editor: grades work/crdt.
// The command: npx lab test crdt
import { labAsTests } from 'faultlab/vitest';

await labAsTests('crdt');
