/** The page of one run. It embeds the events as data; `browser/` draws them. */
import { buildPage } from '../shared/build-page.ts';
import { type RunPageOptions, runPageData } from './convert.ts';
import { originOf, type RunPageData } from './data.ts';

export type { RunPageOptions };

/** Returns the HTML of the page. */
export const buildRunPage = (options: RunPageOptions): Promise<string> =>
  pageOf(runPageData(options));

/**
 * A page that holds no code, so that it can be passed on. It shows the code as long as `script`
 * lies beside it under the given name.
 */
export async function buildRunPageAndCode(options: RunPageOptions, scriptName: string) {
  const { code, ...data } = runPageData(options);
  const script = `globalThis.faultlabCode = ${JSON.stringify(code)};\n`;
  return { html: await pageOf(data, scriptName), script };
}

export function pageOf(data: RunPageData, companion?: string): Promise<string> {
  return buildPage({
    viewer: 'run',
    title: `${data.scenario} ${data.title}: ${originOf(data)}`,
    noscript: 'This page draws a recorded run with JavaScript; please allow it.',
    data,
    companion,
  });
}
