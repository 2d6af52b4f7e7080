/** The tables of the syllabus, from the definitions of the labs and `labs/syllabus.json`. */
import { relative } from 'node:path';
import type { BlockGenerators } from '../../cli/authoring/blocks.ts';
import { table } from '../../cli/authoring/markdown.ts';
import { type CatalogEntry, outages, syllabus } from '../../grader/lab/catalog.ts';
import { estimateHours, loadStep, prerequisitesOf, tracks } from '../../grader/lab/tracks.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';

export const syllabusBlocks = {
  size: () => `The course has ${syllabus.length} labs and ${outages.length} famous outages.`,
  tracks: tracksTable,
  labs: () => labsTable(syllabus),
  outages: () => labsTable(outages),
} satisfies BlockGenerators;

const handoutLink = (slug: string) =>
  `[${slug}](../../${relative(ROOT, labFolder(slug))}/README.md)`;

async function tracksTable(): Promise<string> {
  const rows = tracks.map(async ({ name, summary, steps, ending }) => [
    `\`${name}\``,
    summary,
    [
      ...steps.map(({ lab, parts = [], only }) =>
        [handoutLink(lab), ...(only ? [`(${only.length} steps)`] : parts)].join(' '),
      ),
      ...(ending ? [`\`lab up ${ending.lab}\``] : []),
    ].join(' → '),
    estimateHours(await Promise.all(steps.map(loadStep))),
  ]);
  return table(['Track', 'About', 'Labs', 'Hours'], await Promise.all(rows));
}

async function labsTable(entries: readonly CatalogEntry[]): Promise<string> {
  const labs = await Promise.all(entries.map(({ load }) => load()));
  const rows = labs.map((lab) => [
    handoutLink(lab.slug),
    `**${lab.title}**<br>${lab.summary}`,
    lab.parts.map(({ id, title }) => `${id} ${title}`).join('<br>'),
    prerequisitesOf(lab).join(', '),
    lab.hours,
  ]);
  return table(['Lab', 'About', 'Parts', 'Builds on', 'Hours'], rows);
}
