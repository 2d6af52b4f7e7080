/** Models for tests and benchmarks: those in `testdata/`, other files, and inline ones. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ROOT } from '../../os/root.ts';
import type { ModelSources } from '../model.ts';
import type { Source } from '../source.ts';

const readSource = (path: string): Source => ({
  name: basename(path),
  text: readFileSync(path, 'utf8'),
});

/** @param path relative to `grader/tla/` */
export const sourceAt = (path: string): Source => readSource(join(ROOT, 'grader', 'tla', path));

/** A `.tla` file with the text of a configuration. Its modules are in the same folder. */
export function modelAt(path: string, config: string): ModelSources {
  return {
    specification: readSource(path),
    config: { name: `${basename(path, '.tla')}.cfg`, text: config },
    read(module) {
      const file = join(dirname(path), `${module}.tla`);
      return existsSync(file) ? readSource(file) : undefined;
    },
  };
}

export function sampleModel(name: string, editConfig = (config: string) => config): ModelSources {
  const path = join(ROOT, 'grader', 'tla', 'testdata', `${name}.tla`);
  return modelAt(path, editConfig(sourceAt(`testdata/${name}.cfg`).text));
}

/** Wraps a model of {@link modelAt} in a module `DepthBounded` that limits the search depth. */
export function withDepthLimit(
  { specification, config, read }: ModelSources,
  depth: number,
): ModelSources {
  const lines = [
    '---- MODULE DepthBounded ----',
    `EXTENDS ${basename(specification.name, '.tla')}, Naturals, TLC`,
    `IsWithinDepthBound == TLCGet("level") <= ${depth}`,
    '====',
  ];
  return {
    specification: { name: 'DepthBounded.tla', text: lines.join('\n') },
    config: { name: 'DepthBounded.cfg', text: `${config.text}\nCONSTRAINT IsWithinDepthBound\n` },
    read,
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
