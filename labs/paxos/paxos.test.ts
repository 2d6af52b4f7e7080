// Your Paxos, scenario by scenario, in an editor: grades work/paxos.
// The command: npx lab test paxos
import { labAsTests } from 'faultlab/vitest';

await labAsTests('paxos');
