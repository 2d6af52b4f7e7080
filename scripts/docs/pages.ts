/**
 * Every page that has generated blocks, and the functions that make them. `tests/repo/docs.test.ts`
 * fails when a page is out of date, and `npm run docs` rewrites it.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BlockGenerators, rewriteBlocks } from '../../cli/authoring/blocks.ts';
import { handoutBlocks, LAB_PAGES } from '../../cli/authoring/handout-blocks.ts';
import { table } from '../../cli/authoring/markdown.ts';
import { failureBlock } from '../../cli/authoring/samples.ts';
import { course } from '../../grader/lab/catalog.ts';
import { courseSchema } from '../../grader/lab/course-schema.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { formats } from '../../grader/report/formats/index.ts';
import { reportJsonSchema } from '../../grader/report/schema.ts';
import {
  renderEnvelopeFaults,
  renderFaultlabExports,
  renderKitExports,
  renderMembers,
  renderNodeApi,
} from './api.ts';
import { commandReference } from './commands.ts';
import { environmentTable } from './environment.ts';
import { historyBlock } from './history-sample.ts';
import { isolationBlocks } from './isolation.ts';
import { CLI_LAYERS, GRADER_LAYERS } from './layers.ts';
import { syllabusBlocks } from './syllabus.ts';

const PAGES: Readonly<Record<string, BlockGenerators>> = {
  'README.md': { size: syllabusBlocks.size },
  'ARCHITECTURE.md': {
    layers: () => layersList('grader', GRADER_LAYERS),
    'layers of the command': () => layersList('cli', CLI_LAYERS),
  },
  'docs/students/syllabus.md': syllabusBlocks,
  'docs/students/debugging.md': {
    'a failure': () => renderMutantFailure('payments', 'retries-without-a-key'),
  },
  'docs/students/own-scenarios.md': {},
  'docs/instructors/a-term.md': {},
  'docs/instructors/running-a-course.md': { formats: formatsTable },
  'docs/reference/limits.md': isolationBlocks,
  'docs/tools/check-history.md': { 'a history': historyBlock },
  'docs/reference/commands.md': { commands: commandReference },
  'docs/reference/environment.md': { variables: environmentTable },
  'docs/reference/node-api.md': { api: renderNodeApi },
  'docs/reference/cluster-api.md': {
    members: () => renderMembers('cluster/interface.ts', 'Cluster', '`cluster.…`'),
    hooks: () => renderMembers('cluster/interface.ts', 'Invariant', 'Member'),
    faults: renderEnvelopeFaults,
  },
  'docs/authors/shadow-boots.md': {
    shadow: () => renderMembers('shadows/probe.ts', 'Shadow', '`shadow.…`'),
  },
  'docs/reference/kit-api.md': { exports: renderKitExports },
  'docs/reference/faultlab-api.md': { exports: renderFaultlabExports },
};

/** Returns what each page should say, by path, for the paths that contain `pathFilter`. */
export async function generatePages(pathFilter = ''): Promise<ReadonlyMap<string, string>> {
  const result = new Map<string, string>();
  const addPage = async (
    file: string,
    blocksOf: () => BlockGenerators | Promise<BlockGenerators>,
  ) => {
    if (!file.includes(pathFilter)) return;
    const page = readFileSync(file, 'utf8');
    result.set(file, await rewriteBlocks(page, await blocksOf(), ROOT));
  };
  for (const [path, blocks] of Object.entries(PAGES)) await addPage(join(ROOT, path), () => blocks);
  for (const { slug, load, mutants } of course) {
    for (const file of LAB_PAGES.map((name) => join(labFolder(slug), name)).filter(existsSync))
      await addPage(file, async () => handoutBlocks(await load(), await mutants()));
  }
  const schema = `${JSON.stringify(reportJsonSchema(), null, 2)}\n`;
  const courseJson = `${JSON.stringify(courseSchema.toJSONSchema({ io: 'input' }), null, 2)}\n`;
  return result
    .set(join(ROOT, 'docs', 'report.schema.json'), schema)
    .set(join(ROOT, 'docs', 'course.schema.json'), courseJson);
}

/** The list goes from the top down, as readers expect layers. */
function layersList(folder: string, layers: Readonly<Record<string, string>>): string {
  return Object.entries(layers)
    .filter(([name]) => name !== 'testing')
    .map(([name, description]) => `- \`${folder}/${name}/\`: ${description}`)
    .reverse()
    .join('\n');
}

function formatsTable(): string {
  const rows = formats.map(({ name, file, audience }) => [`\`${name}\``, `\`${file}\``, audience]);
  return table(['`--report`', 'File', 'For'], rows);
}

async function renderMutantFailure(slug: string, mutantName: string): Promise<string> {
  const entry = course.find((candidate) => candidate.slug === slug);
  if (entry === undefined) throw new Error(`the course has no lab ${slug}`);
  const mutant = (await entry.mutants()).find(({ name }) => name === mutantName);
  return failureBlock(await entry.load(), mutant);
}
