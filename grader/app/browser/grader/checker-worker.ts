/** The model checker in a Web Worker. It has one of its own, because realms freeze the built-ins. */
import { performCheckerJob } from '../../../runners/specification/jobs.ts';
import { checkOwnModel } from '../../../runners/specification/own-model.ts';

// The check of a student's own model posts numbers of states before its output.
addEventListener('message', ({ data: { submission, job, ownModel } }) =>
  postMessage(
    ownModel
      ? checkOwnModel(ownModel, (distinctStates) => postMessage(distinctStates))
      : performCheckerJob(submission, job),
  ),
);
