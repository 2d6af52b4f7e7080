/**
 * Generated blocks are the parts of a page that would drift if people wrote them. A page holds a
 * pair of markers, `<!-- generated: NAME -->` and `<!-- end -->`, and the text between them is made
 * by the function of that name. The name `file PATH` works on any page, and quotes a source file.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../grader/os/root.ts';
import { codeBlock } from './markdown.ts';

export type Blocks = Readonly<Record<string, () => string | Promise<string>>>;

const GENERATED_BLOCK = /(<!-- generated: (.+?) -->\n)[\s\S]*?(<!-- end -->)/g;

/** Returns the page with each block made anew. @throws {Error} for an unknown block */
export async function rewriteBlocks(page: string, blocks: Blocks): Promise<string> {
  const contents = new Map<string, string>();
  for (const [, , name = ''] of page.matchAll(GENERATED_BLOCK)) {
    const make = name.startsWith('file ') ? () => sourceBlock(name.slice(5)) : blocks[name];
    if (make === undefined)
      throw new Error(`no block is called "${name}"; this page has ${Object.keys(blocks)}`);
    contents.set(name, await make());
  }
  return page.replace(GENERATED_BLOCK, (_, begin: string, name: string, end: string) => {
    return `${begin}\n${contents.get(name)}\n\n${end}`;
  });
}

const sourceBlock = (file: string) =>
  codeBlock('ts', [readFileSync(join(ROOT, file), 'utf8').trimEnd()]);
