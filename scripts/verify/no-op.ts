/**
 * Submissions that do no work, made from the skeleton of a lab on real servers: they export what it does.
 * Whoever grades them must find that they earn nothing.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { ServerLab } from '../../grader/lab/lab.ts';
import { labFolder } from '../../grader/os/paths.ts';

/** An empty list and a refusal at once: one answer for all functions that can say no. */
const REFUSE = "async () => Object.assign([], { refused: 'no' })";
const THROW = "async () => { throw new Error('no'); }";
/** For a controller, which would have ended if it returned. */
const STAND_STILL = 'async () => new Promise(() => {})';

/** Calls back with the folder of each such submission, and with what it does instead of working. */
export async function withIdle(
  lab: ServerLab,
  grade: (submission: string, what: string) => Promise<void>,
): Promise<void> {
  const skeleton = join(labFolder(lab.slug), 'skeleton', lab.entry);
  const names = await exportsOf(skeleton);
  const neverReturns = readFileSync(skeleton, 'utf8').includes('Promise<never>');
  const ways = { refuses: neverReturns ? STAND_STILL : REFUSE, throws: THROW };
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-idle-'));
  try {
    for (const [what, body] of Object.entries(ways)) {
      const submission = join(folder, what);
      mkdirSync(submission);
      const lines = names.map((name) => `export const ${name} = ${body};\n`);
      writeFileSync(join(submission, lab.entry), lines.join(''));
      await grade(submission, what);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function exportsOf(file: string): Promise<string[]> {
  const { metafile } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    outdir: '.',
    external: ['faultlab/*'],
  });
  return Object.values(metafile.outputs).flatMap((output) => output.exports);
}
