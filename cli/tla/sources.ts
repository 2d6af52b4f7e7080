/** Reads the files of a model for the checker. */
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readText } from '../../grader/os/files.ts';
import type { ModelSources, Source } from '../../grader/tla/index.ts';
import { embeddedConfig } from '../../grader/tla/syntax/config-tokens.ts';
import type { TlaJob } from './job.ts';

export interface Sources extends ModelSources {
  /** The modules that `read` has loaded so far. */
  readonly modules: readonly Source[];
}

export const isFile = (path: string) =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;

const sourceOf = (path: string): Source => ({ name: basename(path), text: readText(path) });

function configOf(path: string): Source {
  const source = sourceOf(path);
  return embeddedConfig(source) ?? source;
}

export const hasEmbeddedConfig = (path: string) => embeddedConfig(sourceOf(path)) !== undefined;

export function sourcesOf({ file, config, options }: TlaJob): Sources {
  const { name, text } = configOf(config);
  const modules: Source[] = [];
  return {
    specification: sourceOf(file),
    config: { name, text: options.deadlock ? text : `${text}\nCHECK_DEADLOCK FALSE` },
    modules,
    read(module) {
      const path = join(dirname(file), `${module}.tla`);
      const cached = () => modules.find((source) => source.name === basename(path));
      if (cached() === undefined && isFile(path)) modules.push(sourceOf(path));
      return cached();
    },
  };
}
