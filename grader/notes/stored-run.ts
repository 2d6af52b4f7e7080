/**
 * A run as a note stores it: the data of the viewer's page, without code. It plays without the
 * program that made it, and so also after that has changed.
 */
import type { RunToReplay } from '../grading/replay-run.ts';
import type { PageEvent, RunPageData } from '../viewer/run/data.ts';

export interface StoredRun extends Omit<RunPageData, 'code'> {
  readonly version: 1;
  /** `cause` is the index of the event that the node was handling. */
  readonly events: readonly (PageEvent & { readonly cause?: number | undefined })[];
  /** Events are missing before its end, so nothing can be told about their order. */
  readonly isExcerpt?: boolean;
}

/** A run that passes is kept until shortly after `untilMs`. */
export type RunToStore = RunToReplay & { readonly untilMs?: number | undefined };

export function toStoredRun({ code, ...data }: RunPageData): StoredRun {
  const events = data.events.map(({ location, ...event }) => event);
  return { version: 1, ...data, command: '', events };
}

/** Undefined if the text is no stored run. Code that somebody has put into the file is dropped. */
export function parseStoredRun(text: string | undefined): StoredRun | undefined {
  try {
    const run: StoredRun = JSON.parse(text ?? '');
    const isRun = run.version === 1 && run.nodes.length > 0 && run.events[run.initialEvent];
    return isRun ? toStoredRun(run) : undefined;
  } catch {
    return undefined;
  }
}
