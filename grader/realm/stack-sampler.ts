/**
 * Locates an endless loop. Only another thread can do that: it periodically pauses this thread
 * through the inspector, reads the stack, and resumes it.
 */
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import { BUNDLE_NAME } from '../bundler/loaded-bundle.ts';

const SAMPLE_INTERVAL_MS = 100;

/** When stacks are sampled, in real time since the start of a run. */
export interface SamplingWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

const SAMPLER_SOURCE = `
const { workerData: { port, fromMs, toMs }, parentPort } = require('node:worker_threads');
const { Session } = require('node:inspector');
const session = new Session();
const urls = new Map();
let startMs = Infinity;
const isSampling = () => {
  const elapsedMs = performance.now() - startMs;
  return fromMs <= elapsedMs && elapsedMs < toMs;
};
session.connectToMainThread();
session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
const isWasm = ({ location }) => urls.get(location.scriptId)?.startsWith('wasm:');
// In a function of Go, this local says where it is.
const firstLocalOf = ({ callFrameId }) => new Promise((resolve) => {
  const request = { callFrameId, expression: '$var0.value' };
  session.post('Debugger.evaluateOnCallFrame', request, (_, reply) => resolve(reply?.result.value));
});
session.on('Debugger.paused', async ({ params: { callFrames } }) => {
  const frames = callFrames.map((frame) => {
    const { scriptId, lineNumber, columnNumber } = frame.location;
    if (isWasm(frame)) return 'wasm ' + frame.functionName + ' (wasm::0x' + columnNumber.toString(16) + ')';
    return urls.get(scriptId) + ':' + (lineNumber + 1) + ':' + (columnNumber + 1);
  });
  if (callFrames[0] && isWasm(callFrames[0])) frames[0] += ' ' + ((await firstLocalOf(callFrames[0])) ?? 0);
  const stack = frames.join('\\n');
  port.postMessage(stack);
  // Between two promises of an endless chain only the grader's own code is on the stack.
  const isDone = stack.startsWith('${BUNDLE_NAME}') || stack.startsWith('wasm ') || !isSampling();
  session.post(isDone ? 'Debugger.resume' : 'Debugger.stepInto');
});
// A session does not keep its thread alive; this does.
setInterval(() => isSampling() && session.post('Debugger.pause'), ${SAMPLE_INTERVAL_MS});
session.post('Debugger.enable', () => {
  startMs = performance.now();
  parentPort.postMessage('ready');
});
`;

/** Returns undefined if this process may not start threads, as when it grades a class. */
function startSampler(port: MessagePort, window: SamplingWindow): Worker | undefined {
  try {
    return new Worker(SAMPLER_SOURCE, {
      eval: true,
      workerData: { port, ...window },
      transferList: [port],
    });
  } catch {
    return undefined;
  }
}

/**
 * Returns the stacks sampled while `run` executed, latest first, or '' if sampling is not allowed.
 */
export async function sampleStacks(run: () => void, window: SamplingWindow): Promise<string> {
  const { port1, port2 } = new MessageChannel();
  const worker = startSampler(port2, window);
  if (worker === undefined) return '';
  const isReady = await new Promise<boolean>((resolve) => {
    worker.once('message', () => resolve(true));
    worker.once('error', () => resolve(false));
    worker.once('exit', () => resolve(false));
  });
  let stacks = '';
  if (isReady) {
    run();
    for (let next = receiveMessageOnPort(port1); next; next = receiveMessageOnPort(port1))
      stacks = `${next.message}\n${stacks}`;
  }
  port1.close();
  await worker.terminate();
  return stacks;
}
