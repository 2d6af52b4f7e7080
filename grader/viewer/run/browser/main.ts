/**
 * The browser entry point of a run's page: filters on top, the diagram, and the finding beside it.
 */

import { createElement } from '../../shared/browser/dom.ts';
import { readEmbedded } from '../../shared/browser/embedded.ts';
import type { RunPageData } from '../data.ts';
import { Diagram } from './diagram.ts';
import { findingView } from './finding.ts';
import { Minimap } from './minimap.ts';
import {
  arrowsOf,
  bandsOf,
  GROUPS,
  type Group,
  methodsOf,
  operationsOf,
  type RowFilter,
  Rows,
} from './model.ts';
import { eventView, helpView } from './panel.ts';
import { Player } from './player.ts';
import { RunModel } from './run.ts';
import { StatePictureView } from './state-picture.ts';

/** With more lanes than this, there is no space left for the text of events. */
const NODES_MAX = 10;

const data = await readEmbedded<RunPageData>('data');
const run = new RunModel(data);
/** Timers and disk operations are hidden at first. In a run without messages, the disk is shown. */
const groups = new Set<Group>(['messages', 'clients', 'faults', 'states', 'outputs']);
if (data.events.every(({ messageId }) => messageId === undefined)) groups.add('disk');
const nodes = initialNodes();
let method = '';
let query = '';
let showsOnlyMatches = false;
let isPastShown = false;
let selected = data.start;
let view = viewOf();

const detail = createElement('section', 'event');
detail.setAttribute('aria-live', 'polite');
const count = createElement('span', 'count');
const search = createElement('input');
const diagram = new Diagram(run, laneHeaders(), {
  choose: selectEvent,
  scroll: () => minimap.showViewport(diagram.visibleRows),
});
const statePicture = data.frames && new StatePictureView(data.frames);
const player = new Player(advance);
const minimap = new Minimap(run, (row) => diagram.scrollTo(row));

/** All nodes, or in a large cluster only those that the finding mentions. */
function initialNodes(): Set<number> {
  const all = [...data.nodes.keys()];
  const mentionedNodes = data.finding?.nodes ?? [];
  return new Set(all.length > NODES_MAX && mentionedNodes.length > 0 ? mentionedNodes : all);
}

/** Computes everything that is independent of the selected event. */
function viewOf() {
  const matches = new Set<number>();
  if (query !== '')
    for (const [i, text] of run.texts.entries())
      if (text.toLowerCase().includes(query)) matches.add(i);
  const only = showsOnlyMatches && query !== '' ? { only: matches } : {};
  const filter: RowFilter = { groups, nodes, method, ...only };
  const rows = new Rows(run, filter);
  const arrows = arrowsOf(run, rows);
  return {
    rows,
    arrows,
    bands: bandsOf(run, rows),
    operations: operationsOf(run, rows),
    matches,
  };
}

/** Redraws after a filter has changed. */
function refresh(): void {
  view = viewOf();
  showView();
  diagram.reveal(selected);
}

function showView(): void {
  const { rows, bands, matches } = view;
  const visibleMatches = [...matches].filter((i) => rows.has(i)).length;
  const hits = query === '' ? '' : `${visibleMatches} found, `;
  // The violation has a row, but is not counted as an event of the run.
  const violationRowCount = data.finding === undefined ? 0 : 1;
  const visibleCount = rows.length - (rows.has(data.start) ? violationRowCount : 0);
  count.textContent = `${hits}${visibleCount} of ${data.events.length - violationRowCount} events`;
  minimap.draw(rows, bands, matches);
  show();
}

function show(): void {
  const past = isPastShown ? run.pastOf(selected) : undefined;
  diagram.show({ ...view, past, selected, nodes });
  minimap.showViewport(diagram.visibleRows);
  statePicture?.show(run.lastChangeOf(selected));
  detail.replaceChildren(...eventView(run, selected, selectEvent));
}

function selectEvent(event: number): void {
  selected = event;
  show();
  diagram.reveal(event);
}

function chip(label: string, isOn: boolean, id: string, change: (isOn: boolean) => void) {
  const box = createElement('input');
  box.type = 'checkbox';
  box.id = id;
  box.checked = isOn;
  box.addEventListener('change', () => change(box.checked));
  return createElement('label', 'chip', box, createElement('span', '', label));
}

/** Returns a checkbox handler that adds `item` to `set` or removes it. */
function toggleMember<T>(set: Set<T>, item: T): (isOn: boolean) => void {
  return (isOn) => {
    if (isOn) set.add(item);
    else set.delete(item);
    refresh();
  };
}

function laneHeaders(): HTMLElement[] {
  return data.nodes.map((node, lane) => {
    const head = chip(node, true, `node-${node}`, toggleMember(nodes, lane));
    head.title = `show or hide the events of ${node}`;
    return head;
  });
}

function header(): HTMLElement {
  const verdict = `${data.verdict === 'passed' ? '✓' : '✗'} ${data.verdict}`;
  const title = createElement(
    'h1',
    '',
    createElement('span', 'verdict', verdict),
    `${data.scenario}  ${data.title}`,
  );
  return createElement(
    'header',
    data.verdict,
    title,
    createElement('span', 'where', `${data.lab}, seed ${data.seed}`),
  );
}

function toolbar(): HTMLElement {
  const kinds = new Set(data.events.map(({ kind }) => kind));
  const isPresent = (group: Group) => GROUPS[group].some((kind) => kinds.has(kind));
  const chips = (Object.keys(GROUPS) as Group[])
    .filter(isPresent)
    .map((group) => chip(group, groups.has(group), `show-${group}`, toggleMember(groups, group)));
  const select = createElement('select');
  select.id = 'method';
  select.title = 'kind of message';
  for (const name of ['', ...methodsOf(data)]) select.add(new Option(name || 'all messages', name));
  select.addEventListener('change', () => {
    method = select.value;
    refresh();
  });
  search.type = 'search';
  search.placeholder = 'search  /';
  search.setAttribute('aria-label', 'search in all events');
  search.addEventListener('input', () => {
    query = search.value.toLowerCase();
    refresh();
    if (query !== '') selectNextMatch(selected - 1);
  });
  search.addEventListener('keydown', (event) => {
    if (event.key === 'Enter') selectNextMatch(selected);
    if (event.key === 'Escape') diagram.element.focus();
  });
  const only = chip('only found', false, 'only', (isOn) => {
    showsOnlyMatches = isOn;
    refresh();
  });
  const past = chip('what led here', false, 'past', (isOn) => {
    isPastShown = isOn;
    show();
  });
  past.title = 'dims every event that cannot have had a part in the chosen one';
  return createElement(
    'div',
    'bar',
    createElement('div', 'chips', ...chips),
    select,
    search,
    only,
    past,
    player.button,
    count,
  );
}

/** Selects the nearest row before or after the selected one for which `wanted` holds. */
function step(by: 1 | -1, wanted: (event: number) => boolean = () => true): void {
  const { events } = view.rows;
  const at = view.rows.at(selected);
  const here = by === 1 && !view.rows.has(selected) ? at - 1 : at;
  for (let row = here + by; row >= 0 && row < events.length; row += by) {
    const event = events[row] as number;
    if (!wanted(event)) continue;
    selectEvent(event);
    return;
  }
}

/** Selects the next event that changes the picture, or else the next row. Returns false at the end. */
function advance({ isFirst }: { isFirst: boolean }): boolean {
  const isShown = (i: number) =>
    i === data.start || (statePicture?.changesAt(i) ?? view.rows.has(i));
  // Playing stops at the violation. From there or later it begins again.
  const from = isFirst && selected >= data.start ? 0 : selected + 1;
  let next = from;
  while (next < data.start && !isShown(next)) next++;
  selectEvent(next);
  return next < data.start;
}

function selectNextMatch(after: number): void {
  const hits = [...view.matches].filter((i) => view.rows.has(i));
  const next = hits.find((i) => i > after) ?? hits[0];
  if (next !== undefined) selectEvent(next);
}

const press = (id: string) => document.querySelector<HTMLInputElement>(`#${id}`)?.click();
const sameNode = (i: number) => run.events[i]?.lane === run.events[selected]?.lane;
const isMatch = (i: number) => view.matches.has(i);
const ACTIONS: Readonly<Record<string, () => void>> = {
  ArrowDown: () => step(1),
  j: () => step(1),
  ArrowUp: () => step(-1),
  k: () => step(-1),
  ']': () => step(1, sameNode),
  '[': () => step(-1, sameNode),
  c: () => {
    const [other] = run.related(selected);
    if (other !== undefined) selectEvent(other);
  },
  v: () => selectEvent(data.start),
  n: () => selectNextMatch(selected),
  N: () => step(-1, isMatch),
  p: () => press('past'),
  r: () => player.toggle(),
  o: () => press('only'),
  m: () => press('show-messages'),
  t: () => press('show-timers'),
  d: () => press('show-disk'),
  '/': () => search.focus(),
  '?': () => document.querySelector('details')?.toggleAttribute('open'),
};

document.addEventListener('keydown', (event) => {
  const { target } = event;
  const isField = target instanceof HTMLInputElement && target.type === 'search';
  const action = ACTIONS[event.key];
  const isInFormControl = isField || target instanceof HTMLSelectElement;
  if (isInFormControl || event.ctrlKey || event.metaKey || event.altKey || action === undefined)
    return;
  event.preventDefault();
  action();
});

const panel = createElement('aside', 'panel', findingView(data, selectEvent), detail, helpView());
const stage = createElement('div', 'stage', diagram.element, statePicture?.element ?? '');
document.body.append(header(), toolbar(), stage, minimap.element, panel);
showView();
diagram.reveal(selected, 0.7);
minimap.showViewport(diagram.visibleRows);
new ResizeObserver(() => minimap.draw(view.rows, view.bands, view.matches)).observe(
  minimap.element,
);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', showView);
diagram.element.focus();
// The benchmark and the tests wait for this attribute.
requestAnimationFrame(() => {
  document.documentElement.dataset.readyMs = String(performance.now());
});
