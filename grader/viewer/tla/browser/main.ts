/**
 * The browser entry point of a specification's page: builds the views, and updates them on user
 * input.
 */
import { createElement, linkButton } from '../../shared/browser/dom.ts';
import { readEmbedded } from '../../shared/browser/embedded.ts';
import type { TlaPageData } from '../data.ts';
import { type BehaviourCursor, nextIndex, takeStep } from './behaviour-cursor.ts';
import { CheckerClient, type ResponseOf } from './checker.ts';
import {
  renderBehaviour,
  renderSource,
  renderState,
  renderSuccessors,
  renderWatches,
} from './views.ts';

const data = await readEmbedded<TlaPageData>('data');
const { model } = data;
const checker = new CheckerClient(model, await readEmbedded<string>('worker'));
const counterexample: BehaviourCursor = {
  steps: data.steps,
  loopsTo: data.loopsTo,
  selected: data.steps.length - 1,
};

let cursor = counterexample;
/** Only successors that satisfy this TLA+ expression are listed. */
let condition = '';
const watches = new Map<string, ResponseOf<'values'> | undefined>();
const viewState = () => ({ model, cursor, watches });

const behaviourList = createElement('div');
const behaviourTitle = createElement('h2');
const successorList = createElement('div');
const successorsTitle = createElement('h2');
const watchList = createElement('div');
const statePanel = createElement('div', 'state');
const positionLabel = createElement('span', 'count');
const backButton = linkButton('← Back', () => selectState(cursor.selected - 1));
const forwardButton = linkButton('Forward →', () => selectState(nextIndex(cursor)));
const resetButton = linkButton(
  counterexample.steps.length > 0 ? 'Return to the counterexample' : 'Start again',
  () => showBehaviour(counterexample),
);

function selectState(selected: number): void {
  if (selected >= -1 && selected < cursor.steps.length) showBehaviour({ ...cursor, selected });
}

function showBehaviour(next: BehaviourCursor): void {
  const hasNewSteps = next.steps !== cursor.steps;
  cursor = next;
  void findSuccessors();
  if (hasNewSteps) {
    for (const expression of watches.keys()) void evaluateWatch(expression);
    drawBehaviour();
  } else drawSelection();
  behaviourList.querySelector('[aria-current="step"]')?.scrollIntoView({ block: 'nearest' });
}

function drawBehaviour(): void {
  const isCounterexample = cursor.steps === counterexample.steps;
  behaviourTitle.textContent =
    isCounterexample && counterexample.steps.length > 0 ? 'The counterexample' : 'Your behaviour';
  resetButton.hidden = isCounterexample;
  behaviourList.replaceChildren(...renderBehaviour(viewState(), selectState));
  drawSelection();
}

function drawSelection(): void {
  const { selected, steps } = cursor;
  for (const [i, card] of behaviourList.querySelectorAll('.card').entries())
    card.setAttribute('aria-current', i === selected ? 'step' : 'false');
  positionLabel.textContent = selected < 0 ? '' : `state ${selected + 1} of ${steps.length}`;
  backButton.disabled = selected < 0;
  forwardButton.disabled = nextIndex(cursor) === selected;
  statePanel.replaceChildren(...renderState(viewState()));
  const removeWatch = (expression: string) => {
    watches.delete(expression);
    drawBehaviour();
  };
  watchList.replaceChildren(...renderWatches(viewState(), removeWatch));
}

async function findSuccessors(): Promise<void> {
  const level = cursor.selected + 1;
  const placeholder = createElement('p', 'soft', '…');
  successorsTitle.textContent =
    level === 0 ? 'Initial states' : `Possible steps from state ${level}`;
  successorList.replaceChildren(placeholder);
  const from = cursor.steps[cursor.selected]?.values;
  const reply = await checker.request(
    { kind: 'successors', from, level, condition },
    () => placeholder.isConnected,
  );
  if (reply === undefined) return;
  successorList.replaceChildren(
    ...renderSuccessors(viewState(), reply, {
      isFiltered: condition !== '',
      onSelect: (successor) => showBehaviour(takeStep(cursor, successor)),
    }),
  );
}

async function evaluateWatch(expression: string): Promise<void> {
  const { steps, loopsTo } = cursor;
  watches.set(expression, undefined);
  const reply = await checker.request(
    { kind: 'values', expression, states: steps.map(({ values }) => values), loopsTo },
    () => cursor.steps === steps && watches.has(expression),
  );
  if (reply === undefined) return;
  watches.set(expression, reply);
  drawBehaviour();
}

/** `onSubmit` is called when Enter is pressed, and when the field is emptied. */
function createInputField(
  label: string,
  placeholder: string,
  onSubmit: (text: string) => void,
): HTMLElement {
  const input = Object.assign(createElement('input'), {
    type: 'search',
    placeholder,
    spellcheck: false,
  });
  input.setAttribute('aria-label', label);
  input.addEventListener('input', () => input.value === '' && onSubmit(''));
  input.addEventListener('keydown', ({ key }) => key === 'Enter' && onSubmit(input.value.trim()));
  return input;
}

const conditionField = createInputField(
  'Condition',
  'only to states in which … is true',
  (text) => {
    condition = text;
    void findSuccessors();
  },
);

const expressionField = createInputField(
  'Expression',
  'any TLA+ expression, then Enter',
  (text) => {
    if (text === '') return;
    // An invalid expression is shown only until the next one is entered.
    for (const [expression, reply] of watches)
      if (reply?.kind === 'problem') watches.delete(expression);
    void evaluateWatch(text);
    drawSelection();
  },
);

function renderFinding(): Node[] {
  const { at, details, verdict } = data;
  const parts = [
    ...(at
      ? [
          createElement(
            'p',
            'rule',
            createElement('strong', '', 'What is violated'),
            ` · ${at.file}`,
          ),
          renderSource(model, at),
        ]
      : []),
    ...(details.length > 0 ? [createElement('pre', '', details.join('\n'))] : []),
  ];
  const isFailure = verdict === 'violated' || verdict === 'error';
  return parts.length === 0
    ? []
    : [createElement('section', isFailure ? 'finding failed' : 'finding', ...parts)];
}

addEventListener('keydown', (event) => {
  if (event.target instanceof HTMLInputElement || event.altKey || event.ctrlKey || event.metaKey)
    return;
  const targets: Record<string, number> = {
    ArrowLeft: cursor.selected - 1,
    ArrowUp: cursor.selected - 1,
    ArrowRight: nextIndex(cursor),
    ArrowDown: nextIndex(cursor),
    Home: 0,
    End: cursor.steps.length - 1,
  };
  const target = targets[event.key];
  if (target !== undefined) selectState(target);
  else if (event.key === '/') expressionField.focus();
  else return;
  event.preventDefault();
});

const VERDICT_CLASSES = {
  holds: 'passed',
  violated: '',
  error: '',
  undecided: 'open',
  'not checked': 'open',
};
const renderKey = (name: string) => createElement('kbd', '', name);

document.title = `${model.specification.name}: ${data.verdict}`;
watchList.setAttribute('aria-live', 'polite');
document.body.classList.add('viewer');
document.body.append(
  createElement(
    'header',
    VERDICT_CLASSES[data.verdict],
    createElement('h1', '', createElement('span', 'verdict', data.verdict), data.title),
    createElement('span', 'where', [model.config.name, data.counts].filter(Boolean).join(' · ')),
  ),
  createElement(
    'nav',
    'bar',
    backButton,
    forwardButton,
    linkButton('Initial states', () => selectState(-1)),
    resetButton,
    positionLabel,
  ),
  createElement('main', 'behaviour', behaviourTitle, behaviourList),
  createElement('section', 'successors', successorsTitle, conditionField, successorList),
  createElement(
    'aside',
    'panel',
    ...renderFinding(),
    createElement(
      'section',
      'event',
      createElement('h2', '', 'Evaluate'),
      expressionField,
      watchList,
      statePanel,
    ),
    createElement(
      'div',
      'help',
      renderKey('←'),
      ' ',
      renderKey('→'),
      ' step · ',
      renderKey('/'),
      ' evaluate · click a possible step to take it',
    ),
  ),
);
drawBehaviour();
showBehaviour(counterexample);
