/** Runs a helper in a thread of Node. A check is synchronous, so messages are fetched, not listened for. */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Drafted } from './draft.ts';
import type { Brief } from './helper.ts';
import { STACK_MB } from './limits.ts';

export interface Helper {
  /** Its next message, if there is one. */
  receive(): Drafted | undefined;
  end(): void;
}

/** A text, so that even a program that cannot be loaded is told of. */
const PROGRAM = `
const { program, brief, port } = require('node:worker_threads').workerData;
import(program)
  .then(({ help }) => help(brief, (drafted) => port.postMessage(drafted)))
  .catch((error) => port.postMessage({ kind: 'refused', why: 'a worker failed: ' + error.message }));
`;

/** Threads run JavaScript only, even where this one runs the sources. */
function compiledHelper(): string {
  const url = pathToFileURL(createRequire(import.meta.url).resolve('faultlab/tla'));
  const folder = url.href.endsWith('.ts') ? '../../dist/grader/tla' : '.';
  return new URL(`${folder}/workers/helper.js`, url).href;
}

export function startThread(brief: Brief): Helper {
  const { port1: ours, port2: port } = new MessageChannel();
  const worker = new Worker(PROGRAM, {
    eval: true,
    execArgv: [],
    workerData: { program: compiledHelper(), brief, port },
    transferList: [port],
    resourceLimits: { stackSizeMb: STACK_MB },
  });
  // This is heard only after the check, in which the others have done the work of a thread that died.
  worker.on('error', () => {});
  return {
    receive: () => receiveMessageOnPort(ours)?.message,
    end() {
      ours.close();
      void worker.terminate();
    },
  };
}
