/** Models for tests and benchmarks: those in `testdata/`, and inline ones. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT } from '../../os/root.ts';
import type { ModelSources } from '../model.ts';
import type { Source } from '../source.ts';

/** @param path relative to `grader/tla/` */
export const sourceAt = (path: string): Source => ({
  name: basename(path),
  text: readFileSync(join(ROOT, 'grader', 'tla', path), 'utf8'),
});

export function sampleModel(name: string, change = (config: string) => config): ModelSources {
  const config = sourceAt(`testdata/${name}.cfg`);
  return {
    specification: sourceAt(`testdata/${name}.tla`),
    config: { ...config, text: change(config.text) },
    read(module) {
      const path = `testdata/${module}.tla`;
      return existsSync(join(ROOT, 'grader', 'tla', path)) ? sourceAt(path) : undefined;
    },
  };
}

/** @param body the body of a module named `M` */
export function inlineModel(body: string, config = 'INIT Init\nNEXT Next'): ModelSources {
  return {
    specification: { name: 'M.tla', text: `---- MODULE M ----\n${body}\n====` },
    config: { name: 'M.cfg', text: config },
    read: () => undefined,
  };
}
