/**
 * The list of a lab's files that belong in a copy of the course: its pages and what they link to, its
 * skeleton, and the code that these and `lab.ts` import. Nothing else in its folder is handed out.
 */

import { realpathSync, statSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { basename, dirname, join, posix } from 'node:path';
import { QUESTION_FILE } from '../lab/closing-question.ts';
import { isHiddenList, isHiddenPart, isHiddenPath, withoutHiddenParts } from '../lab/hidden.ts';
import { parseHints } from '../lab/hints.ts';
import { isSpecification, type Lab, scenariosOf } from '../lab/lab.ts';
import { isForeign, LANGUAGES, languagesOf } from '../lab/language.ts';
import { RULE_INDEX_FILE } from '../lab/rule-index.ts';
import { decodeText } from '../os/files.ts';
import { courseRootOf, isGraderFixture, labFolder, ROOT } from '../os/paths.ts';
import { loadFigures } from '../viewer/figure/figures.ts';
import { type Files, listFiles, readSource } from './export-sources.ts';
import { withoutHiddenText } from './hidden-text.ts';
import { linksOf } from './links.ts';

const PAGES = [
  'README.md',
  'CONTRACT.md',
  'hints.md',
  'mistakes.md',
  'debriefing.md',
  QUESTION_FILE,
];
const PICTURE = /\.(svg|png|jpe?g|gif|webp)$/i;
/** No backup, conflict or copy that an editor makes has such a name. */
const STARTING_FILE = /\/(?!hidden)[\w-]+\.(ts|go|mod|py|tla|cfg|md)$/i;

const EMPTY_HIDDEN_PARTS = `/** Parts that a course keeps to itself; none here. */
import type { Part } from 'faultlab';

const parts: readonly Part[] = [];
export default parts;
`;

/** `labs/raft` or `outages/github-2018`. */
export const folderOf = (slug: string) => `${basename(dirname(labFolder(slug)))}/${slug}`;

export interface LabFilesOptions {
  readonly withHiddenParts: boolean;
  /** The slugs of all labs of the copy. */
  readonly labs: readonly string[];
  /** The hidden scenarios that `course.yml` adds. */
  readonly addedHiddenIds?: readonly string[];
  /** Whether the copy installs a package. */
  readonly hasPackage: (name: string) => boolean;
}

/** `problems` says why the lab would not run with these files, or would give something away. */
export async function labFiles(
  lab: Lab,
  options: LabFilesOptions,
): Promise<{ files: Files; problems: string[] }> {
  const [root, folder] = [courseRootOf(lab.slug), folderOf(lab.slug)];
  const inFolder = (name: string) => `${folder}/${name}`;
  const isCourseCode = (name: string) =>
    /^(labs|outages)\//.test(name) &&
    options.labs.includes(/^\w+\/([^/]+)\/lab\.ts$/.exec(name)?.[1] ?? lab.slug);
  const open = new FileList(root, (name) => isCourseCode(name) && !isHiddenFile(root, name));
  const all = new FileList(root, isCourseCode);

  const hiddenParts = lab.parts.filter(isHiddenPart);
  const openLab = withoutHiddenParts(lab);
  const problems = open.addCode([inFolder('lab.ts')], options.hasPackage);
  const hiddenProblems = all.addCode([inFolder('hidden.ts')], options.hasPackage);
  // These import files of a submission too, so not each of their imports is found here.
  open.addCode([
    ...[...lab.given, 'my.scenarios.ts', `${lab.slug}.test.ts`, RULE_INDEX_FILE].map(inFolder),
    ...lab.given.map((name) => inFolder(`skeleton/${name}`)),
    ...startingFilesOf(lab),
  ]);
  if (isSpecification(lab)) {
    open.addModules(inFolder('modules'), JSON.stringify(openLab));
    all.addModules(inFolder('modules'), JSON.stringify(lab));
  }
  const hiddenFiles = [...all.files].filter(([name]) => !open.files.has(name));
  if (options.withHiddenParts) {
    for (const [name, contents] of all.files) open.files.set(name, contents);
    open.addPages(folder, (text) => text, []);
    return { files: open.files, problems: [...problems, ...hiddenProblems] };
  }

  const [openCode, hiddenCode] = [open.files, all.files].map((files) => [...files.values()].join());
  const namesRule = (code = '', rule: string) =>
    ["'", '"', '`'].some((quote) => code.includes(quote + rule + quote));
  const hiddenIds = [
    ...scenariosOf({ parts: hiddenParts }).map(({ id }) => id),
    ...(options.addedHiddenIds ?? []),
  ];
  const hiddenFigures = (hiddenParts.length === 0 ? [] : await loadFigures(lab.slug))
    .filter((figure) => 'run' in figure && hiddenIds.includes(figure.run.scenario))
    .map(({ name }) => `figures/${name}.svg`);
  const hiddenNames = {
    parts: hiddenParts.map(({ id }) => id),
    scenarios: hiddenIds,
    figures: hiddenFigures,
    files: [inFolder('hidden.ts'), ...hiddenFiles.map(([name]) => name)],
  };
  const redact = (text: string) => {
    const rules = [...parseHints(text).keys()]
      .map((key) => key.replace(/^rule /, ''))
      .filter((rule) => namesRule(hiddenCode, rule) && !namesRule(openCode, rule));
    return withoutHiddenText(text, { ...hiddenNames, rules });
  };
  open.addPages(folder, redact, [...hiddenNames.files, ...hiddenFigures.map(inFolder)]);
  return {
    files: open.files,
    problems: [
      ...problems,
      ...scenariosOf(openLab)
        .filter(({ hidden }) => hidden)
        .map(
          ({ id }) =>
            `${folder}: ${id} says hidden, but students get its code: move it to hidden.ts`,
        ),
      ...openLab.parts
        .filter(({ needs = [] }) => needs.some((id) => hiddenNames.parts.includes(id)))
        .map(({ id }) => `${folder}: part ${id} needs a hidden part, which students cannot run`),
    ],
  };
}

/** `faultlab/kit`, with which students write scenarios of their own. */
export function kitFiles(): Files {
  const list = new FileList(ROOT, (name) => name.startsWith('labs/kit/'));
  list.addCode(['labs/kit/index.ts']);
  return list.files;
}

/** The files of a reference solution that a student would have written, in each language. */
export function referenceFiles(lab: Lab): Files {
  const [root, folder] = [courseRootOf(lab.slug), `solutions/${lab.slug}/`];
  const list = new FileList(
    root,
    (name) => name.startsWith(folder) && !isGraderFixture(name.slice(folder.length)),
  );
  const skeleton = startingFilesOf(lab).map((name) => name.replace(/^.*?\/skeleton\//, ''));
  list.addCode([lab.entry, ...lab.given, ...skeleton, 'explain.json'].map((name) => folder + name));
  if (isSpecification(lab)) list.addModules(folder.slice(0, -1), '');
  for (const language of languagesOf(lab).filter(isForeign))
    for (const name of listFiles(folder + language, root))
      if (STARTING_FILE.test(name) && name.endsWith(LANGUAGES[language].extension))
        list.files.set(name, readSource(name, root));
  return list.files;
}

/**
 * What plays the figures, for a copy that has the solutions. A lab with hidden parts keeps it back,
 * as it may describe their runs.
 */
export function figureFiles(lab: Lab): Files {
  const root = courseRootOf(lab.slug);
  const list = new FileList(
    root,
    (name) => /^(labs|outages)\//.test(name) && !isHiddenFile(root, name),
  );
  if (!lab.parts.some(isHiddenPart)) list.addCode([`${folderOf(lab.slug)}/figures.ts`]);
  return list.files;
}

const startingFilesOf = ({ slug }: Lab) =>
  ['skeleton', ...languagesOf({ slug }).filter(isForeign)]
    .flatMap((name) => listFiles(`${folderOf(slug)}/${name}`, courseRootOf(slug)))
    .filter((name) => STARTING_FILE.test(name));

/** A symbolic link to a hidden file is hidden, too. */
const isHiddenFile = (root: string, name: string) =>
  isHiddenPath(name) || isHiddenPath(realpathSync(join(root, name)));

/** Comments and strings are matched too, so that nothing inside them counts as an import. */
const IMPORT =
  /\/\/.*|\/\*[\s\S]*?\*\/|\b(?:from|import)\s*(?:\(\s*)?(['"])(.+?)\1|(['"])(?:\\.|(?!\3).)*\3|`(?:\\[\s\S]|[^`\\])*`/g;

/** Files below `root`, each added for a reason. */
export class FileList {
  readonly files = new Map<string, Buffer>();
  readonly #root: string;
  readonly #mayImport: (name: string) => boolean;

  constructor(root: string, mayImport: (name: string) => boolean) {
    this.#root = root;
    this.#mayImport = mayImport;
  }

  /**
   * Adds those of `names` that exist and all that they import, types included, which a bundler would
   * skip. Returns a sentence for each import that the copy could not satisfy.
   */
  addCode(names: readonly string[], hasPackage = (_: string) => true): string[] {
    const problems: string[] = [];
    const queue = new Set(names.filter((name) => this.#exists(name) && this.#mayImport(name)));
    for (const name of queue) {
      const text = this.#add(name);
      if (!/\.[cm]?[tj]s$/.test(name)) continue;
      for (const [, , specifier] of text.matchAll(IMPORT)) {
        if (specifier === undefined) continue;
        const path = posix.join(posix.dirname(name), specifier);
        const file = [
          path,
          `${path.replace(/\.js$/, '')}.ts`,
          `${path}.js`,
          `${path}/index.ts`,
        ].find((candidate) => this.#exists(candidate));
        if (!specifier.startsWith('.')) {
          const [packageName = ''] = /^(@[^/]+\/)?[^/]*/.exec(specifier) ?? [];
          const isBuiltIn =
            /^(node:|faultlab$)/.test(packageName) || builtinModules.includes(packageName);
          if (!isBuiltIn && !hasPackage(packageName))
            problems.push(`${name} imports ${specifier}, which the copy does not install`);
        } else if (isHiddenList(path) && !isHiddenPath(name)) {
          const list = path.replace(/(\.[tj]s)?$/, '.ts');
          this.files.getOrInsertComputed(list, () => Buffer.from(EMPTY_HIDDEN_PARTS));
        } else if (file !== undefined && this.#mayImport(file)) queue.add(file);
        else if (!(this.#root === ROOT && path.startsWith('grader/')))
          problems.push(`${name} imports ${specifier}, which is not handed out`);
      }
    }
    return problems;
  }

  /** Adds the TLA+ modules in `folder` that `definition` or a listed specification names. */
  addModules(folder: string, definition: string): void {
    const specifications = [...this.files].filter(([name]) => name.endsWith('.tla'));
    const texts = [definition, ...specifications.map(([, contents]) => String(contents))];
    for (const text of texts) {
      for (const word of new Set(text.match(/\w+/g))) {
        const name = `${folder}/${word}.tla`;
        if (!this.files.has(name) && this.#exists(name) && this.#mayImport(name))
          texts.push(this.#add(name));
      }
    }
  }

  /** Adds a lab's pages after `edit`, the files of its folder that they link to, and their pictures. */
  addPages(folder: string, edit: (text: string) => string, withheld: readonly string[]): void {
    const queue = new Set(PAGES.map((name) => `${folder}/${name}`));
    for (const name of queue) {
      if (!this.#exists(name) || isHiddenFile(this.#root, name) || withheld.includes(name))
        continue;
      const source = this.#add(name);
      if (!name.endsWith('.md')) continue;
      const text = edit(source);
      this.files.set(name, Buffer.from(text));
      for (const { path } of linksOf(name, text)) {
        const isPicture = PICTURE.test(path) && !/^(\.|solutions\/)/.test(path);
        if (isPicture || path.startsWith(`${folder}/`)) queue.add(path);
      }
    }
  }

  #exists(name: string): boolean {
    try {
      return statSync(join(this.#root, name)).isFile();
    } catch {
      return false;
    }
  }

  #add(name: string): string {
    const contents = readSource(name, this.#root);
    this.files.set(name, contents);
    return PICTURE.test(name) ? '' : decodeText(contents);
  }
}
