/** Keeps the figures of `lab bench` beside the store that they measure, so that a site can show them. */
import { join } from 'node:path';
import * as z from 'zod';
import { isReplaceable, readText, writeAtomically } from '../../grader/os/files.ts';
import { displayPath } from '../workspace/workspace.ts';

const FILE = 'bench.json';

const schema = z.object({
  version: z.literal(1),
  /** The hash of the sources that were measured. */
  code: z.string(),
  day: z.string(),
  /** The first row names the stores, and the first cell of each other row names its figure. */
  table: z.array(z.array(z.string())),
  remarks: z.array(z.string()),
});

export type Figures = z.infer<typeof schema>;

/** Returns a sentence that says what has become of the figures. */
export function saveFigures(folder: string, figures: Omit<Figures, 'version' | 'day'>): string {
  const [file, day] = [join(folder, FILE), Temporal.Now.plainDateISO()];
  if (!isReplaceable(file, /"code": ?"\w{64}"/))
    return `The figures are not saved, because ${displayPath(file)} is a file of yours.`;
  writeAtomically(file, `${JSON.stringify({ version: 1, day, ...figures }, null, 2)}\n`);
  return `The figures are in ${displayPath(file)}, for lab publish.`;
}

/** Returns undefined if the file is missing or damaged. */
export function readFigures(folder: string): Figures | undefined {
  try {
    return schema.parse(JSON.parse(readText(join(folder, FILE))));
  } catch {
    return undefined;
  }
}
