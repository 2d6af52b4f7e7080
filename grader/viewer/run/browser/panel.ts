/**
 * The panel below the finding: the selected event in full, its related events and the node's state.
 */
import { seconds } from '../../../results/text.ts';
import { differencesOf } from '../../../text/difference.ts';
import { appendSvg, canvasOf, createElement, linkButton } from '../../shared/browser/dom.ts';
import { numberOfEvent } from '../event-numbers.ts';
import { renderCode } from './code.ts';
import { drawSymbol } from './marks.ts';
import { LATE_MS } from './model.ts';
import { prettifyJson, type RunModel } from './run.ts';

const SHORTCUTS = [
  ['↓ ↑', 'next, previous event'],
  ['] [', 'of the same node'],
  ['c', 'the other end of a message or a call'],
  ['v', 'where the rule broke'],
  ['r', 'play the run up to that event, or pause'],
  ['p', 'dim what had no part in this event'],
  ['/', 'search for a text, or an event such as #12; n and N for the next and the previous hit'],
  ['o', 'only what the search finds'],
  ['m t d', 'messages, timers, disk on or off'],
] as const;

const CHANGE_CHARS_MAX = 120;
const CELL_CHARS_MAX = 24;
/** A longer value may wrap, so that five nodes fit. */
const WORD_CHARS_MAX = 9;
/** Of more nodes, those of the finding come first. */
const FITTING_NODES_MAX = 5;

const KIND_LABELS: Readonly<Record<string, string>> = {
  send: 'sends a message',
  deliver: 'receives a message',
  drop: 'never gets a message',
  discard: 'is not there for a message',
  call: 'is asked by its user',
  return: 'answers its user',
  emit: 'reports',
  change: 'has changed',
  state: 'has a new role',
  disk: 'disk',
  timer: 'timer',
  log: 'logs',
  note: 'the scenario says',
  fail: 'the rule broke',
  fault: 'a fault',
  calm: 'shrunk',
};

export function renderEvent(
  run: RunModel,
  selected: number,
  goTo: (event: number) => void,
  goToSource?: (location: string) => void,
): readonly HTMLElement[] {
  const event = run.events[selected];
  const parts: HTMLElement[] = [];
  if (event !== undefined) {
    const { atMs, lane, kind } = event;
    const name = run.data.nodes[lane ?? -1];
    const isStandIn = lane !== undefined && run.isStandIn(lane, selected);
    const node = name === undefined ? '' : isStandIn ? `the grader, as ${name}, ` : `${name} `;
    const description = KIND_LABELS[kind] ?? kind;
    const number = numberOfEvent(run.events, selected);
    const numberView = createElement('span', 'event-number', number ? `event #${number}` : '');
    parts.push(
      createElement(
        'h2',
        '',
        createElement('time', '', seconds(atMs)),
        ` ${node}${description} `,
        numberView,
      ),
    );
    // The violation is not repeated here, because the finding above shows it in full.
    if (kind !== 'fail') parts.push(createElement('pre', '', run.texts[selected] ?? ''));
    parts.push(...renderCode(run.data, selected, { goTo, goToSource }));
    for (const relatedEvent of run.relatedEvents(selected)) {
      const { kind, atMs: otherAtMs } = run.events[relatedEvent] ?? { kind: '', atMs: 0 };
      const label = `${RELATED_LABELS[kind] ?? kind} at ${seconds(otherAtMs)}`;
      parts.push(
        createElement(
          'p',
          'related',
          linkButton(label, () => goTo(relatedEvent)),
          ` ${formatDelay(otherAtMs - atMs, kind)}`,
        ),
      );
    }
    parts.push(
      ...(lane === undefined
        ? renderClusterState(run, selected)
        : renderNodeState(run, lane, selected)),
    );
  }
  return parts;
}

const RELATED_LABELS: Readonly<Record<string, string>> = {
  send: 'sent',
  deliver: 'delivered',
  drop: 'lost',
  discard: 'lost',
  call: 'asked',
  return: 'answered',
};

function formatDelay(ms: number, kind: string): string {
  const label = `${Math.abs(Math.round(ms * 10) / 10)} ms ${ms < 0 ? 'earlier' : 'later'}`;
  const isMessage = kind !== 'call' && kind !== 'return';
  return isMessage && Math.abs(ms) > LATE_MS ? `${label}, late` : label;
}

function renderNodeState(run: RunModel, node: number, selected: number): HTMLElement[] {
  const fields = run.stateAt(node, selected);
  if (fields.length === 0) return [];
  const table = createElement('table');
  for (const { name, value, previous, isChanged } of fields) {
    const cell = createElement('td');
    const texts = (previous === undefined ? [value] : [value, previous]).map(formatValue);
    const [after = '', before] = texts.length > 1 ? differencesOf(texts, CHANGE_CHARS_MAX) : texts;
    if (before !== undefined) cell.append(createElement('del', '', before), ' → ');
    cell.append(isChanged ? createElement('ins', '', after) : after);
    cell.title = texts[0] ?? '';
    table.append(
      createElement('tr', isChanged ? 'fresh' : '', createElement('td', '', name), cell),
    );
  }
  return [createElement('h2', '', `State of ${run.data.nodes[node]} after this event`), table];
}

/** For a cluster-wide event: the states of all nodes side by side. */
function renderClusterState(run: RunModel, selected: number): HTMLElement[] {
  const { nodes } = run.data;
  const states = nodes.map(
    (_, lane) => new Map(run.stateAt(lane, selected).map((f) => [f.name, f.value])),
  );
  const lanesWithState = [...nodes.keys()].filter((lane) => (states[lane]?.size ?? 0) > 0);
  const { evidenceLanes = [], nodes: storyLanes = [] } = run.data.finding ?? {};
  const rankOf = (lane: number) =>
    evidenceLanes.includes(lane) ? 0 : storyLanes.includes(lane) ? 1 : 2;
  if (lanesWithState.length > FITTING_NODES_MAX)
    lanesWithState.sort((a, b) => rankOf(a) - rankOf(b));
  const names = new Set(lanesWithState.flatMap((lane) => [...(states[lane]?.keys() ?? [])]));
  if (lanesWithState.length === 0) return [];
  const head = createElement(
    'tr',
    '',
    createElement('td'),
    ...lanesWithState.map((lane) => createElement('th', '', nodes[lane] ?? '')),
  );
  const rows = [...names].map((name) =>
    createElement(
      'tr',
      '',
      createElement('td', '', name),
      ...renderShortCells(lanesWithState.map((lane) => states[lane]?.get(name))),
    ),
  );
  return [
    createElement('h2', '', 'State of all nodes at this time'),
    createElement('table', 'all', head, ...rows),
  ];
}

function renderShortCells(values: readonly unknown[]): HTMLElement[] {
  const texts = values.map((value) =>
    typeof value === 'string' ? value : value === undefined ? '' : formatValue(value),
  );
  const shortTexts = differencesOf(texts.filter(Boolean), CELL_CHARS_MAX);
  return texts.map((title) => {
    const cell = createElement(
      'td',
      title.length > WORD_CHARS_MAX ? 'long' : '',
      title && (shortTexts.shift() ?? ''),
    );
    cell.title = title;
    return cell;
  });
}

const formatValue = (value: unknown) => prettifyJson(JSON.stringify(value) ?? 'nothing');

/** The keyboard shortcuts and the legend, collapsed by default. */
export function renderHelp(): HTMLElement {
  const details = createElement(
    'details',
    'help',
    createElement('summary', '', 'Keys and symbols'),
  );
  const keys = createElement('div', 'keys');
  for (const [key, description] of SHORTCUTS) {
    const line = createElement('div');
    for (const name of key.split(' ')) line.append(createElement('kbd', '', name), ' ');
    line.append(description);
    keys.append(line);
  }
  details.append(keys, renderLegend());
  return details;
}

function renderLegend(): HTMLElement {
  const list = createElement('div', 'legend');
  const addEntry = (label: string, drawIcon: (svg: SVGElement) => void) => {
    const line = createElement('div');
    const svg = appendSvg(line, 'svg', { width: 34, height: 16 });
    drawIcon(svg);
    line.append(label);
    list.append(line);
  };
  const arrowIcon = (classes: string) => (svg: SVGElement) => {
    const geometry = { x1: 2, y1: 8, x2: 32, y2: 8, 'marker-end': 'url(#head)' };
    appendSvg(svg, 'line', { class: `arrow ${classes}`, ...geometry });
  };
  const bandIcon = (classes: string) => (svg: SVGElement) =>
    void appendSvg(svg, 'rect', {
      class: `band ${classes}`,
      x: 6,
      y: 1,
      width: 22,
      height: 14,
      rx: 4,
    });
  const symbolIcon = (kind: string) => (svg: SVGElement) => drawSymbol(canvasOf(svg), kind, 17, 8);
  addEntry('a request', arrowIcon('delivered'));
  addEntry('a reply', arrowIcon('delivered reply'));
  addEntry(`late: more than ${LATE_MS} ms`, arrowIcon('late'));
  addEntry('a second copy', arrowIcon('copy'));
  addEntry('lost', (svg) => {
    appendSvg(svg, 'line', { class: 'arrow lost', x1: 2, y1: 8, x2: 22, y2: 8 });
    appendSvg(svg, 'path', { class: 'cross', d: 'M18 4l8 8m0 -8l-8 8' });
  });
  addEntry('leader, in the colour of its term', bandIcon('leader term1'));
  addEntry('candidate', bandIcon('candidate term1'));
  addEntry('down', bandIcon('down'));
  addEntry('paused', bandIcon('paused'));
  addEntry('played by the grader', bandIcon('stand-in'));
  addEntry(
    'cut off from some or all others',
    (svg) => void appendSvg(svg, 'line', { class: 'cut', x1: 17, x2: 17, y1: 0, y2: 16 }),
  );
  addEntry(
    'its clock is fast, slow or off',
    (svg) => void appendSvg(svg, 'line', { class: 'clock', x1: 17, x2: 17, y1: 0, y2: 16 }),
  );
  addEntry('crash, pause', symbolIcon('crash'));
  addEntry('start, resume', symbolIcon('boot'));
  addEntry('a new role, an output', symbolIcon('emit'));
  addEntry('a client asks, is answered', (svg) => {
    drawSymbol(canvasOf(svg), 'call', 9, 8);
    drawSymbol(canvasOf(svg), 'return', 24, 8);
  });
  return list;
}
