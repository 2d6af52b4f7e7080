/**
 * Merges work from a download or a workspace into the site's storage. It removes nothing,
 * and replaces a file that was edited here only if the student asks for that.
 */
import { mergeProgress } from '../../../progress/state.ts';
import type { LoadedWork, UploadedFile } from '../../backend.ts';
import { CONTENT_PATHS, type Course } from '../../course.ts';
import { hashText } from '../../site/data.ts';
import { fetchContent } from '../loading.tsx';
import type { SiteServices } from './services.ts';
import { readWork } from './work-archive.ts';

export async function loadWork(
  { storage, builder }: SiteServices,
  uploads: readonly UploadedFile[],
): Promise<LoadedWork> {
  const { files, notes = {}, progress, skipped } = await readWork(uploads);
  const edits = new Map<string, Record<string, string>>();
  const missingLabs: string[] = [];
  const { labs } = await fetchContent<Course>(CONTENT_PATHS.course);
  for (const [slug, texts] of files) {
    if (!labs.some((lab) => lab.slug === slug && lab.kind !== 'servers')) {
      missingLabs.push(`${slug}: This site does not run that lab.`);
      continue;
    }
    const { lab } = await builder.sourcesOf(slug);
    // An untouched file of the skeleton is no work, even if the skeleton has changed since.
    const edited = Object.entries(texts).filter(
      ([name, text]) =>
        !lab.layout.given.includes(name) &&
        text !== lab.skeleton[name] &&
        hashText(text) !== progress?.skeletons?.[`${slug}/${name}`],
    );
    edits.set(slug, Object.fromEntries(edited));
  }
  const { noteFiles } = storage;
  const differs = (path: string) => ![undefined, notes[path]].includes(noteFiles.read(path));
  const findConflicts = () =>
    [...edits]
      .flatMap(([slug, texts]) =>
        Object.entries(storage.edits(slug))
          .filter(([name, text]) => Object.hasOwn(texts, name) && texts[name] !== text)
          .map(([name]) => `${slug}/${name}`),
      )
      .concat(Object.keys(notes).filter(differs));
  return {
    labs: [...edits.keys()],
    conflicts: findConflicts(),
    skipped: [...skipped, ...missingLabs],
    apply(replaced) {
      storage.updateProgress((stored) => {
        stored.started = [...new Set([...stored.started, ...edits.keys()])];
        if (progress) mergeProgress(stored, progress);
      });
      // Another tab may have edited more files since they were listed.
      const kept = findConflicts().filter((path) => !replaced.includes(path));
      for (const [slug, texts] of edits) {
        const loaded = Object.entries(texts).filter(([name]) => !kept.includes(`${slug}/${name}`));
        storage.setFiles(slug, Object.fromEntries(loaded));
      }
      for (const [path, text] of Object.entries(notes))
        if (!kept.includes(path)) noteFiles.write(path, text);
    },
  };
}
