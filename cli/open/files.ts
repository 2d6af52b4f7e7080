/** The files that the local server delivers: the application, and the content of this course. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { bundleApp } from '../../grader/app/bundle.ts';
import { buildContentFiles, type CourseSource } from '../../grader/app/content.ts';
import { course } from '../../grader/lab/catalog.ts';
import { workspaceOf } from '../../grader/os/paths.ts';
import { ROOT } from '../workspace/root.ts';
import { loadOrWarn } from '../workspace/syllabus.ts';

const APP_ENTRY_FILE = join(ROOT, 'grader', 'app', 'browser', 'local', 'main.tsx');

const COURSE_FILES: CourseSource['files'] = {
  keys: () =>
    readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map(
      (path) => `docs/${path.replaceAll('\\', '/')}`,
    ),
  get(path) {
    const slug = /^(?:labs|outages)\/([^/]+)\//.exec(path)?.[1];
    const file = join((slug && workspaceOf(slug)) || ROOT, path);
    return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : undefined;
  },
};

export async function buildStaticFiles(): Promise<Map<string, Buffer>> {
  const [app, loadedLabs] = await Promise.all([
    bundleApp({ entry: APP_ENTRY_FILE }),
    Promise.all(course.map(loadOrWarn)),
  ]);
  const labs = loadedLabs.filter((lab) => lab !== undefined);
  return new Map([...app, ...(await buildContentFiles({ labs, files: COURSE_FILES }))]);
}
