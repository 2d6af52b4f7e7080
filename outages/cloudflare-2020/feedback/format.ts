/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { PartialPartitionContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<PartialPartitionContract> = {
  campaigns: ({ term }) => `campaigns in term ${term}`,
  leads: ({ term }) => `leads in term ${term}`,
  deposed: ({ term }) => `leads no more: term ${term}`,
  reported: ({ report, to }) => `has ${report} written by ${to}`,
  failed: ({ report }) => `cannot write ${report}`,
  promoted: ({ writtenPercent }) =>
    `promotes its replica: ${writtenPercent} % of its reports were written`,
};
