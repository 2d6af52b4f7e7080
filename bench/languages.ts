/**
 * Times the reference of Raft in each language: all of `lab test raft`, and in watch mode from a
 * save to the verdict of the first step of parts A to C.
 */
import { appendFileSync, cpSync, globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { fileNameIn, referenceFolder } from '../grader/lab/language.ts';
import { LANGUAGE_NAMES, LANGUAGES } from '../grader/lab/language-names.ts';
import { loadLab } from '../grader/lab/load.ts';
import { ROOT } from '../grader/os/paths.ts';
import { withTempFolder } from '../grader/submission/temp-folder.ts';
import { medianSeconds, startLab } from './parts/saves.ts';

const raft = await loadLab('raft');
const steps = raft.parts.slice(0, 3).map((part) => part.steps?.[0]?.scenarios ?? []);
const WAITING = /Ctrl-C quits/;
/** Each changes the code, so that no run is remembered. In Go and Python a comment does. */
const EDITS = {
  typescript: (mark: string) => `Object.freeze('${mark}');\n`,
  go: (mark: string) => `// ${mark}\n`,
  python: (mark: string) => `# ${mark}\n`,
};
let typescriptMs: number | undefined;

for (const language of LANGUAGE_NAMES)
  await withTempFolder(async (cwd) => {
    const lab = (...args: string[]) =>
      execa(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], { cwd });
    // With this file the folder counts as a checkout, so the real one's `work/` is left alone.
    cpSync(join(ROOT, 'package.json'), join(cwd, 'package.json'));
    await lab('start', 'raft', '--language', language);
    const [reference, work] = [referenceFolder('raft', language), join(cwd, 'work', 'raft')];
    const pattern = language === 'typescript' ? raft.entry : `*${LANGUAGES[language].extension}`;
    for (const name of globSync(pattern, { cwd: reference }))
      cpSync(join(reference, name), join(work, name));
    // The first run fills the caches of the language.
    await lab('test', 'raft', 'A1');
    rmSync(join(cwd, '.lab', 'cache'), { recursive: true });
    const { durationMs } = await lab('test', 'raft');
    typescriptMs ??= durationMs;
    const ratio = (durationMs / typescriptMs).toFixed(1);
    console.log(`${language}: all in ${(durationMs / 1000).toFixed(1)} s, ${ratio} × TypeScript`);

    for (const ids of steps) {
      await using watching = startLab(ROOT, ['test', 'raft', ...ids, '--watch'], cwd);
      await watching.expect(WAITING);
      const seconds = await medianSeconds((mark) => {
        appendFileSync(join(work, fileNameIn(language, raft.entry)), EDITS[language](mark));
        return watching.expect(WAITING);
      });
      console.log(`  from a save to the verdict of ${ids.join(' ')}: ${seconds.toFixed(1)} s`);
    }
  });
