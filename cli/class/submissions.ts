/** Finds the submissions in a folder, and turns a failed search into a usage error. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { course } from '../../grader/lab/catalog.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import {
  findSubmissions,
  type Submission,
  type SubmissionSearch,
} from '../../grader/submission/find.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

export type { Submission };

/**
 * The path is a submission, or a folder that contains some, such as `work/`, a repository or an
 * unpacked archive.
 *
 * @throws {UsageError} if there is no submission, or its lab cannot be determined
 */
export async function submissionsIn(path: string, slug?: string): Promise<readonly Submission[]> {
  const folder = resolve(path);
  const name = JSON.stringify(sanitizeLine(displayPath(folder)));
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
    const what = `${name} is ${existsSync(folder) ? 'a file' : 'missing'}`;
    throw new UsageError({ what, todo: 'give the folder of a submission' });
  }
  const wanted = slug === undefined ? undefined : await findLab(slug).load();
  const labs = await Promise.all(course.map((entry) => entry.load()));
  const search = findSubmissions(folder, labs, wanted);
  if (search.type === 'found') return search.submissions;
  throw new UsageError(describeSearchFailure(name, search, wanted));
}

const abbreviateList = (names: readonly string[], max = 3) => {
  const listed = names.slice(0, max).map((name) => sanitizeLine(name, 60));
  return names.length > max
    ? `${listed.join(', ')} and ${names.length - max} more`
    : listed.join(', ');
};

function describeSearchFailure(
  name: string,
  search: Exclude<SubmissionSearch, { type: 'found' }>,
  wanted?: Lab,
) {
  if (search.type === 'unclear') {
    const location = search.folder === '.' ? name : `${sanitizeLine(search.folder)} in ${name}`;
    const what = `${location} could belong to several labs: ${search.labs.join(', ')}`;
    return { what, todo: `say which with --lab, such as --lab ${search.labs[0]}` };
  }
  if (search.type === 'twice') {
    const what = `${name} holds ${search.lab} more than once: in ${abbreviateList(search.folders, 5)}`;
    return { what, todo: 'keep one of them, or give its folder' };
  }
  if (search.type === 'other') {
    const what = `${name} has no ${wanted?.slug}: ${sanitizeLine(search.folder)} is ${search.labs.join(' or ')}`;
    return { what, todo: 'give the folder itself if it is the right one after all' };
  }
  const { files, links } = search;
  const archive = files.find((file) => /\.(zip|t?gz|tar|7z|rar)$/i.test(file));
  const problem = wanted === undefined ? 'holds no lab' : `has no ${wanted.entry}`;
  if (links.length > 0) {
    const what = `${name} ${problem}, but links, which are not followed: ${abbreviateList(links)}`;
    return { what, todo: 'hand in the files themselves' };
  }
  const contents = files.length === 0 ? 'it has no files' : `it has ${abbreviateList(files)}`;
  return {
    what: `${name} ${problem}: ${contents}`,
    todo: archive
      ? `unpack ${sanitizeLine(archive)} first`
      : 'give a folder that holds the files of a lab, such as raft.ts',
  };
}
