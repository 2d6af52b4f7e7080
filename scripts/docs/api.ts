/**
 * Generates the API references of `faultlab/node`, of `Cluster`, of `faultlab` and of its kit, from
 * their doc comments.
 */
import { basename, join, relative } from 'node:path';
import { codeBlock, table } from '../../cli/authoring/markdown.ts';
import { ROOT } from '../../grader/os/root.ts';
import { type Declaration, exportOf, exportsOf, moduleDocOf } from './declarations.ts';

const GRADER_FOLDER = join(ROOT, 'grader');

/** The headings of the exports of `faultlab`, by the folder of `grader/` that declares them. */
const TOPICS: Readonly<Record<string, readonly string[]>> = {
  'Labs and scenarios': ['lab', 'swarm'],
  'The simulated cluster': ['cluster', 'shadows', 'sim', 'node.ts'],
  'Findings and traces': ['results', 'trace', 'text'],
  Checkers: ['checkers'],
  Questions: ['questions'],
  'Real servers': ['servers'],
};

/** Everything in `faultlab/node`, in full, beginning with what every node uses. */
export function renderNodeApi(): string {
  const file = join(GRADER_FOLDER, 'node.ts');
  const names = new Set(['NodeContext', 'Disk', ...exportsOf(file).map(({ name }) => name)]);
  const declarations = [...names].map((name) => exportOf(file, name));
  const sections = declarations.map(({ name, signature, doc, members }) => {
    if (members.length === 0)
      return [`## ${name}`, codeBlock('ts', [signature]), docToMarkdown(doc)];
    return [`## ${name}`, docToMarkdown(doc), ...members.flatMap(memberSection)];
  });
  return sections.flat().filter(Boolean).join('\n\n');
}

const memberSection = ({ name, signature, doc }: Declaration) => [
  `### ${name}`,
  codeBlock('ts', [signature.replaceAll('\n  ', '\n')]),
  docToMarkdown(doc),
];

/** A table of the members of an interface. `file` is below `grader/`. */
export function renderMembers(file: string, name: string, heading: string): string {
  const { members } = exportOf(join(GRADER_FOLDER, file), name);
  const rows = members.map((member) => [`\`${formatCall(member)}\``, summaryOf(member.doc)]);
  return table([heading, 'What'], rows);
}

/** The faults that an envelope can have, each with the members of its limits. */
export function renderEnvelopeFaults(): string {
  const { members } = exportOf(join(GRADER_FOLDER, 'lab', 'envelope.ts'), 'FaultLimits');
  const rows = members.map(({ name, signature, doc }) => {
    const [, ...limits] = signature.match(/(?<=readonly )\w+\??/g) ?? [];
    const scope = signature.includes('MessageFault') ? 'only?' : 'nodeKinds?';
    return [`\`${name}\``, `\`{ ${[...limits, scope].join(', ')} }\``, summaryOf(doc)];
  });
  return table(['Fault', 'Limits', 'What'], rows);
}

/** The exports of `faultlab/kit`, by file. */
export function renderKitExports(): string {
  const declarations = exportsOf(join(ROOT, 'labs', 'kit', 'index.ts'));
  const sections = [...new Set(declarations.map(({ file }) => file))].map((file) => {
    const names = new Set(declarations.flatMap((other) => (other.file === file ? other.name : [])));
    const rows = [...names].map((name) => [
      `\`${name}\``,
      summaryOf(exportOf(file, name).doc.trim()),
    ]);
    const heading = `## [${basename(file)}](../../${relative(ROOT, file)})`;
    return [heading, summaryOf(moduleDocOf(file)), table(['Name', 'What'], rows)].join('\n\n');
  });
  return sections.join('\n\n');
}

/** `partition(...groups)` for a method, and the name alone for a property. */
function formatCall({ name, signature }: Declaration): string {
  if (signature.startsWith('readonly ')) return name;
  let parameters = signature.slice(signature.indexOf('(') + 1).replaceAll('=>', '');
  // The types of parameters have parameters and members of their own, so strip those first.
  const innermostBrackets = /\([^()]*\)|\{[^{}]*\}|<[^<>]*>/g;
  while (parameters.search(innermostBrackets) >= 0)
    parameters = parameters.replaceAll(innermostBrackets, '');
  const names = [...parameters.matchAll(/(?:^|,)\s*([.\w]+\??):/g)].map(
    ([, parameter]) => parameter,
  );
  return `${name}(${names.join(', ')})`;
}

export function renderFaultlabExports(): string {
  const declarations = exportsOf(join(GRADER_FOLDER, 'index.ts'));
  const folderOf = ({ file }: Declaration) => relative(GRADER_FOLDER, file).split('/')[0] ?? '';
  const uncategorized = declarations.find(
    (declaration) => !Object.values(TOPICS).flat().includes(folderOf(declaration)),
  );
  if (uncategorized)
    throw new Error(`add ${folderOf(uncategorized)} to TOPICS in scripts/docs/api.ts`);
  const sections = Object.entries(TOPICS).map(([topic, folders]) => {
    const rows = declarations
      .filter((declaration) => folders.includes(folderOf(declaration)))
      .map(({ name, file, doc }) => [
        `[\`${name}\`](../../${relative(ROOT, file)})`,
        summaryOf(doc),
      ]);
    return `## ${topic}\n\n${table(['Name', 'What'], rows)}`;
  });
  return sections.join('\n\n');
}

/** A doc comment as Markdown: each tag begins a paragraph. */
function docToMarkdown(doc: string): string {
  return doc
    .replaceAll(/\{@link ([^}]+)\}/g, '`$1`')
    .replaceAll(/\s*@throws\s+\{(\w+)\}/g, '\n\nThrows `$1`:')
    .replaceAll(/\s*@typeParam\s+(\w+) +/g, '\n\n`$1`: ')
    .replaceAll(/\s*@default\s/g, ' Default: ')
    .trim();
}

/** The first paragraph of a doc comment, without tags and lists, for a cell of a table. */
function summaryOf(doc: string): string {
  const [firstParagraph = ''] = docToMarkdown(doc.replaceAll(/@(throws|returns) .*\n?/g, '')).split(
    /\n\n|\n- /,
  );
  return firstParagraph.replaceAll(/\s+/g, ' ').replaceAll('|', '\\|');
}
