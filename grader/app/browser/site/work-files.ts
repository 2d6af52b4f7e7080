/**
 * The files behind the editor of a static site. All of this is loaded with the editor, so that a
 * student who has lost the connection can still download their work.
 */
import { adviceForSkippedPath } from '../../../bundler/file-names.ts';
import { OWN_SCENARIOS_FILE } from '../../../lab/own-scenario.ts';
import { ANSWERS_FILE } from '../../../questions/answers.ts';
import type { TypeDiagnostic, WorkFileStore } from '../../backend.ts';
import { hashText, SITE_PATHS, type SubmissionSources, type TextFiles } from '../../site/data.ts';
import type { SiteServices } from './services.ts';
import { zipWork } from './work-archive.ts';
import { loadWork } from './work-loading.ts';
import { WorkerRpcClient } from './worker-rpc.ts';

const ARCHIVE_NAME = 'faultlab-work.zip';

export function createWorkFileStore(services: SiteServices): WorkFileStore {
  const { storage, builder } = services;
  const typeChecker = new WorkerRpcClient<SubmissionSources, TypeDiagnostic[]>({
    path: SITE_PATHS.typesWorker,
    name: 'The type checker',
  });

  /** @throws {Error} if no file can have this name. `oldName` is that of a file that is renamed. */
  async function validateName(slug: string, name: string, oldName?: string): Promise<void> {
    const { lab, files } = await builder.sourcesOf(slug);
    const extensions = lab.specification ? ['.tla', '.cfg'] : ['.ts'];
    const twin = Object.keys(files).find(
      (other) => other !== oldName && other.toLowerCase() === name.toLowerCase(),
    );
    if (twin !== undefined) throw new Error(`There is already a file ${twin}.`);
    const advice =
      extensions.some((extension) => name.endsWith(extension)) && !name.includes('/')
        ? adviceForSkippedPath(name)
        : `Give a name that ends in ${extensions.join(' or ')}, without a folder.`;
    if (advice !== undefined) throw new Error(`A file cannot be called ${name}. ${advice}`);
  }

  return {
    async read(slug) {
      const { lab, files } = await builder.sourcesOf(slug);
      return Object.entries(files)
        .filter(([name]) => name !== ANSWERS_FILE)
        .map(([name, text]) => ({
          name,
          text,
          isGiven: lab.layout.given.includes(name),
          isAdded: !Object.hasOwn(lab.skeleton, name),
        }));
    },

    async write(slug, { name, text }) {
      const sources = await builder.sourcesOf(slug);
      builder.warmUp(sources);
      storage.setFile(slug, name, text === sources.lab.skeleton[name] ? undefined : text);
    },

    revisionOf: (slug) => storage.revisionOf(slug),

    async add(slug, name) {
      await validateName(slug, name);
      storage.setFiles(slug, { [name]: '' });
    },

    async rename(slug, name, newName) {
      await validateName(slug, newName, name);
      // If the storage is full, this throws before the old file is removed.
      storage.setFiles(slug, { [newName]: storage.edits(slug)[name] });
      storage.setFiles(slug, { [name]: undefined });
    },

    remove: async (slug, name) => storage.setFiles(slug, { [name]: undefined }),

    async typeErrors(slug) {
      // Avoid downloading TypeScript until the student edits or adds something.
      const hasCode = Object.keys(storage.edits(slug)).some((name) => name.endsWith('.ts'));
      return hasCode ? typeChecker.run(await builder.sourcesOf(slug)) : [];
    },

    async startOver(slug, removes) {
      const keptNames = [
        ...(removes.includes('answers') ? [] : [ANSWERS_FILE]),
        ...(removes.includes('scenarios') ? [] : [OWN_SCENARIOS_FILE]),
      ];
      const names = Object.keys(storage.edits(slug)).filter((name) => !keptNames.includes(name));
      storage.setFiles(slug, Object.fromEntries(names.map((name) => [name, undefined])));
      if (removes.includes('progress')) storage.updateProgress(({ labs }) => delete labs[slug]);
    },

    async download() {
      // Merely opening a lab starts it, so prefer edited labs: an unedited skeleton could overwrite
      // real work when unzipped.
      const progress = storage.progress();
      const editedLabs = storage.editedLabs();
      const slugs = editedLabs.length === 0 && progress.last ? [progress.last] : editedLabs;
      const files = new Map<string, TextFiles>();
      const skeletons: Record<string, string> = {};
      for (const slug of slugs) {
        // If the site is unreachable or no longer has the lab, there are still the edited files.
        const sources = await builder.sourcesOf(slug).catch(() => undefined);
        files.set(slug, sources?.files ?? storage.edits(slug));
        for (const [name, text] of Object.entries(sources?.lab.skeleton ?? {}))
          skeletons[`${slug}/${name}`] = hashText(text);
      }
      const { list, read } = storage.noteFiles;
      const notes = Object.fromEntries(list().map((path) => [path, read(path) ?? '']));
      const zip = zipWork({ files, notes, progress: { ...progress, skeletons } });
      saveAs(ARCHIVE_NAME, new Blob([new Uint8Array(zip)], { type: 'application/zip' }));
    },

    load: (files) => loadWork(services, files),
  };
}

function saveAs(name: string, blob: Blob): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
}
