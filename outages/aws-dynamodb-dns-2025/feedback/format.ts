/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { DnsRaceContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<DnsRaceContract> = {
  published: ({ plan }) => `has plan ${plan}`,
  changed: ({ endpoint, plan, by }) => `gives ${endpoint} plan ${plan} for ${by}`,
  refused: ({ endpoint, outcome, by }) => `refuses ${by} a change of ${endpoint}: ${outcome}`,
  removed: ({ plan, by }) => `removes plan ${plan} for ${by}`,
};
