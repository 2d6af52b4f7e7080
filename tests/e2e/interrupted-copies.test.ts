/** Commands that write a folder leave the old state if they cannot finish, and can be run again. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { filesBelow, writeFile, writeWorkspace } from './parrot.ts';
import { DEEP, LONG, lab, run, temporaryFolder } from './shell.ts';

const tempFolder = temporaryFolder();
const workspace = (name: string) => writeWorkspace(join(tempFolder(), name));
const read = (...names: string[]) => readFileSync(join(...names), 'utf8');
const stateOf = (folder: string) => filesBelow(folder).map((name) => [name, read(folder, name)]);

/** Runs a command whose twentieth file that is written aside, or tenth that is renamed, meets `fault`. */
function labWithFault(args: string, cwd: string, fault: 'full disk' | 'kill') {
  const [method, count, action] =
    fault === 'kill'
      ? ['renameSync', 10, 'process.exit(3)']
      : ['writeFileSync', 20, "throw new Error('ENOSPC: no space left on device, write')"];
  const preload = join(tempFolder(), 'fault.cjs');
  writeFile(
    preload,
    `const fs = require('node:fs');
    const original = fs.${method};
    let count = 0;
    fs.${method} = (path, ...rest) => {
      if (String(path).includes('.faultlab-part') && ++count === ${count}) ${action};
      return original(path, ...rest);
    };
    require('node:module').syncBuiltinESMExports();`,
  );
  const command = ['--require', preload, join(ROOT, 'bin', 'lab.mjs'), ...args.split(' ')];
  return run(process.execPath, command, { cwd, exitCode: 3 });
}

describe('the same command finishes', LONG, () => {
  test.each(['full disk', 'kill'] as const)('an export after a %s', async (fault) => {
    const cwd = workspace(fault);
    await labWithFault('export out --labs parrot', cwd, fault);
    await lab('export out --labs parrot', { cwd });
    await lab('export whole --labs parrot', { cwd });
    expect(stateOf(join(cwd, 'out'))).toEqual(stateOf(join(cwd, 'whole')));
  });

  test('an update, which a full disk leaves undone', async () => {
    const cwd = workspace('update');
    await lab('export out --labs parrot', { cwd });
    const before = stateOf(join(cwd, 'out'));
    const update = 'export out --update --labs raft';
    expect(await labWithFault(update, cwd, 'full disk')).toContain('no space left');
    expect(stateOf(join(cwd, 'out'))).toEqual(before);
    expect(await lab(update, { cwd })).toContain('added    raft');
  });

  test('a new lab that lacks its last files, but takes no other folder', async () => {
    const cwd = workspace('new');
    await lab('new mine', { cwd });
    rmSync(join(cwd, 'labs/mine/lab.ts'));
    await lab('new mine', { cwd });
    writeFile(join(cwd, 'solutions/other/notes.md'), 'Mine.');
    expect(await lab('new other', { cwd, exitCode: 2 })).toContain('solutions/other/notes.md');
  });

  test(
    'a site, which keeps the files of others and loses those of a withdrawn lab',
    DEEP,
    async () => {
      const cwd = workspace('site');
      const site = join(cwd, 'site');
      await lab('site site --labs parrot', { cwd });
      const ownFiles = ['content/lecture1.pdf', 'site/notes.html', 'content/labs/mine.json'];
      for (const name of [...ownFiles, 'content/labs/raft.json'])
        writeFile(join(site, name), 'Mine.');
      await labWithFault('site site --labs raft', cwd, 'kill');
      const output = await lab('site site --labs raft', { cwd });
      expect(ownFiles.map((name) => read(site, name))).toEqual(['Mine.', 'Mine.', 'Mine.']);
      expect(filesBelow(site).filter((name) => /parrot|faultlab-part/.test(name))).toEqual([]);
      expect(read(site, 'content/labs/raft.json')).toContain('handout');
      const backups = stateOf(join(cwd, '.lab', 'backups'));
      expect(backups, output).toContainEqual([expect.stringContaining('raft.json'), 'Mine.']);
    },
  );
});
