// Exposes each scenario of this lab as a test for the editor. The tests grade
// work/aws-dynamodb-dns-2025.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('aws-dynamodb-dns-2025');
