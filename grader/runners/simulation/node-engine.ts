/** The engine of sessions in Node: realms are V8 contexts, and V8 interrupts an endless run. */

import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import vm from 'node:vm';
import type { ForeignProgram, LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { LocalRealms } from '../../realm/local-realms.ts';
import { sampleStacks } from '../../realm/stack-sampler.ts';
import type { Engine } from './engine.ts';

export const NODE_ENGINE: Engine = {
  createRealms({ code, map }, { bootCode, debugging }) {
    const mapUrl = debugging && sourceMapUrlOf(map, debugging);
    return new LocalRealms({ bootCode, code, mapUrl });
  },
  interrupter: { runWithTimeout, cpuTime, sampleStacks },
};

/** The engine for a submission in any language. Those for other languages are loaded on demand. */
export async function engineFor({ foreign, givenNodes }: LoadedBundle): Promise<Engine> {
  if (foreign === undefined) return NODE_ENGINE;
  const engine = await foreignEngineFor(foreign);
  if (givenNodes === undefined) return engine;
  const { mixRealms } = await import('../../languages/mixed-realms.ts');
  return {
    ...engine,
    createRealms: (bundle, options) =>
      mixRealms(
        engine.createRealms(bundle, options),
        NODE_ENGINE.createRealms(givenNodes.loaded, options),
        givenNodes.kinds,
      ),
  };
}

async function foreignEngineFor(foreign: ForeignProgram): Promise<Engine> {
  const { createForeignRealms } = await import('../../languages/realms.ts');
  if (foreign.type === 'process') {
    const { ProcessNode } = await import('../../languages/process/node.ts');
    return { createRealms: () => createForeignRealms(() => new ProcessNode(foreign)) };
  }
  if (foreign.type === 'python') {
    const { createPythonNodeFactory } = await import('../../languages/python/node.ts');
    const { placeOfHang: locate } = await import('../../languages/python/interpreter.ts');
    const startNode = createPythonNodeFactory(foreign);
    return { ...NODE_ENGINE, createRealms: () => createForeignRealms(startNode), locate };
  }
  const { openGoProgram } = await import('../../languages/go/node.ts');
  const { startNode, locate } = openGoProgram(Buffer.from(foreign.wasmBase64, 'base64'));
  return { ...NODE_ENGINE, createRealms: () => createForeignRealms(startNode), locate };
}

/** The source map as a data URL, with the absolute paths that debuggers need. */
function sourceMapUrlOf(json: string, folder: string): string {
  const map = JSON.parse(json) as { sources: string[] };
  map.sources = map.sources.map((name) => pathToFileURL(resolve(folder, name)).href);
  const data = Buffer.from(JSON.stringify(map)).toString('base64');
  return `data:application/json;base64,${data}`;
}

function cpuTime() {
  const { user, system } = process.cpuUsage();
  return { userMs: user / 1000, cpuMs: (user + system) / 1000 };
}

const RUN_SCRIPT = new vm.Script('globalThis.faultlabRun()');

let currentScript: (() => void) | undefined;

/**
 * One function for all runs. V8 keeps a script's call targets in the old generation, so a new
 * closure per run would keep that run alive, to be copied by every scavenge.
 */
const runCurrent = () => currentScript?.();

/**
 * V8 can lose an interruption that strikes inside `Promise.reject`. The run then stops between two
 * events, or at the worker's limit of CPU time (`process-host.ts`).
 */
function runWithTimeout(script: () => void, timeoutMs: number): void {
  const globals = globalThis as unknown as { faultlabRun?: () => void };
  globals.faultlabRun = runCurrent;
  currentScript = script;
  try {
    RUN_SCRIPT.runInThisContext({ timeout: timeoutMs });
  } finally {
    currentScript = undefined;
    delete globals.faultlabRun;
  }
}
