/** Finds broken Markdown links in a tree of files: the repository, an export or the package. */
import { linksOf, makeExistsPredicate } from '../authoring/links.ts';
import { anchorsOf } from '../text/anchor.ts';

/** Returns a line for each relative link whose file or heading is not among `files`. */
export function deadLinks(files: readonly string[], read: (file: string) => string): string[] {
  const exists = makeExistsPredicate(files);
  const isPage = (file: string) => file.endsWith('.md');
  return files.filter(isPage).flatMap((page) =>
    linksOf(page, read(page)).flatMap(({ path, anchor }) => {
      if (!exists(path)) return [`${page}: there is no ${path}`];
      if (anchor === '' || !isPage(path) || anchorsOf(read(path)).has(anchor)) return [];
      return [`${page}: ${path} has no heading #${anchor}`];
    }),
  );
}
