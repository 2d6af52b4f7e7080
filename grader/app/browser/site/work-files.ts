/** The files behind the editor of a static site. */
import { ANSWERS_FILE } from '../../../questions/answers.ts';
import type { TypeDiagnostic, WorkFileStore } from '../../backend.ts';
import { SITE_PATHS } from '../../site/data.ts';
import { isSkeleton } from './programs.ts';
import type { SiteServices } from './services.ts';
import type { TypeCheckRequest } from './type-checker.ts';
import { WorkerRpcClient } from './worker-rpc.ts';

const ARCHIVE_NAME = 'faultlab-work.zip';

export function createWorkFileStore({ storage, builder }: SiteServices): WorkFileStore {
  const typeChecker = new WorkerRpcClient<TypeCheckRequest, TypeDiagnostic[]>({
    path: SITE_PATHS.typesWorker,
    name: 'The type checker',
  });
  return {
    async read(slug) {
      const { lab, files } = await builder.sourcesOf(slug);
      return Object.entries(files)
        .filter(([name]) => name !== ANSWERS_FILE)
        .map(([name, text]) => ({ name, text, isGiven: lab.layout.given.includes(name) }));
    },

    async write(slug, { name, text }) {
      const sources = await builder.sourcesOf(slug);
      builder.warmUp(sources);
      storage.setFile(slug, name, text === sources.lab.skeleton[name] ? undefined : text);
    },

    async typeErrors(slug, name) {
      const sources = await builder.sourcesOf(slug);
      // Avoid downloading TypeScript until the student edits something.
      return isSkeleton(sources) ? [] : typeChecker.run({ sources, name });
    },

    async reset(slug) {
      for (const name of Object.keys(storage.edits(slug))) storage.setFile(slug, name, undefined);
    },

    async download() {
      const { strToU8, zipSync } = await import('fflate');
      // Merely opening a lab starts it, so prefer edited labs: an unedited skeleton could overwrite
      // real work when unzipped.
      const { last: lastLab } = storage.progress();
      const editedLabs = storage.editedLabs();
      const entries: Record<string, Uint8Array> = {};
      for (const slug of editedLabs.length === 0 && lastLab !== undefined
        ? [lastLab]
        : editedLabs) {
        for (const [name, text] of Object.entries(await filesOf(slug)))
          entries[`work/${slug}/${name}`] = strToU8(text);
      }
      saveAs(
        ARCHIVE_NAME,
        new Blob([new Uint8Array(zipSync(entries))], { type: 'application/zip' }),
      );
    },
  };

  /**
   * Falls back to the student's edited files if the site is unreachable or no longer has the lab.
   */
  function filesOf(slug: string) {
    return builder.sourcesOf(slug).then(
      ({ files }) => files,
      () => storage.edits(slug),
    );
  }
}

function saveAs(name: string, blob: Blob): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
}
