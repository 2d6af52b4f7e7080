/** The rows in which every page lists the steps or the story of a finding. */
import { formatBareSeconds } from '../../results/text.ts';
import type { PageEntry } from './data.ts';

export const timelineRowsOf = (entries: readonly PageEntry[]) =>
  entries.flatMap(({ atMs, text, event, omittedBefore }) => [
    ...(omittedBefore ? [{ time: '⋮', text: `${omittedBefore} more`, event: undefined }] : []),
    { time: formatBareSeconds(atMs), text, event },
  ]);
