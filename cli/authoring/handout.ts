/** Keeps the generated blocks of a lab's handout up to date, for `lab check`. */
import { existsSync, readFileSync } from 'node:fs';
import type { Requirement } from '../../grader/authoring/check.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { courseRootOf } from '../../grader/os/paths.ts';
import { handoutFile, readHandout } from '../workspace/root.ts';
import { findBlocks, rewriteBlocks } from './blocks.ts';
import { handoutBlocks } from './handout-blocks.ts';

export interface HandoutOptions {
  readonly lab: Lab;
  readonly mutants: readonly Mutant[];
  /** Also rewrites non-empty blocks. Empty ones are always filled in. */
  readonly update: boolean;
}

const REQUIREMENT_TEXT = 'the generated blocks of the handout are up to date';

/** Returns the requirement, and the names of the blocks that it has written. */
export async function checkGeneratedBlocks(
  options: HandoutOptions,
): Promise<Requirement & { readonly rewrittenBlocks: readonly string[] }> {
  const { lab, mutants, update } = options;
  const handout = readHandout(lab.slug);
  let regeneratedHandout: string;
  try {
    regeneratedHandout = await rewriteBlocks(
      handout,
      handoutBlocks(lab, mutants),
      courseRootOf(lab.slug),
    );
  } catch (error) {
    return {
      description: REQUIREMENT_TEXT,
      problems: [(error as Error).message],
      rewrittenBlocks: [],
    };
  }
  const regeneratedBlocks = findBlocks(regeneratedHandout);
  const changedBlocks = findBlocks(handout).filter(
    ({ text }, i) => text !== regeneratedBlocks[i]?.text,
  );
  const outdatedBlocks = update ? [] : changedBlocks.filter(({ text }) => text !== '');
  if (outdatedBlocks.length > 0) {
    const names = outdatedBlocks.map(({ name }) => `"${name}"`).join(', ');
    const problems = [`out of date: ${names}; lab check ${lab.slug} --update rewrites them`];
    return { description: REQUIREMENT_TEXT, problems, rewrittenBlocks: [] };
  }
  if (changedBlocks.length > 0)
    writePreservingLineEndings(handoutFile(lab.slug), regeneratedHandout);
  return {
    description: REQUIREMENT_TEXT,
    problems: [],
    rewrittenBlocks: changedBlocks.map(({ name }) => name),
  };
}

function writePreservingLineEndings(file: string, text: string): void {
  const hasCrlf = existsSync(file) && readFileSync(file).includes('\r\n');
  writeAtomically(file, hasCrlf ? text.replaceAll('\n', '\r\n') : text);
}
