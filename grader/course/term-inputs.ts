/** All that the marks of a term are computed from, as plain data. */
import type { LateRules } from './late.ts';
import type { ResultLine } from './results.ts';
import type { ListedStudent } from './student.ts';
import type { TermLists } from './term-lists.ts';

export interface Term {
  /** The free late days of each student. */
  readonly lateDays: number;
  /** The assignments that have been graded, in the order of their deadlines. */
  readonly assignments: readonly GradedWork[];
  readonly lists: TermLists;
  /** Whether rosters are missing, so that the lists may name students whom nobody knows. */
  readonly isPartial?: boolean;
}

export interface GradedWork {
  readonly name: string;
  /** Missing if there is no deadline. */
  readonly rules?: LateRules | undefined;
  readonly students: readonly ListedStudent[];
  readonly results: readonly ResultLine[];
  /** The marks of a folder that lacks what is needed to compute them again. They stay as they are. */
  readonly settled?: ReadonlyMap<string, SettledMark>;
}

export interface SettledMark {
  /** Missing while it is pending. */
  readonly points: number | 'excused' | undefined;
  readonly maxPoints: number;
  readonly lateDays: number;
}
