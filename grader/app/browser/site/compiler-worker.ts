/** The Web Worker that compiles a student's work, with esbuild as WebAssembly. */
import { build, initialize } from 'esbuild-wasm';
import { bundleSources } from '../../site/bundle-sources.ts';
import { SITE_PATHS, type Sources } from '../../site/data.ts';
import { serveTool } from './tool-worker.ts';

const ready = initialize({
  wasmURL: new URL(`../${SITE_PATHS.esbuild}`, import.meta.url),
  worker: false,
});

serveTool(async (sources: Sources) => {
  await ready;
  return bundleSources(sources, build);
});
