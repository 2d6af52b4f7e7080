/**
 * The path that an event took through the program, in its whole files. The lines that ran are marked, each
 * condition has its outcome below it, and long stretches that did not run are folded.
 */
import { seconds } from '../../../results/text.ts';
import { formatOutcome, formatSite, type Path, pathOf } from '../../../trace/path.ts';
import { createElement, linkButton } from '../../shared/browser/dom.ts';
import { type PageCode, type RunPageData, splitLocation } from '../data.ts';

/** The lines that stay in sight before and after one that ran. Those before show the head of a function. */
const CONTEXT = { before: 2, after: 1 };
const CONTEXT_WITHOUT_PATH = { before: 8, after: 4 };
const FOLDED_LINES_MIN = 3;

export interface CodeLinks {
  readonly goTo: (event: number) => void;
  readonly goToSource: ((location: string) => void) | undefined;
}

/** Shows only the location of an event if the page holds no code. */
export function renderCode(
  { code, events }: RunPageData,
  selected: number,
  { goTo, goToSource }: CodeLinks,
): HTMLElement[] {
  const [, begunAt] = code?.byEvent[selected] ?? [];
  const earlierPath = pathAt(code, begunAt);
  const ownPath = pathAt(code, selected);
  const path = [...earlierPath, ...ownPath];
  // The location of a disk operation is the line that began it, and not the one that has waited for it.
  // That of a send may be in a given file, which is on no path.
  const { kind, location: stated } = events[selected] ?? {};
  const isOnPath = ownPath.some(({ site }) => stated?.startsWith(`${site.file}:`));
  const lastSite = kind === 'disk' || !isOnPath ? ownPath.at(-1)?.site : undefined;
  const location = lastSite ? formatSite(lastSite) : stated;
  if (location === undefined && path.length === 0) return [];
  const heading = createElement('p', 'related', path.length > 0 ? 'the path' : 'from the code');
  if (begunAt !== undefined && earlierPath.length > 0) {
    const link = linkButton(seconds(events[begunAt]?.atMs ?? 0), () => goTo(begunAt));
    heading.append(' at ', link, ' and now');
  }
  if (location !== undefined) {
    const place = goToSource ? linkButton(location, () => goToSource(location)) : location;
    heading.append(path.length > 0 ? ', through ' : ' at ', place);
  }
  const here = location === undefined ? undefined : splitLocation(location);
  const names = new Set([...path.map(({ site }) => site.file), ...(here ? [here.file] : [])]);
  const files = [...names].flatMap((name) => {
    const lines = code && Object.hasOwn(code.files, name) ? code.files[name] : undefined;
    const pathInFile = path.filter(({ site }) => site.file === name);
    const hereLine = here?.file === name ? here.line : undefined;
    return lines ? renderFile({ name, lines, path: pathInFile, hereLine }, goToSource) : [];
  });
  if (files.length === 0) return [heading];
  const view = createElement('div', 'source', ...files);
  view.tabIndex = 0;
  view.role = 'group';
  view.ariaLabel = 'the code of this event';
  markFocus(view, earlierPath.length > 0 ? events[begunAt ?? -1]?.location : location);
  return [heading, view];
}

function pathAt(code: PageCode | undefined, event: number | undefined): Path {
  const [path = -1] = code?.byEvent[event ?? -1] ?? [];
  return pathOf(code?.paths[path] ?? [], code?.sites ?? []);
}

interface ShownFile {
  readonly name: string;
  readonly lines: readonly string[];
  readonly path: Path;
  readonly hereLine: number | undefined;
}

function renderFile(
  { name, lines, path, hereLine }: ShownFile,
  goToSource: CodeLinks['goToSource'],
): HTMLElement {
  const entriesByLine = Map.groupBy(path, ({ site }) => site.line);
  const { before, after } = path.length > 0 ? CONTEXT : CONTEXT_WITHOUT_PATH;
  const anchors = [...entriesByLine.keys(), ...(hereLine === undefined ? [] : [hereLine])];
  const isInSight = (line: number) =>
    anchors.some((at) => at - before <= line && line <= at + after);
  const renderLine = (line: number) => {
    const entries = entriesByLine.get(line) ?? [];
    const location = `${name}:${line}`;
    const isLink = goToSource !== undefined && entries.length > 0;
    const number = isLink
      ? linkButton(String(line), () => goToSource(location))
      : createElement('span', '', String(line));
    // The panel is narrow, so a line is indented by half, and continues further in.
    const text = lines[line - 1] ?? '';
    const row = createElement('div', 'line', number, createElement('code', '', text.trim()));
    row.style.setProperty('--indent', `${(text.length - text.trimStart().length) / 2}ch`);
    row.append(...entries.flatMap(renderOutcome));
    row.classList.toggle('ran', entries.length > 0);
    row.classList.toggle('here', line === hereLine);
    row.dataset.location = location;
    if (entries.length > 0) row.dataset.function = `${name} ${entries[0]?.site.functionName}`;
    return row;
  };
  const view = createElement('div', 'file', createElement('h3', '', name));
  for (let line = 1; line <= lines.length; line++) {
    const stretch = [line];
    while (!isInSight(line) && line < lines.length && !isInSight(line + 1)) stretch.push(++line);
    if (stretch.length < FOLDED_LINES_MIN) view.append(...stretch.map(renderLine));
    else {
      const fold = linkButton(`⋯ ${stretch.length} lines`, () =>
        fold.replaceWith(...stretch.map(renderLine)),
      );
      fold.classList.add('fold');
      view.append(fold);
    }
  }
  return view;
}

function renderOutcome(entry: Path[number]): HTMLElement[] {
  const { site, outcome, count } = entry;
  if (site.condition === undefined) return [];
  const result = createElement('b', '', formatOutcome(entry));
  const times = count > 1 ? `, ${count} times` : '';
  return [createElement('small', `outcome is-${outcome}`, site.condition, ' ⇒ ', result, times)];
}

/** The reader starts at the first line that ran in the function of `location`. */
function markFocus(view: HTMLElement, location: string | undefined): void {
  const rows = [...view.querySelectorAll<HTMLElement>('.line')];
  const row = rows.find(({ dataset }) => dataset.location === location);
  const { function: name } = row?.dataset ?? {};
  const first = name === undefined ? row : rows.find(({ dataset }) => dataset.function === name);
  (first ?? view.querySelector('.ran'))?.classList.add('focus');
}

/** Scrolls the code in `panel` to where its reader starts. That needs a layout, so it must be in the page. */
export function scrollCode(panel: HTMLElement): void {
  const line = panel.querySelector<HTMLElement>('.source .focus');
  const box = line?.closest('.source');
  const lineHeight = line?.querySelector('code')?.getClientRects()[0]?.height ?? 0;
  if (line && box) box.scrollTop = line.offsetTop - Math.min(3 * lineHeight, box.clientHeight / 3);
}
