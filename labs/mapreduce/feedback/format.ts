/** Formats the outputs of the given files for traces and stories. */

import type { OutputFormattersOf } from 'faultlab';
import { formatTask } from '../checks/attempts.ts';
import type { MapReduceContract } from '../checks/types.ts';
import type { Run } from '../contract.ts';

const formatRun = (verb: string) => (run: Run) => `${verb} ${formatTask(run)} of ${run.job}`;

export const outputFormatters: OutputFormattersOf<MapReduceContract> = {
  begins: formatRun('begins'),
  ends: formatRun('has run'),
  holds(value) {
    const { name, text, by } = value;
    return `holds ${name}, ${text.length} characters, by ${by}`;
  },
};
