/** Reads the files of a model for the checker. */
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readText } from '../../grader/os/files.ts';
import { embeddedConfig } from '../../grader/tla/exports/settings.ts';
import type { ModelSources, Source } from '../../grader/tla/index.ts';
import type { TlaJob } from './job.ts';

export interface TlaSources extends ModelSources {
  /** The modules that `read` has loaded so far. */
  readonly modules: readonly Source[];
}

export const isFile = (path: string) =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;

const readSource = (path: string): Source => ({ name: basename(path), text: readText(path) });

function readConfig(path: string): Source {
  const source = readSource(path);
  return embeddedConfig(source) ?? source;
}

export const hasEmbeddedConfig = (path: string) => embeddedConfig(readSource(path)) !== undefined;

export function readSources({ file, config, options }: TlaJob): TlaSources {
  const { name, text } = readConfig(config);
  const modules: Source[] = [];
  return {
    specification: readSource(file),
    config: { name, text: options.deadlock ? text : `${text}\nCHECK_DEADLOCK FALSE` },
    modules,
    read(module) {
      const path = join(dirname(file), `${module}.tla`);
      const findCached = () => modules.find((source) => source.name === basename(path));
      if (findCached() === undefined && isFile(path)) modules.push(readSource(path));
      return findCached();
    },
  };
}
