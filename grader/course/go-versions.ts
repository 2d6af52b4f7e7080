/**
 * Distinguishes re-uploads of one Go file from different files with similar names. Two files in a
 * package cannot declare the same identifier, whereas two versions of a file nearly always do.
 */

/** Groups the versions of each file, in their order. */
export function groupGoVersions<File extends { readonly name: string }>(
  files: readonly File[],
  read: (file: File) => string,
): File[][] {
  const groups: { declared: ReadonlySet<string>; versions: File[] }[] = [];
  for (const file of files) {
    const names = declaredNames(read(file));
    const group =
      groups.find(({ versions }) => versions.some(({ name }) => name === file.name)) ??
      groups.find(({ declared }) => names.length === 0 || names.some((name) => declared.has(name)));
    if (group) group.versions.push(file);
    else groups.push({ declared: new Set(names), versions: [file] });
  }
  // A file with no declarations supersedes earlier uploads only if they are versions of one file.
  if (groups.filter(({ declared }) => declared.size > 0).length === 1) return [[...files]];
  return groups.map(({ versions }) => versions);
}

const DECLARATION = /^(?:func|type|var|const) (?:\((?:\w+ )?\*?(\w+)\b[^)]*\) ?)?(\w+)/;

/** The top-level identifiers of gofmt-formatted code. Methods are listed as `Type.method`. */
function declaredNames(code: string): string[] {
  const names: string[] = [];
  let isInBlock = false;
  for (const line of code.split('\n')) {
    if (/^[\w)]/.test(line)) isInBlock = /^(type|var|const) \(/.test(line);
    const match = (isInBlock ? /^\t(\w+)/ : DECLARATION).exec(line);
    if (match) names.push(match.slice(1).filter(Boolean).join('.'));
  }
  return names.filter((name) => name !== 'init' && name !== '_');
}
