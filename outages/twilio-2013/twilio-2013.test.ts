// This lab as tests in an editor, one for each scenario. It grades work/twilio-2013.
import { labAsTests } from 'faultlab/vitest';

await labAsTests('twilio-2013');
