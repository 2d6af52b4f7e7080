/** The page's side of `checker-worker.ts`. A tab cannot measure CPU or memory, so only time is limited. */
import type { ThreadOutcome } from '../../../os/worker-thread.ts';
import type { SpecificationSubmission } from '../../../runners/specification/check.ts';
import type { SpecificationJob, SpecificationReply } from '../../../runners/specification/jobs.ts';
import type { ModelCheckOutput, OwnModel } from '../../../runners/specification/own-model.ts';
import { type CheckerThread, LIMITS } from '../../../runners/specification/runner.ts';
import type { ModelCheckOptions } from '../../backend.ts';

type Outcome = ThreadOutcome<SpecificationReply>;

const startWorker = () => new Worker(new URL('checker.js', import.meta.url), { type: 'module' });

/** It has no limit of time. Rejects when `signal` aborts. */
export function checkModel(
  ownModel: OwnModel,
  { signal, onProgress }: ModelCheckOptions,
): Promise<ModelCheckOutput> {
  signal.throwIfAborted();
  const worker = startWorker();
  return new Promise<ModelCheckOutput>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
    worker.onerror = ({ message }) =>
      reject(new Error(`The model checker has stopped: ${message || 'it could not be loaded'}.`));
    worker.onmessage = ({ data }) => (typeof data === 'number' ? onProgress(data) : resolve(data));
    worker.postMessage({ ownModel });
  }).finally(() => worker.terminate());
}

export function openCheckerThread(submission: SpecificationSubmission): CheckerThread {
  const worker = startWorker();
  /** Once the worker has ended, this is the outcome of every job. */
  const { promise: ended, resolve: end } = deferred<Outcome>();
  ended.then(() => worker.terminate());
  worker.onerror = ({ message }) =>
    end({ type: 'error', error: new Error(message || 'it could not be loaded') });

  function runNow(job: SpecificationJob): Promise<Outcome> {
    const timer = setTimeout(() => end({ type: 'limit', limit: 'time' }), LIMITS.timeoutMs);
    const { promise: answered, resolve } = deferred<Outcome>();
    worker.onmessage = ({ data }) => resolve({ type: 'result', result: data });
    worker.postMessage({ submission, job });
    return Promise.race([ended, answered]).finally(() => clearTimeout(timer));
  }

  let lastJob: Promise<Outcome> = Promise.resolve({ type: 'closed' });
  return {
    run(job) {
      lastJob = lastJob.then(() => runNow(job));
      return lastJob;
    },
    close: async () => end({ type: 'closed' }),
  };
}

function deferred<Value>() {
  let resolve: (value: Value) => void = () => {};
  const promise = new Promise<Value>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}
