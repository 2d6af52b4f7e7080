/** Keeps the generated blocks of a lab's handout up to date, for `lab check`. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Requirement } from '../../grader/authoring/check.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { readExactText, writeAtomically } from '../../grader/os/files.ts';
import { courseRootOf, labFolder } from '../../grader/os/paths.ts';
import { findBlocks, rewriteBlocks } from './blocks.ts';
import { handoutBlocks, LAB_PAGES } from './handout-blocks.ts';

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
  const problems: string[] = [];
  const rewrittenBlocks: string[] = [];
  const files = LAB_PAGES.map((name) => join(labFolder(lab.slug), name));
  for (const file of files.filter(existsSync)) {
    const page = readExactText(file);
    let newPage: string;
    try {
      newPage = await rewriteBlocks(page, handoutBlocks(lab, mutants), courseRootOf(lab.slug));
    } catch (error) {
      problems.push(`${basename(file)}: ${(error as Error).message}`);
      continue;
    }
    const newBlocks = findBlocks(newPage);
    const changedBlocks = findBlocks(page).filter(({ text }, i) => text !== newBlocks[i]?.text);
    const outdatedBlocks = update ? [] : changedBlocks.filter(({ text }) => text !== '');
    if (outdatedBlocks.length > 0) {
      const names = outdatedBlocks.map(({ name }) => `"${name}"`).join(', ');
      problems.push(`out of date: ${names}; lab check ${lab.slug} --update rewrites them`);
    } else if (changedBlocks.length > 0) {
      writePreservingLineEndings(file, newPage);
      rewrittenBlocks.push(...changedBlocks.map(({ name }) => name));
    }
  }
  return { description: REQUIREMENT_TEXT, problems, rewrittenBlocks };
}

function writePreservingLineEndings(file: string, text: string): void {
  const hasCrlf = readFileSync(file).includes('\r\n');
  writeAtomically(file, hasCrlf ? text.replaceAll('\n', '\r\n') : text);
}
