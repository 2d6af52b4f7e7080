import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { asSimulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { readText, writeAtomically } from '../os/files.ts';
import { solutionFolder } from '../os/paths.ts';
import { withTempFolder } from '../submission/temp-folder.ts';
import { changesBetween, ownProgramIn } from './changes.ts';

const PROGRAM = readText(join(solutionFolder('payments'), 'payments.ts'));
const changesTo = (files: Record<string, string>) =>
  changesBetween(new Map([['a.ts', PROGRAM]]), new Map(Object.entries(files)));

test('comments, quotes, semicolons and line breaks are no change', () => {
  const formatted = PROGRAM.replace(/^\s*\/\/.*/gm, '// Mine.')
    .replace(/'(\w+)'/g, '"$1"')
    .replace(/;$/gm, '')
    .replaceAll(' = ', ' =\r\n\t');
  expect(changesTo({ 'a.ts': formatted })).toEqual({ lineCount: 0, isAnotherProgram: false });
});

test('a changed line is one removed and one added', () => {
  const changed = PROGRAM.replace('await ledger.append', 'void ledger.append');
  expect(changesTo({ 'a.ts': changed })).toEqual({ lineCount: 2, isAnotherProgram: false });
});

test('a program that is brought along in a new file is another program', () => {
  const files = { 'a.ts': `${PROGRAM}import './b.ts';`, 'b.ts': PROGRAM };
  expect(changesTo(files).isAnotherProgram).toBe(true);
});

test('given files and files that nothing imports are no part of a program', () =>
  withTempFolder(async (work) => {
    const folder = join(work, 'payments');
    cpSync(solutionFolder('payments'), folder, { recursive: true });
    writeAtomically(join(folder, 'backup.ts'), PROGRAM);
    const files = await ownProgramIn(asSimulated(await loadLab('payments')), folder);
    expect([...files.keys()]).toEqual(['payments/payments.ts']);
  }));
