/**
 * Shows the finding at the top of the panel: rule, evidence, story, question and replay command.
 */

import { formatBareSeconds } from '../../../results/text.ts';
import { appendSvg, createElement, linkButton } from '../../shared/browser/dom.ts';
import type { PageEntry, RunPageData, RunPageOperation } from '../data.ts';
import { timelineRowsOf } from '../timeline-rows.ts';
import { renderChart } from './chart.ts';

const PROGRAM_NAMES = {
  reference: 'a correct program',
  mutant: 'a program with a bug',
  skeleton: 'the program that you are given',
};

export function renderFinding(data: RunPageData, goTo: (event: number) => void): HTMLElement {
  const { finding, figure, verdict, command, shrunk } = data;
  const card = createElement('section', `finding ${verdict}`);
  card.tabIndex = 0;
  const chartViews = data.chart ? [renderChart(data.chart)] : [];
  const addEntry = (label: string, ...value: (string | Node)[]) =>
    card.append(createElement('h2', '', label), createElement('div', 'value', ...value));
  if (figure !== undefined) {
    const origin = `The figure shows a few events of this run of ${PROGRAM_NAMES[figure.program]}.`;
    card.append(createElement('p', '', origin));
    addEntry('In the figure', renderTimeline(figure.stops, goTo));
  } else if (finding === undefined)
    card.append(createElement('p', '', 'No rule was broken in this run.'));
  else {
    const { rule, evidence, lookAt, drawing, steps, story, counterexample } = finding;
    card.append(createElement('p', 'rule', ...renderRule(rule)));
    addEntry('Evidence', evidence);
    if (counterexample.length > 0) card.append(renderCounterexample(counterexample, goTo));
    card.append(...chartViews);
    // Beside a counterexample, the terminal's drawing mostly repeats it.
    if (drawing !== '' && counterexample.length > 0)
      card.append(
        createElement(
          'details',
          '',
          createElement('summary', '', 'As text'),
          renderTextDiagram(drawing),
        ),
      );
    else if (drawing !== '') card.append(renderTextDiagram(drawing));
    if (steps !== undefined) addEntry(steps.title, renderTimeline(steps.entries, goTo));
    if (story.length > 0) addEntry('Story', renderTimeline(story, goTo));
    if (lookAt !== undefined) card.append(createElement('p', 'question', lookAt));
  }
  if (finding === undefined) card.append(...chartViews);
  if (shrunk !== undefined) addEntry('Shrunk', shrunk);
  if (command !== '')
    addEntry('Replay', createElement('code', '', command), createCopyButton(command));
  return card;
}

/** A drawing may scroll sideways, so the keyboard must be able to reach it. */
function renderTextDiagram(text: string): HTMLElement {
  const view = createElement('pre', 'drawing', text);
  view.tabIndex = 0;
  return view;
}

/** Renders `Name (source): what must hold` with the name in bold. */
function renderRule(rule: string): (string | Node)[] {
  const colon = rule.indexOf(': ');
  if (colon < 0 || colon > 60) return [createElement('strong', '', rule)];
  return [
    createElement('strong', '', rule.slice(0, colon)),
    createElement('br'),
    rule.slice(colon + 2),
  ];
}

function renderTimeline(entries: readonly PageEntry[], goTo: (event: number) => void): HTMLElement {
  const items = timelineRowsOf(entries).map(({ time, text, event }) => {
    const label = event === undefined ? text : linkButton(text, () => goTo(event));
    return createElement('li', '', createElement('time', '', time), label);
  });
  return createElement('ol', 'story', ...items);
}

function createCopyButton(text: string): HTMLElement {
  const button = linkButton('copy', async () => {
    await navigator.clipboard?.writeText(text).catch(() => {});
    button.textContent = 'copied';
  });
  return button;
}

const WIDTH_PX = 400;
const LANE_PX = 26;
const CHAR_PX = 6.7;
const BAR_MIN_PX = 16;
const OPERATIONS_MAX = 12;

/** Draws the operations that cannot all be legal: one lane per client, time from left to right. */
function renderCounterexample(
  counterexample: readonly RunPageOperation[],
  goTo: (event: number) => void,
): HTMLElement {
  const culprit = counterexample.findIndex(({ isCulprit }) => isCulprit);
  const end =
    culprit < 0
      ? counterexample.length
      : Math.max(OPERATIONS_MAX, Math.min(counterexample.length, culprit + OPERATIONS_MAX / 2));
  const visibleOperations = counterexample.slice(Math.max(0, end - OPERATIONS_MAX), end);
  const clients = [...new Set(visibleOperations.map(({ client }) => client))];
  const times = [
    ...new Set(
      visibleOperations.flatMap(({ fromMs, toMs }) =>
        toMs === undefined ? [fromMs] : [fromMs, toMs],
      ),
    ),
  ];
  times.sort((a, b) => a - b);
  // The axis preserves order but not duration: all instants are evenly spaced.
  const leftPx = 6 + CHAR_PX * Math.max(...clients.map(({ length }) => length));
  const x = (time: number) =>
    leftPx + ((WIDTH_PX - leftPx - 32) * times.indexOf(time)) / Math.max(1, times.length - 1);
  const height = clients.length * LANE_PX + 6;
  const figure = createElement('figure', 'core');
  const svg = appendSvg(figure, 'svg', {
    viewBox: `0 0 ${WIDTH_PX} ${height}`,
    role: 'img',
    'aria-label': 'the operations of the list below, over time',
  });
  for (const [lane, client] of clients.entries()) {
    const y = lane * LANE_PX + LANE_PX / 2 + 3;
    appendSvg(svg, 'text', { x: 0, y: y + 4 }, client);
    appendSvg(svg, 'line', { class: 'axis', x1: leftPx - 4, x2: WIDTH_PX, y1: y, y2: y });
  }
  // A bar has room for its number even if it takes no time, and may push the next one aside.
  const nextBarXByClient = new Map<string, number>();
  for (const [number, { client, fromMs, toMs, isCulprit }] of visibleOperations.entries()) {
    const y = clients.indexOf(client) * LANE_PX + 6;
    const left = Math.max(x(fromMs), nextBarXByClient.get(client) ?? 0);
    const width = Math.max(BAR_MIN_PX, (toMs === undefined ? WIDTH_PX - 4 : x(toMs)) - left);
    nextBarXByClient.set(client, left + (toMs === undefined ? BAR_MIN_PX : width));
    const classes = `bar ${isCulprit ? 'culprit' : ''} ${toMs === undefined ? 'open' : ''}`;
    appendSvg(svg, 'rect', { class: classes, x: left, y, width, height: LANE_PX - 6, rx: 5 });
    appendSvg(
      svg,
      'text',
      { class: 'number', x: left + (toMs === undefined ? BAR_MIN_PX : width) / 2, y: y + 14 },
      String(number + 1),
    );
  }
  const list = createElement('ol', 'operations');
  for (const { client, text, fromMs, toMs, isCulprit, call } of visibleOperations) {
    const item = createElement('li', isCulprit ? 'culprit' : '');
    const label = `${client} ${text}`;
    item.append(call === undefined ? label : linkButton(label, () => goTo(call)));
    const end = toMs === undefined ? 'never answered' : formatBareSeconds(toMs);
    item.append(
      createElement('time', '', ` ${formatBareSeconds(fromMs)} – ${end}`),
      isCulprit ? ' ✗' : '',
    );
    list.append(item);
  }
  figure.append(list);
  if (visibleOperations.length < counterexample.length)
    figure.append(
      `${visibleOperations.length} of ${counterexample.length} operations; the diagram marks all.`,
    );
  return figure;
}
