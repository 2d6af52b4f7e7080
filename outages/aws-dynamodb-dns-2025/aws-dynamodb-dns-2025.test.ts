// This lab as tests in an editor, one for each scenario. It grades work/aws-dynamodb-dns-2025.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('aws-dynamodb-dns-2025');
