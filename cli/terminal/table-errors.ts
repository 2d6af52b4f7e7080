/** Turns a mistake in a roster, or in another table of a course, into a usage error. */
import { RosterError } from '../../grader/course/roster-error.ts';
import { UsageError } from './errors.ts';

/** @param file what a `RosterError` is about, unless it says so itself */
export async function withUsageErrors<T>(action: () => Promise<T>, file = ''): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    const subject = error.message.startsWith('--') ? '' : (error.file ?? file);
    const advice =
      error.advice ??
      'give a folder with one folder per student, or a CSV file with a column student';
    throw new UsageError({ problem: [subject, error.message].filter(Boolean).join(': '), advice });
  }
}
