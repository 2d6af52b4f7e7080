/** Bundles a student's work for a browser from texts in memory, with either build of esbuild. */
import { join, resolve } from 'node:path';
import { compile, type Toolchain } from '../../bundler/compile.ts';
import type { BundleResult } from '../../bundler/loaded-bundle.ts';
import { loadSimulated } from '../../submission/simulated.ts';
import type { SubmissionSources } from './data.ts';

/** Virtual folders: they exist only in the in-memory file map. */
const workFolderOf = (slug: string) => resolve('/work', slug);
const skeletonFolderOf = (slug: string) => resolve('/skeletons', slug);

export function bundleSources(
  sources: SubmissionSources,
  build: Toolchain['build'],
): Promise<BundleResult> {
  const texts = new Map<string, string>();
  for (const { lab, files } of [sources, ...sources.dependencies]) {
    for (const [name, text] of Object.entries(files))
      texts.set(join(workFolderOf(lab.slug), name), text);
    for (const [name, text] of Object.entries(lab.skeleton))
      texts.set(join(skeletonFolderOf(lab.slug), name), text);
  }
  const toolchain: Toolchain = {
    build,
    isFile: (path) => texts.has(path),
    read: (path) => texts.get(path) ?? '',
  };
  const { slug, layout } = sources.lab;
  return loadSimulated(layout, {
    folder: workFolderOf(slug),
    target: 'browser',
    // Given files are read-only here, so a dependency's given files need not be replaced.
    uses: Object.fromEntries(
      sources.dependencies.map(({ lab }) => [
        lab.slug,
        { folder: workFolderOf(lab.slug), given: {} },
      ]),
    ),
    givenFile: (name) => join(skeletonFolderOf(slug), name),
    async load(options) {
      const result = await compile(options, toolchain);
      // The hash tells submissions apart in stored reports, and a browser stores none.
      return 'problems' in result ? result : { loaded: { ...result.compiled, hash: '' } };
    },
  });
}
