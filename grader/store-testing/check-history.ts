/** Checks a recorder or a plain history for consistency, and keeps the data for its HTML page. */

import { type CheckSpec, type RecordedHistory, requestOf, runChecker } from '../checkers/index.ts';
import type { HistoryPageOptions } from '../viewer/history/convert.ts';
import { Recorder } from './recorder.ts';

export type HistorySource = RecordedHistory | Recorder;

export type CheckedHistory = Omit<HistoryPageOptions, 'title'>;

const formatMs = (ms: number) => `${ms.toFixed(3)} ms`;

export function checkRecordedHistory(source: HistorySource, spec: CheckSpec): CheckedHistory {
  const request =
    source instanceof Recorder
      ? requestOf(source.history, { showTime: formatMs, ...spec })
      : requestOf(source, spec);
  const annotations = source instanceof Recorder ? source.annotations : [];
  return { request, checkerResult: runChecker(request), annotations };
}

export async function renderHistoryPage(
  checkedHistory: CheckedHistory,
  title: string,
): Promise<string> {
  // The page is bundled by esbuild, which a test that passes need not load.
  const { buildHistoryPage } = await import('../viewer/history/page.ts');
  return buildHistoryPage({ ...checkedHistory, title });
}

/** Judges a history, and returns its page as one self-contained HTML document. */
export async function drawHistory(
  history: HistorySource,
  spec: CheckSpec,
  { title = 'history' }: { readonly title?: string } = {},
): Promise<string> {
  return renderHistoryPage(checkRecordedHistory(history, spec), title);
}
