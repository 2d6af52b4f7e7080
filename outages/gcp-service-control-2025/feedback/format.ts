/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { ServiceControlContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<ServiceControlContract> = {
  up: () => 'serves',
  starting: () => 'begins to start',
  judged: () => 'judges its requests',
  down: ({ reason }) => `is down: ${reason}`,
};
