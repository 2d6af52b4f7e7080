/** Recognises the names that browsers, file managers and platforms give a second copy of a file. */
import { posix } from 'node:path';

/** Each matches the end of a name without its extension, and captures the copy's number. */
const SUFFIXES = [
  // Chrome, Firefox and Windows: `a (1)`, `a(1)`. Canvas may encode it as in a URL: `a+%281%29`.
  /[ _+]?(?:\(|%28)(\d+)(?:\)|%29)$/,
  // Safari, Canvas, Finder and Moodle: `a-1`, `a 2`, `a_1`.
  /[ _-](\d+)$/,
  // Finder, Windows and GNOME: `a copy`, `a - Copy`, `a (copy)`, `a (another copy)`.
  /(?: - | |_|-)(?:copy|kopie|copie|copia)$| \((?:\w+ )?copy(?: (\d+))?\)$/i,
];

/** The name with its last mark of a copy removed, and the number of that copy. */
function withoutMark(name: string): { name: string; number: number } | undefined {
  const { name: stem, ext } = posix.parse(name);
  if (stem.startsWith('Copy of ')) return { name: name.slice('Copy of '.length), number: 1 };
  const match = SUFFIXES.map((suffix) => suffix.exec(stem)).find((found) => found?.index);
  return match
    ? { name: stem.slice(0, match.index) + ext, number: Number(match[1] ?? 1) }
    : undefined;
}

/** The names of which this one may be a copy, nearest first: `a (1)-2.ts` gives `a (1).ts` and `a.ts`. */
export function originalNamesOf(name: string): string[] {
  const original = withoutMark(name)?.name;
  return original === undefined ? [] : [original, ...originalNamesOf(original)];
}

/** The file among `names` that stands for `wanted`: itself, or else its copy with the highest number. */
export function fileMeantAs(wanted: string, names: readonly string[]): string | undefined {
  if (names.includes(wanted)) return wanted;
  const ageOf = (name: string): number => {
    const original = name === wanted ? undefined : withoutMark(name);
    return original ? original.number + ageOf(original.name) : 0;
  };
  return names
    .filter((name) => originalNamesOf(name).includes(wanted))
    .sort((a, b) => ageOf(a) - ageOf(b))
    .at(-1);
}
