// This lab as tests in an editor, one for each scenario. It grades work/aws-dynamodb-2015.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('aws-dynamodb-2015');
