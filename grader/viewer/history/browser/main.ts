/** The script of a history's page: it lays out the frame, and tracks the chosen operation. */
import { plural } from '../../../results/text.ts';
import { createElement } from '../../shared/browser/dom.ts';
import { readEmbedded } from '../../shared/browser/embedded.ts';
import type { HistoryPageData, Timeline } from '../data.ts';
import { drawCycle } from './cycle.ts';
import { drawLanes } from './lanes.ts';
import { renderFinding, renderHelp, renderOperationDetails } from './panel.ts';

const data = await readEmbedded<HistoryPageData>('data');
const main = createElement('main', 'history');
const panel = createElement('aside', 'panel');
const countLabel = createElement('span', 'count');

function showTimeline(timeline: Timeline): void {
  const { operations, operationCount } = timeline;
  const details = createElement('section', 'event');
  details.tabIndex = 0;
  details.ariaLive = 'polite';
  let selectedIndex = 0;
  const select = (operation: number) => {
    if (operations[operation] === undefined) return;
    selectedIndex = operation;
    lanes.highlight(operation);
    details.replaceChildren(...renderOperationDetails(timeline, operation));
  };
  const lanes = drawLanes(timeline, select);
  const highlightedIndices = operations.flatMap(({ role }, i) => (role === undefined ? [] : i));
  lanes.element.tabIndex = 0;
  lanes.element.role = 'group';
  lanes.element.ariaLabel = 'the operations of each client';
  lanes.element.addEventListener('keydown', (event) => {
    const target = {
      ArrowLeft: selectedIndex - 1,
      ArrowRight: selectedIndex + 1,
      Home: 0,
      End: operations.length - 1,
      m: highlightedIndices.find((i) => i > selectedIndex) ?? highlightedIndices[0],
    }[event.key];
    if (target === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    select(target);
  });
  main.replaceChildren(
    ...(data.cycle ? [drawCycle(data.cycle, timeline, select)] : []),
    lanes.element,
  );
  panel.replaceChildren(renderFinding(data, timeline, select), details, renderHelp(timeline));
  const rangeLabel = highlightedIndices.length > 0 ? 'around the proof' : 'from the start';
  countLabel.textContent =
    operations.length < operationCount
      ? `${operations.length} of ${operationCount} operations, ${rangeLabel}`
      : plural(operationCount, 'operation');
  select(
    Math.max(
      0,
      operations.findLastIndex(({ role }) => role === 'culprit'),
    ),
  );
}

function createKeySelector(): (HTMLElement | string)[] {
  const { timelines, keyCount } = data;
  if (keyCount === 1 && timelines[0]?.key === '') return [];
  const options = timelines.map(({ key }) => createElement('option', '', key));
  const select = createElement('select', '', ...options);
  select.addEventListener('change', () => showTimeline(timelines[select.selectedIndex]!));
  const truncationNote =
    timelines.length < keyCount ? `${timelines.length} of ${keyCount} keys drawn` : '';
  return [createElement('label', '', 'Key ', select), truncationNote];
}

document.body.classList.add('viewer', 'history-view');
document.body.append(
  createElement(
    'header',
    data.verdict === 'ok' ? 'passed' : data.verdict,
    createElement('h1', '', createElement('span', 'verdict', data.verdict), data.title),
    countLabel,
  ),
  createElement('nav', 'bar', ...createKeySelector()),
  main,
  panel,
);
showTimeline(data.timelines[0] ?? { key: '', operations: [], operationCount: 0, annotations: [] });
main.querySelector<HTMLElement>('.lanes')?.focus({ preventScroll: true });
document.documentElement.dataset.readyMs = performance.now().toFixed();
