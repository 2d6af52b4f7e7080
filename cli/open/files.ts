/** The files that the local server delivers: the application, and the content of this course. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { bundleApp } from '../../grader/app/bundle.ts';
import { buildContentFiles, type CourseSource } from '../../grader/app/content.ts';
import { CONTENT_PATHS } from '../../grader/app/course.ts';
import { loadAllLabs } from '../../grader/lab/catalog.ts';
import { workspaceOf } from '../../grader/os/paths.ts';
import { loadCourseOutline } from '../../grader/progress/load.ts';
import { loadFigures } from '../../grader/viewer/figure/figures.ts';
import { recordPlayback } from '../../grader/viewer/figure/playback.ts';
import { warnOfLeftOutLab } from '../workspace/progress.ts';
import { ROOT } from '../workspace/root.ts';
import type { ServerOptions } from './server.ts';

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

export async function buildStaticFiles(): Promise<ServerOptions['files']> {
  const [app, { labs }] = await Promise.all([
    bundleApp({ entry: APP_ENTRY_FILE }),
    loadAllLabs(),
    loadCourseOutline(warnOfLeftOutLab),
  ]);
  const files = new Map([...app, ...(await buildContentFiles({ labs, files: COURSE_FILES }))]);
  // A course that has its solutions stores no playbacks. Each is recorded when it is asked for.
  const record = async (path: string) => {
    const name = posix.basename(path, '.json');
    const lab = labs.find(({ slug }) => CONTENT_PATHS.playback(slug, name) === path);
    return lab && recordPlayback(lab, await loadFigures(lab.slug), name);
  };
  return { get: (path) => files.get(path) ?? record(path) };
}
