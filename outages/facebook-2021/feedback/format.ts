/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { BackboneContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<BackboneContract> = {
  advertised: () => 'is advertised again',
  withdrawn: () => 'withdraws',
  reached: ({ dataCentres }) => `now reaches ${dataCentres} data centres`,
};
