/**
 * Finds submissions that have the same code, and copies of a reference solution. Code is compared
 * by its shape, so other names, comments and layout hide nothing. No points depend on the result.
 */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import { givenFileTest, languagesOf, skeletonFolder } from '../lab/language.ts';
import { readText } from '../os/files.ts';
import { labFolder, solutionFolder } from '../os/paths.ts';
import { isSource } from '../submission/collect.ts';
import { groupBy } from './group-by.ts';
import { filesIn } from './output-folder.ts';
import type { ResultLine } from './results.ts';

export interface Fingerprints {
  /** A hash of the shape of each file with enough of the student's own code, by its name. */
  readonly files: Record<string, string>;
  /** How much of a reference solution the code contains, in percent, if that is most of it. */
  readonly referencePercent?: number | undefined;
}

/** A phrase is this many tokens in a row: two or three lines. */
const PHRASE_TOKENS = 24;
/** Honest students do write the same few lines, such as the repair of an outage. */
const OWN_PHRASES_MIN = 300;
/** Less code is compared letter by letter, down to this many phrases. */
const EXACT_PHRASES_MIN = 80;
/** The independent solutions of the shipped labs have less than a fifth of another's phrases. */
const REFERENCE_PERCENT_MIN = 50;

const CODE_SYNTAX = {
  comment: /\/\*.*?(?:\*\/|$)|\/\/[^\n]*/,
  string: /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`/,
};
const TLA_SYNTAX = { comment: /\(\*.*?(?:\*\)|$)|\\\*[^\n]*/, string: /"[^"\n]*"/ };
const SYNTAX_BY_EXTENSION: Readonly<Record<string, typeof CODE_SYNTAX>> = {
  '.tla': TLA_SYNTAX,
  '.cfg': TLA_SYNTAX,
  // Text in triple quotes is nearly always documentation.
  '.py': { ...CODE_SYNTAX, comment: /#[^\n]*|""".*?(?:"""|$)|'''.*?(?:'''|$)/ },
};

/** One character for each token. All words are alike, and so are all strings. */
function shapeOf(name: string, text: string): string {
  const syntax = SYNTAX_BY_EXTENSION[extname(name)] ?? CODE_SYNTAX;
  const tokens = new RegExp(
    `(${syntax.comment.source})|(${syntax.string.source})|[\\p{L}\\w$#]+`,
    'gsu',
  );
  return text
    .replace(tokens, (_, comment, string) => (comment ? '' : string ? '"' : 'w'))
    .replace(/[\s;]+/g, '')
    .replace(/,(?=[)\]}])/g, '');
}

const phrasesOf = (shape: string) =>
  Array.from({ length: shape.length - PHRASE_TOKENS + 1 }, (_, i) =>
    shape.slice(i, i + PHRASE_TOKENS),
  );

const shapesOf = (folder: string, names: readonly string[]) =>
  names.map((name) => [name, shapeOf(name, readText(join(folder, name)))] as const);

const phrasesIn = (folder: string, names: readonly string[]) =>
  new Set(shapesOf(folder, names).flatMap(([, shape]) => phrasesOf(shape)));

const sourcesIn = (folder: string) => filesIn(folder).filter(isSource).sort();

/** The phrases that every student was given, and the other phrases of each reference solution. */
function readKnownPhrases({ slug, given: givenFiles }: Lab) {
  const skeletons = languagesOf({ slug }).map((name) => basename(skeletonFolder(slug, name)));
  const isGiven = (name: string) =>
    givenFiles.includes(name) || skeletons.includes(name.replace(/[/\\].*/, ''));
  const given = phrasesIn(labFolder(slug), sourcesIn(labFolder(slug)).filter(isGiven));
  const isCode = (name: string) => !/(^|[/\\])(mutants|variants|no-ops)\b|\.test\.ts$/.test(name);
  const folder = solutionFolder(slug);
  const references = [...Map.groupBy(sourcesIn(folder).filter(isCode), dirname).values()].map(
    (names) => ({
      phrases: phrasesIn(folder, names).difference(given),
      text: textOf(
        folder,
        names.filter((name) => !givenFiles.includes(name)),
        slug,
      ),
    }),
  );
  return { given, references };
}

/** The files that differ from the skeleton, without their layout. */
function textOf(folder: string, names: readonly string[], slug: string): string {
  const read = (file: string) => (existsSync(file) ? readText(file).replace(/\s+/g, '') : '');
  const skeletons = languagesOf({ slug }).map((language) => skeletonFolder(slug, language));
  return names
    .flatMap((name) => {
      const text = read(join(folder, name));
      return skeletons.some((skeleton) => read(join(skeleton, basename(name))) === text)
        ? []
        : text;
    })
    .join('\n');
}

const knownPhrases = new Map<string, ReturnType<typeof readKnownPhrases>>();

/** @param folder the grader's copy of a submission */
export function fingerprintsOf(lab: Lab, folder: string): Fingerprints | undefined {
  const { given, references } = knownPhrases.get(lab.slug) ?? readKnownPhrases(lab);
  knownPhrases.set(lab.slug, { given, references });
  const isGiven = givenFileTest(lab);
  const names = sourcesIn(folder).filter((name) => !isGiven(name));
  const files = shapesOf(folder, names).map(([name, shape]) => {
    return { name, shape, phrases: new Set(phrasesOf(shape)).difference(given) };
  });
  const phrases = new Set(files.flatMap((file) => [...file.phrases]));
  if (phrases.size < EXACT_PHRASES_MIN) return undefined;
  const text = textOf(folder, names, lab.slug);
  const shares = references.map((reference) => {
    const { size } = reference.phrases;
    if (reference.text === text) return 1;
    return size < OWN_PHRASES_MIN ? 0 : reference.phrases.intersection(phrases).size / size;
  });
  const referencePercent = Math.floor(100 * Math.max(0, ...shares));
  const largeFiles = files.filter((file) => file.phrases.size >= OWN_PHRASES_MIN);
  const whole =
    phrases.size < OWN_PHRASES_MIN
      ? text
      : files
          .map(({ shape }) => shape)
          .sort()
          .join();
  const compared = largeFiles.length > 0 ? largeFiles : [{ name: 'all files', shape: whole }];
  return {
    files: Object.fromEntries(
      compared.map(({ name, shape }) => [name, hash('sha256', shape).slice(0, 16)]),
    ),
    ...(referencePercent >= REFERENCE_PERCENT_MIN && { referencePercent }),
  };
}

export interface Copies {
  readonly lab: string;
  readonly students: readonly string[];
  /** What they have in common, such as `the same raft.ts`. */
  readonly finding: string;
}

/** The members of a team share their code, which is no copy. */
export function findCopies(results: readonly ResultLine[]): Copies[] {
  return [...groupBy(results, ({ lab }) => [lab])].flatMap(([lab, labResults]) => {
    const namesOf = (group: readonly ResultLine[]) => group.map(({ student }) => student);
    const ofReference = groupBy(labResults, ({ fingerprints }) =>
      fingerprints?.referencePercent
        ? [`${fingerprints.referencePercent} % of a reference solution`]
        : [],
    );
    const sharedFiles = [
      ...groupBy(labResults, ({ fingerprints }) => [
        ...new Set(Object.values(fingerprints?.files ?? {})),
      ]),
    ].filter(
      ([, group]) =>
        new Set(group.map(({ team, uploadName, student }) => team ?? uploadName ?? student)).size >
        1,
    );
    const byStudents = groupBy(sharedFiles, ([, group]) => [namesOf(group).join('\n')]);
    const ofEachOther = [...byStudents.values()].map((files) => {
      const [, group = []] = files[0] ?? [];
      const names = Object.entries(group[0]?.fingerprints?.files ?? {})
        .filter(([, fingerprint]) => files.some(([shared]) => shared === fingerprint))
        .map(([name]) => name);
      return [`the same code in ${names.join(', ')}`, group] as const;
    });
    return [...ofReference, ...ofEachOther].map(([finding, group]) => {
      return { lab, students: namesOf(group), finding };
    });
  });
}
