/** The page of a history. It embeds the operations as data; `browser/` draws them. */
import { buildPage } from '../shared/build-page.ts';
import { type HistoryPageOptions, historyPageData } from './convert.ts';

/** Returns the HTML of the page. */
export async function buildHistoryPage(options: HistoryPageOptions): Promise<string> {
  const data = historyPageData(options);
  return buildPage({
    viewer: 'history',
    title: `${data.title}: ${data.verdict}`,
    noscript: 'This page draws a recorded history with JavaScript; please allow it.',
    data,
  });
}
