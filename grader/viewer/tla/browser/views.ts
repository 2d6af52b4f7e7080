/**
 * Renders the parts of the page: the behaviour, successors, a state, watched expressions and
 * source.
 */

import {
  changesBetween,
  deserializeValue,
  formatUntruncated,
} from '../../../tla/exports/display.ts';
import { createElement, linkButton } from '../../shared/browser/dom.ts';
import type { Evaluation, PageModel, PageStep, SourceLine } from '../data.ts';
import { type BehaviourCursor, isNextStep, isSameState } from './behaviour-cursor.ts';
import type { ResponseOf } from './checker.ts';

/**
 * The values of each watched expression in all states of the behaviour; undefined while they are
 * computed.
 */
export type Watches = ReadonlyMap<string, ResponseOf<'values'> | undefined>;

export interface ViewState {
  readonly model: PageModel;
  readonly cursor: BehaviourCursor;
  readonly watches: Watches;
}

const SOURCE_LINES_MAX = 30;

const valuesOf = (step: PageStep) => step.values.map((value) => deserializeValue(value));
const mutedText = (text: string) => createElement('p', 'soft', text);
const renderError = (text: string) => createElement('pre', 'problem', text);
const labelledValue = (className: string, label: string, text: string) =>
  createElement(
    'span',
    `pair ${className}`,
    createElement('span', '', label),
    createElement('span', '', text),
  );

function renderStep(
  model: PageModel,
  step: PageStep,
  context: { previous: PageStep | undefined; tags: readonly string[] },
): HTMLButtonElement {
  const { action, violatedProperty, failedConstraint } = step;
  const { previous, tags } = context;
  const head = createElement(
    'span',
    'head',
    createElement('strong', '', action?.text ?? (previous ? 'a step' : 'begins')),
  );
  if (violatedProperty !== undefined)
    head.append(createElement('span', 'tag bad', `violates ${violatedProperty}`));
  if (failedConstraint !== undefined)
    head.append(createElement('span', 'tag', `outside ${failedConstraint}`));
  head.append(...tags.map((tag) => createElement('span', 'tag', tag)));
  if (action !== undefined)
    head.append(createElement('span', 'where', `${action.at.file}:${action.at.line}`));
  const changes = changesBetween(model.variables, previous && valuesOf(previous), valuesOf(step));
  const lines = changes.map(({ path, text }) => labelledValue('', path, text));
  return createElement(
    'button',
    'card',
    head,
    ...(lines.length > 0 ? lines : [createElement('span', 'soft', 'nothing changes')]),
  );
}

export function renderBehaviour(
  { model, cursor, watches }: ViewState,
  onSelect: (index: number) => void,
): Node[] {
  const { steps, loopsTo } = cursor;
  if (steps.length === 0) return [mutedText('Choose an initial state to begin.')];
  const items = steps.map((step, i) => {
    const button = renderStep(model, step, {
      previous: steps[i - 1],
      tags: i === loopsTo ? ['the loop begins'] : [],
    });
    for (const [expression, reply] of watches) {
      const [previous, value] = [valueIn(reply, i - 1), valueIn(reply, i)];
      if (value?.kind === 'value' && value.text !== previous?.text)
        button.append(labelledValue('watched', expression, value.text));
    }
    button.addEventListener('click', () => onSelect(i));
    return createElement('li', loopsTo !== undefined && i >= loopsTo ? 'loop' : '', button);
  });
  const list = createElement('ol', '', ...items);
  if (loopsTo === undefined) return [list];
  const end =
    loopsTo === steps.length - 1
      ? 'It stays there forever.'
      : `From there it goes back to ${loopsTo + 1}, forever.`;
  return [list, createElement('p', 'forever', end)];
}

export function renderSuccessors(
  { model, cursor }: ViewState,
  reply: ResponseOf<'successors'>,
  options: { readonly isFiltered: boolean; readonly onSelect: (successor: PageStep) => void },
): Node[] {
  if (reply.kind === 'problem') return [renderError(reply.text)];
  const { successors, errors, disabledActions, isTruncated } = reply;
  const parts: Node[] = errors.map(renderError);
  for (const successor of successors) {
    const earlierIndex = cursor.steps.findIndex(
      (step, i) => i < cursor.selected && isSameState(step, successor),
    );
    const tags = [
      ...(isNextStep(cursor, successor) ? ['taken'] : []),
      ...(earlierIndex < 0 ? [] : [`as in state ${earlierIndex + 1}`]),
    ];
    const button = renderStep(model, successor, { previous: cursor.steps[cursor.selected], tags });
    button.addEventListener('click', () => options.onSelect(successor));
    parts.push(button);
  }
  if (parts.length === 0)
    parts.push(mutedText(options.isFiltered ? 'None meets the condition.' : 'There is none.'));
  if (isTruncated)
    parts.unshift(mutedText(`These are the first ${successors.length}. A condition finds others.`));
  if (disabledActions.length > 0)
    parts.push(mutedText(`Not possible here: ${disabledActions.join(', ')}`));
  return parts;
}

export function renderState({ model, cursor }: ViewState): Node[] {
  const [previous, step] = [cursor.steps[cursor.selected - 1], cursor.steps[cursor.selected]];
  if (step === undefined) return [];
  const previousValues = valuesOf(previous ?? step).map(formatUntruncated);
  const rows = valuesOf(step)
    .map(formatUntruncated)
    .map((text, i) =>
      createElement(
        'tr',
        text === previousValues[i] ? '' : 'fresh',
        createElement('td', '', model.variables[i] ?? ''),
        createElement('td', '', text),
      ),
    );
  const { action } = step;
  return [
    createElement('h2', '', `State ${cursor.selected + 1}`),
    createElement('table', '', ...rows),
    ...(action
      ? [createElement('h2', '', `Reached by ${action.text}`), renderSource(model, action.at)]
      : []),
  ];
}

function valueIn(reply: ResponseOf<'values'> | undefined, index: number): Evaluation | undefined {
  return reply?.kind === 'values' ? reply.values[index] : reply;
}

export function renderWatches(
  { cursor, watches }: ViewState,
  remove: (expression: string) => void,
): Node[] {
  return [...watches].reverse().map(([expression, reply]) => {
    const value = valueIn(reply, cursor.selected);
    const head = createElement(
      'div',
      'head',
      createElement('code', '', expression),
      linkButton('remove', () => remove(expression)),
    );
    const placeholder = reply === undefined ? '…' : 'Choose a state.';
    return createElement(
      'div',
      'watch',
      head,
      value ? createElement('pre', value.kind, value.text) : mutedText(placeholder),
    );
  });
}

/** Shows a source line, and the following lines that are indented further. */
export function renderSource(
  { specification, config, modules }: PageModel,
  { file, line }: SourceLine,
): Node {
  const source = [specification, config, ...modules].find(({ name }) => name === file);
  const [first = '', ...rest] = source?.text.split(/\r?\n/).slice(line - 1) ?? [];
  const end = rest.findIndex((text) => /\S/.test(text) && text.search(/\S/) <= first.search(/\S/));
  const lines = [first, ...(end < 0 ? rest : rest.slice(0, end))].join('\n').trimEnd().split('\n');
  const visibleLines = lines
    .slice(0, SOURCE_LINES_MAX)
    .map((text, i) => `${`${line + i}`.padStart(3)}  ${text}`);
  const texts = [...visibleLines, ...(lines.length > visibleLines.length ? ['  …'] : [])];
  return createElement(
    'pre',
    'source',
    ...texts.map((text) => createElement('span', '', `${text}\n`)),
  );
}
