/**
 * The page of a model and its counterexample. It embeds the specification and the model checker, so
 * the reader can branch off at any state without a server. `browser/` draws it.
 */
import { buildPage } from '../shared/build-page.ts';
import type { TlaPageData } from './data.ts';

/** Returns the HTML of the page. */
export function buildTlaPage(data: TlaPageData): Promise<string> {
  return buildPage({
    viewer: 'tla',
    title: 'TLA+',
    noscript: 'This page runs a specification with JavaScript; please allow it.',
    data,
    worker: 'worker.ts',
  });
}
