/**
 * The whole view of a run: filters on top, the diagram with the state diagram, and the finding
 * beside it. The page of `lab view` and the application both show it.
 */
import { createElement } from '../../shared/browser/dom.ts';
import { firstShownEvent, lastChangeOf, originOf, type RunPageData } from '../data.ts';
import { scrollCode } from './code.ts';
import {
  createFocusToggles,
  createGroupToggles,
  createLaneControls,
  createMethodSelect,
  createSearchField,
  type LaneControls,
} from './controls.ts';
import { Diagram } from './diagram.ts';
import { type Filters, initialFilters, layoutOf, type RunLayout } from './filters.ts';
import { renderFinding } from './finding.ts';
import { diagramAt } from './frames.ts';
import { Minimap } from './minimap.ts';
import { renderEvent, renderHelp } from './panel.ts';
import { PendingView } from './pending-view.ts';
import { Player } from './player.ts';
import { RunModel } from './run.ts';
import { StateDiagramView } from './state-diagram.ts';

export interface RunViewOptions {
  /** The index of the event to begin with. @default the first wrong step, or where the rule broke */
  readonly selectedEvent?: number | undefined;
  readonly onSelect?: ((event: number) => void) | undefined;
  /** Makes the line of an event, such as `raft.ts:41`, a link. */
  readonly onGoToSource?: ((location: string) => void) | undefined;
}

/**
 * Fills `element` with the view, which handles key presses for the whole page. Returns a cleanup
 * function.
 */
export function showRun(
  element: HTMLElement,
  data: RunPageData,
  options: RunViewOptions = {},
): () => void {
  const view = new RunView(element, data, options);
  return () => view.remove();
}

class RunView {
  readonly #element: HTMLElement;
  readonly #run: RunModel;
  readonly #filters: Filters;
  readonly #onSelect: RunViewOptions['onSelect'];
  readonly #onGoToSource: RunViewOptions['onGoToSource'];
  readonly #diagram: Diagram;
  readonly #lanes: LaneControls;
  readonly #minimap: Minimap;
  readonly #pending: PendingView;
  readonly #search: HTMLElement;
  readonly #stateDiagram = new StateDiagramView();
  readonly #player = new Player((step) => this.#advance(step));
  readonly #detail = createElement('section', 'event');
  readonly #countLabel = createElement('span', 'count');
  readonly #help = renderHelp();
  readonly #resizeObserver = new ResizeObserver(() => this.#drawMinimap());
  readonly #abortController = new AbortController();
  #layout: RunLayout;
  #selected: number;

  constructor(
    element: HTMLElement,
    data: RunPageData,
    { selectedEvent: selected = firstShownEvent(data), onSelect, onGoToSource }: RunViewOptions,
  ) {
    this.#element = element;
    this.#run = new RunModel(data);
    this.#filters = initialFilters(this.#run, selected);
    this.#layout = layoutOf(this.#run, this.#filters);
    this.#selected = selected;
    this.#onGoToSource = onGoToSource;
    this.#onSelect = onSelect;
    const controls = { run: this.#run, filters: this.#filters, onChange: () => this.#refresh() };
    this.#lanes = createLaneControls(controls);
    this.#diagram = new Diagram(this.#run, this.#lanes, {
      select: this.#select,
      scroll: () => this.#minimap.showViewport(this.#diagram.visibleRows),
    });
    this.#minimap = new Minimap(this.#run, (row) => this.#diagram.scrollTo(row));
    this.#pending = new PendingView(this.#run, this.#select);
    this.#search = createSearchField(controls);
    this.#detail.tabIndex = 0;
    this.#detail.setAttribute('aria-live', 'polite');

    const tools = [createGroupToggles(controls), createMethodSelect(controls), this.#search];
    const stateElements = data.frames ? [this.#stateDiagram.element] : [];
    element.classList.add('viewer', 'run-view');
    element.replaceChildren(
      renderHeader(data),
      createElement(
        'div',
        'bar',
        ...tools,
        ...createFocusToggles(controls),
        this.#player.button,
        this.#countLabel,
      ),
      createElement('div', 'stage', this.#diagram.element, this.#pending.element, ...stateElements),
      this.#minimap.element,
      createElement(
        'div',
        data.code ? 'panel has-code' : 'panel',
        renderFinding(data, this.#select),
        this.#detail,
        this.#help,
      ),
    );
    this.#addListeners();
    this.#drawAll();
    this.#diagram.scrollIntoView(this.#selected, 0.7);
    this.#minimap.showViewport(this.#diagram.visibleRows);
    this.#diagram.element.focus({ preventScroll: true });
  }

  remove(): void {
    this.#player.pause();
    this.#abortController.abort();
    this.#resizeObserver.disconnect();
    this.#element.replaceChildren();
  }

  #addListeners(): void {
    const { signal } = this.#abortController;
    this.#resizeObserver.observe(this.#minimap.element);
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    scheme.addEventListener('change', () => this.#drawMinimap(), { signal });
    this.#search.addEventListener('input', () => this.#selectNextMatch(this.#selected - 1));
    this.#search.addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') this.#selectNextMatch(this.#selected);
      if (key === 'Escape') this.#diagram.element.focus();
    });
    const actions = this.#keyActions();
    const onKey = (event: KeyboardEvent) => {
      const action = actions[event.key];
      if (action === undefined || isForOtherControl(event)) return;
      event.preventDefault();
      action();
    };
    document.addEventListener('keydown', onKey, { signal });
  }

  #keyActions(): Readonly<Record<string, () => void>> {
    const { events, data } = this.#run;
    const clickControl = (id: string) =>
      this.#element.querySelector<HTMLElement>(`#${id}`)?.click();
    const isSameNode = (i: number) => events[i]?.lane === events[this.#selected]?.lane;
    return {
      ArrowDown: () => this.#step(1),
      j: () => this.#step(1),
      ArrowUp: () => this.#step(-1),
      k: () => this.#step(-1),
      ']': () => this.#step(1, isSameNode),
      '[': () => this.#step(-1, isSameNode),
      c: () => this.#select(this.#run.relatedEvents(this.#selected)[0] ?? this.#selected),
      v: () => this.#select(data.initialEvent),
      n: () => this.#selectNextMatch(this.#selected),
      N: () => this.#step(-1, (i) => this.#layout.matches.has(i)),
      p: () => clickControl('past'),
      r: () => this.#player.toggle(),
      o: () => clickControl('only'),
      m: () => clickControl('show-messages'),
      t: () => clickControl('show-timers'),
      d: () => clickControl('show-disk'),
      '/': () => this.#search.focus(),
      '?': () => this.#help.toggleAttribute('open'),
    };
  }

  #refresh(): void {
    this.#layout = layoutOf(this.#run, this.#filters);
    this.#drawAll();
    this.#diagram.scrollIntoView(this.#selected);
  }

  #drawAll(): void {
    const { rows, matches } = this.#layout;
    const { finding, events, initialEvent } = this.#run.data;
    const visibleMatches = [...matches].filter((i) => rows.has(i)).length;
    const matchSummary = this.#filters.query === '' ? '' : `${visibleMatches} found, `;
    // The violation has a row, but is not counted as an event of the run.
    const violationRowCount = finding === undefined ? 0 : 1;
    const visibleCount = rows.length - (rows.has(initialEvent) ? violationRowCount : 0);
    this.#countLabel.textContent = `${matchSummary}${visibleCount} of ${events.length - violationRowCount} events`;
    this.#drawMinimap();
    this.#drawSelection();
  }

  #drawMinimap(): void {
    const { rows, bands, matches } = this.#layout;
    this.#minimap.draw(rows, bands, matches);
  }

  #drawSelection(): void {
    const [run, selected] = [this.#run, this.#selected];
    const causalPast = this.#filters.dimsUnrelated ? run.causalPastOf(selected) : undefined;
    this.#stateDiagram.show(
      diagramAt(run.data.frames, lastChangeOf(run.events, selected)),
      run.data.finding?.subjectNodes,
    );
    this.#pending.show(selected);
    this.#diagram.show({ ...this.#layout, causalPast, selected });
    this.#minimap.showViewport(this.#diagram.visibleRows);
    this.#detail.replaceChildren(...renderEvent(run, selected, this.#select, this.#onGoToSource));
    this.#detail.classList.toggle('at-violation', run.events[selected]?.kind === 'fail');
    scrollCode(this.#detail);
  }

  readonly #select = (event: number): void => {
    this.#selected = event;
    // A link may lead to a disk operation or a node that is hidden.
    const { lane, disk } = this.#run.events[event] ?? {};
    if (lane !== undefined && !this.#filters.nodes.has(lane)) this.#lanes.show(lane);
    if (disk && !this.#filters.groups.has('disk'))
      this.#element.querySelector<HTMLElement>('#show-disk')?.click();
    this.#drawSelection();
    this.#diagram.scrollIntoView(event);
    this.#onSelect?.(event);
  };

  #step(direction: 1 | -1, predicate?: (event: number) => boolean): void {
    const event = this.#layout.rows.neighbourOf(this.#selected, direction, predicate);
    if (event !== undefined) this.#select(event);
  }

  #selectNextMatch(afterEvent: number): void {
    const { matches, rows } = this.#layout;
    const visibleMatches = [...matches].filter((i) => rows.has(i));
    const next = visibleMatches.find((i) => i > afterEvent) ?? visibleMatches[0] ?? [...matches][0];
    if (next !== undefined) this.#select(next);
  }

  /** Selects the next stop of a figure, change of the diagram, or else row. False at the end. */
  #advance({ isFirst }: { isFirst: boolean }): boolean {
    const { initialEvent, frames, figure } = this.#run.data;
    // Playback stops at the violation. If started at or after it, playback rewinds first.
    const from = isFirst && this.#selected >= initialEvent ? 0 : this.#selected + 1;
    const { rows } = this.#layout;
    const stops: readonly { event: number }[] | undefined = figure?.stops ?? frames?.frames;
    const stop = stops ? stops.find(({ event }) => event >= from)?.event : from;
    // A stop may be filtered out, and the next row shows its effect too.
    const nextVisibleEvent = stop === undefined ? undefined : rows.events[rows.rowOf(stop)];
    const next = Math.min(nextVisibleEvent ?? initialEvent, initialEvent);
    this.#select(next);
    return next < initialEvent;
  }
}

function isForOtherControl({ target, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  const inputSelector = 'input:not([type="checkbox"]), select, dialog';
  const isInControl = target instanceof Element && target.closest(inputSelector) !== null;
  return isInControl || ctrlKey || metaKey || altKey;
}

const VERDICT_MARKS = { passed: '✓', failed: '✗', undecided: '?' };

function renderHeader(data: RunPageData): HTMLElement {
  const { verdict, scenario, title, figure } = data;
  if (figure !== undefined) return createElement('header', '', createElement('h1', '', title));
  const mark = createElement('span', 'verdict', `${VERDICT_MARKS[verdict]} ${verdict}`);
  return createElement(
    'header',
    verdict,
    createElement('h1', '', mark, `${scenario}  ${title}`),
    createElement('span', 'where', originOf(data)),
  );
}
