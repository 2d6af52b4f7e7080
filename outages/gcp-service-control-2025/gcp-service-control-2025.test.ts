// Exposes each scenario of this lab as a test for the editor. The tests grade
// work/gcp-service-control-2025.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('gcp-service-control-2025');
