/**
 * Which class runs on which node: the coordinator on `m1`, the file service on `f1`, workers on
 * `w…`. This file is given. You do not change it.
 */

import Coordinator from './coordinator.ts';
import Files from './files.ts';
import { JobFunctions } from './jobs.ts';
import type { Context } from './messages.ts';
import Worker from './worker.ts';

class WorkerProgram {
  constructor(node: Context) {
    // The grader trusts emitted events, so only JobFunctions gets a working `emit`.
    new Worker({ ...node, emit() {} }, new JobFunctions(node));
  }
}

export default { m: Coordinator, f: Files, w: WorkerProgram };
