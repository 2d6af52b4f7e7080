/** The page of one run. It embeds the events as data; `browser/` draws them. */
import { buildPage } from '../shared/build-page.ts';
import { type RunPageOptions, runPageData } from './convert.ts';

export type { RunPageOptions };

/** Returns the HTML of the page. */
export async function buildRunPage(options: RunPageOptions): Promise<string> {
  const data = runPageData(options);
  return buildPage({
    viewer: 'run',
    title: `${data.scenario} ${data.title}: ${data.lab}, seed ${data.seed}`,
    noscript: 'This page draws a recorded run with JavaScript; please allow it.',
    data,
  });
}
