/** Reads a class with its term, and says what was read, before anything is done with it. */
import { describeDeadline } from '../../grader/course/roster-summary.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatRosterSummary, loadRoster } from './roster.ts';
import { OpenTerm } from './term.ts';

type ClassOptions = Parameters<typeof loadRoster>[1] & Parameters<typeof OpenTerm.open>[0];

/** @throws {UsageError} */
export async function readClass(ui: Ui, path: string, options: ClassOptions) {
  const openTerm = await OpenTerm.open(options);
  const roster = await loadRoster(path, { ...options, ...openTerm.rosterOptions });
  const termsOf = await openTerm.deadlinesIn(roster);
  const { summary, deadline, students, uploadSummary } = roster;
  const deadlineSummary = deadline ? describeDeadline(deadline, students, termsOf) : [];
  // Merging has no download, and so nothing to say about it.
  const lines = [...summary, ...deadlineSummary, ...(options.storedMatches ? [] : uploadSummary)];
  ui.err(...formatRosterSummary(lines));
  return { openTerm, roster, termsOf };
}
