/** Checks a recorder or a plain history for consistency, and keeps the data for its HTML page. */

import { requestOf } from '../checkers/check-request.ts';
import type { Claim } from '../checkers/claim.ts';
import { judgeRequest } from '../checkers/judge.ts';
import type { RecordedHistory } from '../checkers/validate.ts';
import type { HistoryPageOptions } from '../viewer/history/convert.ts';
import { Recorder } from './recorder.ts';

export type Recorded = RecordedHistory | Recorder;

export type JudgedHistory = Omit<HistoryPageOptions, 'title'>;

const showMs = (ms: number) => `${ms.toFixed(3)} ms`;

export function judgeRecorded(recorded: Recorded, claim: Claim): JudgedHistory {
  const question =
    recorded instanceof Recorder
      ? requestOf(recorded.history, { showTime: showMs, ...claim })
      : requestOf(recorded, claim);
  const annotations = recorded instanceof Recorder ? recorded.annotations : [];
  return { question, judgement: judgeRequest(question), annotations };
}

export async function pageOf(judged: JudgedHistory, title: string): Promise<string> {
  // The page is bundled by esbuild, which a test that passes need not load.
  const { buildHistoryPage } = await import('../viewer/history/page.ts');
  return buildHistoryPage({ ...judged, title });
}

/** Judges a history, and returns its page as one self-contained HTML document. */
export async function drawHistory(
  history: Recorded,
  claim: Claim,
  { title = 'history' }: { readonly title?: string } = {},
): Promise<string> {
  return pageOf(judgeRecorded(history, claim), title);
}
