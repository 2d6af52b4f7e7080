/** Runs a helper in a Node worker thread. A check is synchronous, so messages are polled. */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { HelperSetup } from './helper.ts';
import { STACK_MB } from './limits.ts';
import type { SpeculationResult } from './speculation.ts';

export interface HelperThread {
  /** The helper's next message, if there is one. */
  receive(): SpeculationResult | undefined;
  terminate(): void;
}

/** The bootstrap is inline, so that even a failure to load the helper's module is reported. */
const BOOTSTRAP_SOURCE = `
const { program, setup, port } = require('node:worker_threads').workerData;
import(program)
  .then(({ runHelper }) => runHelper(setup, (result) => port.postMessage(result)))
  .catch((error) => port.postMessage({ kind: 'aborted', reason: 'a worker failed: ' + error.message }));
`;

/** Worker threads run the built JavaScript, even when this thread runs TypeScript sources. */
function helperModuleUrl(): string {
  const url = pathToFileURL(createRequire(import.meta.url).resolve('faultlab/tla'));
  const folder = url.href.endsWith('.ts') ? '../../dist/grader/tla' : '.';
  return new URL(`${folder}/workers/helper.js`, url).href;
}

export function startThread(setup: HelperSetup): HelperThread {
  const { port1: mainPort, port2: port } = new MessageChannel();
  const worker = new Worker(BOOTSTRAP_SOURCE, {
    eval: true,
    execArgv: [],
    workerData: { program: helperModuleUrl(), setup, port },
    transferList: [port],
    resourceLimits: { stackSizeMb: STACK_MB },
  });
  // Ignore errors: they arrive after the check, and the main thread has done this thread's work.
  worker.on('error', () => {});
  return {
    receive: () => receiveMessageOnPort(mainPort)?.message,
    terminate() {
      mainPort.close();
      void worker.terminate();
    },
  };
}
