/** The controls that change the filters of a run's view. */
import { createElement } from '../../shared/browser/dom.ts';
import type { Filters } from './filters.ts';
import { FILTER_GROUPS, type FilterGroup, methodsOf } from './model.ts';
import type { RunModel } from './run.ts';

/** Each control changes `filters` in place, and then calls `onChange`. */
export interface ControlOptions {
  readonly run: RunModel;
  readonly filters: Filters;
  readonly onChange: () => void;
}

/** The name above each lane, which also shows or hides it. */
export function createLaneHeaders({ run, filters, onChange }: ControlOptions): HTMLElement[] {
  return run.data.nodes.map((node, lane) => {
    const header = createSetToggle(node, `node-${node}`, {
      set: filters.nodes,
      item: lane,
      onChange,
    });
    header.title = `show or hide the events of ${node}`;
    return header;
  });
}

export function createGroupToggles({ run, filters, onChange }: ControlOptions): HTMLElement {
  const kinds = new Set(run.events.map(({ kind }) => kind));
  const toggles = (Object.keys(FILTER_GROUPS) as FilterGroup[])
    .filter((group) => FILTER_GROUPS[group].some((kind) => kinds.has(kind)))
    .map((item) => createSetToggle(item, `show-${item}`, { set: filters.groups, item, onChange }));
  return createElement('div', 'chips', ...toggles);
}

export function createMethodSelect({ run, filters, onChange }: ControlOptions): HTMLElement {
  const select = createElement('select');
  select.id = 'method';
  select.setAttribute('aria-label', 'kind of message');
  for (const name of ['', ...methodsOf(run.data)])
    select.add(new Option(name || 'all messages', name));
  select.addEventListener('change', () => {
    filters.method = select.value;
    onChange();
  });
  return select;
}

export function createSearchField({ filters, onChange }: ControlOptions): HTMLElement {
  const field = createElement('input');
  field.type = 'search';
  field.placeholder = 'search  /';
  field.setAttribute('aria-label', 'search in all events');
  field.addEventListener('input', () => {
    filters.query = field.value.toLowerCase();
    onChange();
  });
  return field;
}

export function createFocusToggles({ filters, onChange }: ControlOptions): HTMLElement[] {
  const matchesOnlyToggle = createToggle('only found', 'only', filters.showsOnlyMatches, (isOn) => {
    filters.showsOnlyMatches = isOn;
    onChange();
  });
  const causalPastToggle = createToggle('what led here', 'past', filters.dimsUnrelated, (isOn) => {
    filters.dimsUnrelated = isOn;
    onChange();
  });
  causalPastToggle.title = 'dims every event that cannot have had a part in the chosen one';
  return [matchesOnlyToggle, causalPastToggle];
}

function createSetToggle<Item>(
  label: string,
  id: string,
  { set, item, onChange }: { set: Set<Item>; item: Item; onChange: () => void },
): HTMLElement {
  return createToggle(label, id, set.has(item), (isOn) => {
    if (isOn) set.add(item);
    else set.delete(item);
    onChange();
  });
}

function createToggle(label: string, id: string, isOn: boolean, onToggle: (isOn: boolean) => void) {
  const checkbox = createElement('input');
  checkbox.type = 'checkbox';
  checkbox.id = id;
  checkbox.checked = isOn;
  checkbox.addEventListener('change', () => onToggle(checkbox.checked));
  return createElement('label', 'chip', checkbox, createElement('span', '', label));
}
