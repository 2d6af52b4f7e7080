/** Formats the outputs of the given files for traces and stories. */

import type { OutputFormattersOf } from 'faultlab';
import { formatTask } from '../checks/attempts.ts';
import type { MapReduceContract } from '../checks/types.ts';
import type { TaskId } from '../contract.ts';

const taskFormatter = (verb: string) => (task: TaskId) =>
  `${verb} ${formatTask(task)} of ${task.job}`;

export const outputFormatters: OutputFormattersOf<MapReduceContract> = {
  begins: taskFormatter('begins'),
  ends: taskFormatter('has run'),
  holds(value) {
    const { name, text, by } = value;
    return `holds ${name}, ${text.length} characters, by ${by}`;
  },
};
