// Exposes each scenario of this lab as a test for the editor. The tests grade
// work/aws-dynamodb-2015.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('aws-dynamodb-2015');
