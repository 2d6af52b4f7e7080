/** The parts of the page, each made of data: steps, ways to go on, a state, expressions, lines of source. */

import { changesBetween } from '../../../tla/changes.ts';
import { formatWhole } from '../../../tla/values/format.ts';
import { revived } from '../../../tla/values/portable.ts';
import { link, make } from '../../shared/browser/dom.ts';
import type { Evaluated, Line, PageModel, PageStep } from '../data.ts';
import type { ReplyTo } from './checker.ts';
import { isSameState, isTaken, type Walk } from './walk.ts';

/** By expression, its values in all states of the walk; undefined until they are known. */
export type Watches = ReadonlyMap<string, ReplyTo<'values'> | undefined>;

export interface Scene {
  readonly model: PageModel;
  readonly walk: Walk;
  readonly watches: Watches;
}

const SOURCE_LINES_MAX = 30;

const valuesOf = (step: PageStep) => step.values.map((value) => revived(value));
const soft = (text: string) => make('p', 'soft', text);
const problem = (text: string) => make('pre', 'problem', text);
const pair = (className: string, what: string, text: string) =>
  make('span', `pair ${className}`, make('span', '', what), make('span', '', text));

function card(
  model: PageModel,
  step: PageStep,
  around: { before: PageStep | undefined; tags: readonly string[] },
): HTMLButtonElement {
  const { action, broken, bound } = step;
  const { before, tags } = around;
  const head = make(
    'span',
    'head',
    make('strong', '', action?.text ?? (before ? 'a step' : 'begins')),
  );
  if (broken !== undefined) head.append(make('span', 'tag bad', `violates ${broken}`));
  if (bound !== undefined) head.append(make('span', 'tag', `outside ${bound}`));
  head.append(...tags.map((tag) => make('span', 'tag', tag)));
  if (action !== undefined)
    head.append(make('span', 'where', `${action.at.file}:${action.at.line}`));
  const changes = changesBetween(model.variables, before && valuesOf(before), valuesOf(step));
  const lines = changes.map(({ what, text }) => pair('', what, text));
  return make(
    'button',
    'card',
    head,
    ...(lines.length > 0 ? lines : [make('span', 'soft', 'nothing changes')]),
  );
}

export function behaviourView(
  { model, walk, watches }: Scene,
  choose: (index: number) => void,
): Node[] {
  const { steps, loopsTo } = walk;
  if (steps.length === 0) return [soft('Choose an initial state to begin.')];
  const items = steps.map((step, i) => {
    const button = card(model, step, {
      before: steps[i - 1],
      tags: i === loopsTo ? ['the loop begins'] : [],
    });
    for (const [expression, reply] of watches) {
      const [before, value] = [valueIn(reply, i - 1), valueIn(reply, i)];
      if (value?.kind === 'value' && value.text !== before?.text)
        button.append(pair('watched', expression, value.text));
    }
    button.addEventListener('click', () => choose(i));
    return make('li', loopsTo !== undefined && i >= loopsTo ? 'loop' : '', button);
  });
  const list = make('ol', '', ...items);
  if (loopsTo === undefined) return [list];
  const end =
    loopsTo === steps.length - 1
      ? 'It stays there forever.'
      : `From there it goes back to ${loopsTo + 1}, forever.`;
  return [list, make('p', 'forever', end)];
}

export function waysView(
  { model, walk }: Scene,
  reply: ReplyTo<'ways'>,
  how: { readonly isFiltered: boolean; readonly take: (way: PageStep) => void },
): Node[] {
  if (reply.kind === 'problem') return [problem(reply.text)];
  const { ways, errors, impossible, isCut } = reply;
  const parts: Node[] = errors.map(problem);
  for (const way of ways) {
    const known = walk.steps.findIndex((step, i) => i < walk.chosen && isSameState(step, way));
    const tags = [
      ...(isTaken(walk, way) ? ['taken'] : []),
      ...(known < 0 ? [] : [`as in state ${known + 1}`]),
    ];
    const button = card(model, way, { before: walk.steps[walk.chosen], tags });
    button.addEventListener('click', () => how.take(way));
    parts.push(button);
  }
  if (parts.length === 0)
    parts.push(soft(how.isFiltered ? 'None meets the condition.' : 'There is none.'));
  if (isCut) parts.unshift(soft(`These are the first ${ways.length}. A condition finds others.`));
  if (impossible.length > 0) parts.push(soft(`Not possible here: ${impossible.join(', ')}`));
  return parts;
}

export function stateView({ model, walk }: Scene): Node[] {
  const [before, step] = [walk.steps[walk.chosen - 1], walk.steps[walk.chosen]];
  if (step === undefined) return [];
  const old = valuesOf(before ?? step).map(formatWhole);
  const rows = valuesOf(step)
    .map(formatWhole)
    .map((text, i) =>
      make(
        'tr',
        text === old[i] ? '' : 'fresh',
        make('td', '', model.variables[i] ?? ''),
        make('td', '', text),
      ),
    );
  const { action } = step;
  return [
    make('h2', '', `State ${walk.chosen + 1}`),
    make('table', '', ...rows),
    ...(action ? [make('h2', '', `Reached by ${action.text}`), sourceView(model, action.at)] : []),
  ];
}

function valueIn(reply: ReplyTo<'values'> | undefined, index: number): Evaluated | undefined {
  return reply?.kind === 'values' ? reply.values[index] : reply;
}

export function watchesView(
  { walk, watches }: Scene,
  remove: (expression: string) => void,
): Node[] {
  return [...watches].reverse().map(([expression, reply]) => {
    const value = valueIn(reply, walk.chosen);
    const head = make(
      'div',
      'head',
      make('code', '', expression),
      link('remove', () => remove(expression)),
    );
    const waiting = reply === undefined ? '…' : 'Choose a state.';
    return make('div', 'watch', head, value ? make('pre', value.kind, value.text) : soft(waiting));
  });
}

/** A line, and those below it that are indented further. */
export function sourceView(
  { specification, config, modules }: PageModel,
  { file, line }: Line,
): Node {
  const source = [specification, config, ...modules].find(({ name }) => name === file);
  const [first = '', ...rest] = source?.text.split(/\r?\n/).slice(line - 1) ?? [];
  const end = rest.findIndex((text) => /\S/.test(text) && text.search(/\S/) <= first.search(/\S/));
  const lines = [first, ...(end < 0 ? rest : rest.slice(0, end))].join('\n').trimEnd().split('\n');
  const shown = lines
    .slice(0, SOURCE_LINES_MAX)
    .map((text, i) => `${`${line + i}`.padStart(3)}  ${text}`);
  return make(
    'pre',
    'source',
    [...shown, ...(lines.length > shown.length ? ['  …'] : [])].join('\n'),
  );
}
