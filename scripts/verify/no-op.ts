/**
 * No-op submissions for a lab on real servers. They export the same names as its skeleton, do no
 * work, and must earn nothing.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { ServerLab } from '../../grader/lab/lab.ts';
import { labFolder } from '../../grader/os/paths.ts';

/** The result is both an empty list and a refusal, so it fits either return type. */
const REFUSE = "async () => Object.assign([], { refused: 'no' })";
const THROW = "async () => { throw new Error('no'); }";
/** A controller must not return, so its no-op never does. */
const NEVER_RETURN = 'async () => new Promise(() => {})';

/**
 * Calls `grade` with the folder of each no-op submission, and with what it does instead of working.
 */
export async function withNoOpSubmissions(
  lab: ServerLab,
  grade: (submission: string, behaviour: string) => Promise<void>,
): Promise<void> {
  const skeleton = join(labFolder(lab.slug), 'skeleton', lab.entry);
  const names = await exportsOf(skeleton);
  const neverReturns = readFileSync(skeleton, 'utf8').includes('Promise<never>');
  const bodies = { refuses: neverReturns ? NEVER_RETURN : REFUSE, throws: THROW };
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-no-op-'));
  try {
    for (const [behaviour, body] of Object.entries(bodies)) {
      const submission = join(folder, behaviour);
      mkdirSync(submission);
      const lines = names.map((name) => `export const ${name} = ${body};\n`);
      writeFileSync(join(submission, lab.entry), lines.join(''));
      await grade(submission, behaviour);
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
