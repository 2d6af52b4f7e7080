/** The notes of a static site. They are stored as the files that a workspace would have. */
import { chooseBug, type FinishedTest, readBugs, type Sources } from '../../../notes/bugs.ts';
import { CHANGED_ELSEWHERE, saveEdit } from '../../../notes/files.ts';
import type { NoteService } from '../../backend.ts';
import { CONTENT_PATHS, type Course } from '../../course.ts';
import type { LabWork, SubmissionSources } from '../../site/data.ts';
import { fetchContent } from '../loading.tsx';
import { runInWorker } from './programs.ts';
import type { SiteServices } from './services.ts';

export function createNotes({ storage: { noteFiles }, builder }: SiteServices): NoteService {
  return {
    list: async (lab) => (await import('../../../notes/list.ts')).listNotes(noteFiles, lab),
    read: async (path) => noteFiles.read(path),

    async write(path, text, previous) {
      if (!saveEdit(noteFiles, path, text, previous)) throw new Error(CHANGED_ELSEWHERE);
    },

    async begin(slug, scenario) {
      const { beginNote } = await import('../../../notes/draft.ts');
      const { labs } = await fetchContent<Course>(CONTENT_PATHS.course);
      const lab = labs.find((other) => other.slug === slug) ?? { slug, title: slug };
      const bug = scenario ? chooseBug(readBugs(noteFiles, slug), scenario) : undefined;
      const present = await builder.sourcesOf(slug);
      return beginNote(noteFiles, lab, bug, async (sources, run) => {
        if (present.lab.specification) return undefined;
        const dependencies = present.dependencies.map((work) => withSources(work, sources));
        const build = await builder.build({ ...withSources(present, sources), dependencies });
        const result = await runInWorker(build, (worker) => worker.call('record', run));
        return result.kind === 'built' ? result.value : undefined;
      });
    },
  };
}

/** The code of a test, as a bug remembers it. */
export function sourcesIn(work: SubmissionSources): Pick<FinishedTest, 'sources' | 'shipped'> {
  const entries = [work, ...work.dependencies].flatMap(({ lab, files }) =>
    Object.entries(files).map(([name, text]) => [`${lab.slug}/${name}`, text] as const),
  );
  const { slug, layout, skeleton } = work.lab;
  const shipped = layout.shipped?.map((name) => [`${slug}/${name}`, skeleton[name]]);
  return {
    sources: Object.fromEntries(entries.filter(([path]) => /\.(ts|tla|cfg)$/.test(path))),
    shipped: shipped && Object.fromEntries(shipped),
  };
}

function withSources({ lab }: LabWork, sources: Sources): LabWork {
  const entries = Object.entries(sources).flatMap(([path, text]) =>
    path.startsWith(`${lab.slug}/`) ? [[path.slice(lab.slug.length + 1), text]] : [],
  );
  return { lab, files: Object.fromEntries(entries) };
}
