import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const MODULE = pathToFileURL(join(import.meta.dirname, 'esbuild.ts')).href;

// esbuild pings once a second, and reports a deadlock if its parent ends without an answer.
test.concurrent.each([
  ['exits', 'process.exit()'],
  // A terminal sends the signal to the whole process group.
  ['gets Ctrl-C', `process.kill(0, 'SIGINT')`],
])('a process that %s during a build leaves no stack trace', { tags: ['long'] }, async (_, end) => {
  const script = `
    import { build } from '${MODULE}';
    const onStart = () => {
      console.log('building');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
      ${end};
    };
    const plugin = { name: 'busy', setup: (plugin) => plugin.onStart(onStart) };
    await build({ stdin: { contents: '' }, write: false, plugins: [plugin] });`;
  const result = await execa(process.execPath, ['--input-type=module'], {
    input: script,
    detached: true,
    reject: false,
  });
  expect(result).toMatchObject({ stdout: 'building', stderr: '' });
});
