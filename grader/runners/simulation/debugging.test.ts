/** Breakpoints work in a student's files, because the script of a realm has a source map. */
import inspector from 'node:inspector';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../../testing/run.ts';
import { openBundle } from './open.ts';

test('the scripts of a debugged run name the files of the submission', async () => {
  const result = await bundleFiles(nodeSource('async start() {}'));
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  const folder = join('/', 'home', 'somebody', 'work', 'test');
  const sources: string[] = [];
  const inspectorSession = new inspector.Session();
  inspectorSession.connect();
  inspectorSession.on('Debugger.scriptParsed', ({ params: { sourceMapURL = '', url } }) => {
    // Earlier tests in this process may have loaded submissions without a source map.
    if (url !== 'submission.js' || sourceMapURL === '') return;
    const map = Buffer.from(sourceMapURL.split(',')[1] as string, 'base64').toString();
    sources.push(...(JSON.parse(map) as { sources: string[] }).sources);
  });
  inspectorSession.post('Debugger.enable');
  const session = await openBundle(emptyLab(), result.loaded, { debugging: folder });
  await session.run(scenarioOf({ nodes: 1, run: (cluster) => cluster.run(1) }), 1);
  session.close();
  inspectorSession.disconnect();
  expect(sources).toContain(pathToFileURL(join(folder, 'node.ts')).href);
});
