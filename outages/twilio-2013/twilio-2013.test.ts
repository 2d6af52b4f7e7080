// Exposes each scenario of this lab as a test for the editor. The tests grade work/twilio-2013.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('twilio-2013');
