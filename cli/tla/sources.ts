/** The files of a model, as texts for the checker. */
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readText } from '../../grader/os/files.ts';
import type { ModelSources, Source } from '../../grader/tla/index.ts';
import type { Job } from './job.ts';

export interface Sources extends ModelSources {
  /** Those that were read so far. */
  readonly modules: readonly Source[];
}

export const isFile = (path: string) =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;

const sourceOf = (path: string): Source => ({ name: basename(path), text: readText(path) });

export function sourcesOf({ file, config, options }: Job): Sources {
  const { name, text } = sourceOf(config);
  const modules: Source[] = [];
  return {
    specification: sourceOf(file),
    config: { name, text: options.deadlock ? text : `${text}\nCHECK_DEADLOCK FALSE` },
    modules,
    read(module) {
      const path = join(dirname(file), `${module}.tla`);
      const known = () => modules.find((source) => source.name === basename(path));
      if (known() === undefined && isFile(path)) modules.push(sourceOf(path));
      return known();
    },
  };
}
