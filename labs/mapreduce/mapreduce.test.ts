// Your MapReduce, scenario by scenario, in an editor: grades work/mapreduce.
// The command: npx lab test mapreduce
import { labAsTests } from 'faultlab/vitest';

await labAsTests('mapreduce');
