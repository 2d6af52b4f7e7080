/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { CacheRepairContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<CacheRepairContract> = {
  page: ({ key, value }) =>
    value === null
      ? `cannot make a page without ${key}`
      : `makes a page with ${key} = ${value.limit} (version ${value.version})`,
  answered: ({ key, tookMs }) => `has ${key} from the database after ${tookMs} ms`,
  removed: ({ key, value, by }) =>
    `removes ${key} = ${value?.limit} (version ${value?.version}) for ${by}`,
  filled: ({ key, value, by }) =>
    `has ${key} = ${value?.limit} (version ${value?.version}) from ${by}`,
};
