/**
 * The grader in a Web Worker. It runs a worker process's jobs, with function scopes as realms.
 * The realms freeze the built-ins, so no other code, such as a compiler, may share this worker.
 */
import { ScopeRealms } from '../../../realm/scope/scope-realms.ts';
import type { Engine } from '../../../runners/simulation/engine.ts';
import { performJob, WorkerSession } from '../../../runners/simulation/jobs.ts';
import { SimulationSession } from '../../../runners/simulation/session.ts';
import { labOf } from './labs.ts';
import type { BundledSubmission, WorkerMessage, WorkerOutcome, WorkerRequest } from './protocol.ts';
import { RPC_HANDLERS } from './rpc-handlers.ts';

/** The script that sets up a realm. `bundle-grader.ts` defines it. */
declare const BOOT_SCRIPT: string;

/** The time limit of one event, on the first attempt and on a retry. */
const EVENT_TIMEOUT_MS = { normal: 500, extended: 3000 };
const HEARTBEAT_INTERVAL_MS = 500;

const post = (message: WorkerMessage) => postMessage(message);

let session: WorkerSession | undefined;
let heartbeatAtMs = 0;

function onProgress(): void {
  if (performance.now() - heartbeatAtMs < HEARTBEAT_INTERVAL_MS) return;
  heartbeatAtMs = performance.now();
  post({ type: 'heartbeat' });
}

async function openSubmission(submission: BundledSubmission): Promise<void> {
  session?.close();
  const { loaded } = submission;
  const lab = await labOf(submission);
  session = new WorkerSession(async ({ usesExtendedLimits }) => {
    const eventMs = usesExtendedLimits ? EVENT_TIMEOUT_MS.extended : EVENT_TIMEOUT_MS.normal;
    const engine: Engine = {
      createRealms: (bundle, { bootCode }) =>
        new ScopeRealms({ bundle, bootCode, eventMs, onProgress }),
    };
    return new SimulationSession({ lab, loaded, bootCode: BOOT_SCRIPT, engine });
  });
}

async function handleRequest(request: WorkerRequest): Promise<unknown> {
  if (request.type === 'open') return openSubmission(request.submission);
  if (session === undefined) throw new Error('no lab is open');
  // A call is never retried, so it gets the extended limit from the start.
  if (request.type === 'call')
    return RPC_HANDLERS[request.name](
      await session.get({ usesExtendedLimits: true }),
      request.argument as never,
    );
  return performJob(request, await session.get(request), (answer) =>
    post({ type: 'answer', answer }),
  );
}

let requestQueue = Promise.resolve();
addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  const postOutcome = (outcome: WorkerOutcome) => post({ type: 'idle', outcome });
  requestQueue = requestQueue
    .then(() => handleRequest(data))
    .then((value) => postOutcome({ kind: 'returned', value }))
    .catch((error: Error) => postOutcome({ kind: 'threw', message: error.message }));
});
