/** The browser entry point of the page that `lab view` writes. */
import { createElement } from '../../shared/browser/dom.ts';
import { readEmbedded } from '../../shared/browser/embedded.ts';
import type { RunPageData } from '../data.ts';
import { showRun } from './run-view.ts';

const element = document.body.appendChild(createElement('main'));
// A script beside the page may have set this; see `buildRunPageAndCode`.
const { faultlabCode } = globalThis as { faultlabCode?: RunPageData['code'] };
showRun(element, { code: faultlabCode, ...(await readEmbedded<RunPageData>('data')) });
// The benchmark and the tests wait for this attribute.
requestAnimationFrame(() => {
  document.documentElement.dataset.readyMs = String(performance.now());
});
