/** Chooses the column of a roster that says when a lab was handed in. */
import { course } from '../lab/catalog.ts';
import { assignmentOf, normalizeHeader, subjectOf } from './columns.ts';

/** Matches assignments that share a lab's topic but are not the lab, such as `Raft quiz`. */
const NON_LAB_ASSIGNMENT = /\b(quiz|exam|essay|paper|reading|report|survey|write ?up)s?\b/;

/** Picks the general time column, or else the one for this lab. Returns all if that is unclear. */
export function timeColumnsFor(
  header: readonly string[],
  indices: readonly number[],
  lab?: string,
): number[] {
  const titleAt = (i: number) => assignmentOf(header[i] ?? '') ?? '';
  const generalColumn = indices.find((i) => titleAt(i) === '');
  if (generalColumn !== undefined) return [generalColumn];
  if (lab === undefined) return [...indices];
  const bestMatches = [isNameOf, isSubjectOf, refersToLab]
    .map((matches) => indices.filter((i) => matches(titleAt(i), lab)))
    .find((columns) => columns.length > 0);
  return bestMatches?.length === 1 ? bestMatches : [...indices];
}

const compact = (text: string) => normalizeHeader(text).replaceAll(' ', '');
const isNameOf = (title: string, lab: string) => compact(title) === compact(lab);
const isSubjectOf = (title: string, lab: string) => subjectOf(title) === compact(lab);

/** `PA2 Raft Consensus` is about `raft`, but `KV Raft` is another lab. */
function refersToLab(title: string, lab: string): boolean {
  const longerSlugs = course
    .map(({ slug }) => slug)
    .filter((slug) => slug !== lab && mentions(slug, lab));
  return (
    mentions(title, lab) &&
    !NON_LAB_ASSIGNMENT.test(title) &&
    !longerSlugs.some((slug) => mentions(title, slug))
  );
}

/** Whether whole words of the text spell the slug, as `Map Reduce` spells `mapreduce`. */
const mentions = (text: string, slug: string) =>
  new RegExp(`\\b${[...compact(slug)].join(' ?')}\\b`).test(normalizeHeader(text));
