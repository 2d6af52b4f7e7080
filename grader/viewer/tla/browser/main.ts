/** The page of a specification: puts its parts together, and keeps them up to date with what the reader does. */
import { link, make } from '../../shared/browser/dom.ts';
import { readEmbedded } from '../../shared/browser/embedded.ts';
import type { PageData } from '../data.ts';
import { Checker, type ReplyTo } from './checker.ts';
import { behaviourView, sourceView, stateView, watchesView, waysView } from './views.ts';
import { following, taking, type Walk } from './walk.ts';

const data = await readEmbedded<PageData>('data');
const { model } = data;
const checker = new Checker(model, await readEmbedded<string>('worker'));
const found: Walk = { steps: data.steps, loopsTo: data.loopsTo, chosen: data.steps.length - 1 };

let walk = found;
/** What the ways to go on have to lead to. */
let where = '';
const watches = new Map<string, ReplyTo<'values'> | undefined>();
const scene = () => ({ model, walk, watches });

const behaviour = make('div');
const behaviourTitle = make('h2');
const ways = make('div');
const waysTitle = make('h2');
const watched = make('div');
const state = make('div', 'state');
const count = make('span', 'count');
const back = link('← Back', () => choose(walk.chosen - 1));
const forward = link('Forward →', () => choose(following(walk)));
const reset = link(found.steps.length > 0 ? 'Return to the counterexample' : 'Start again', () =>
  go(found),
);

function choose(chosen: number): void {
  if (chosen >= -1 && chosen < walk.steps.length) go({ ...walk, chosen });
}

function go(next: Walk): void {
  const isOther = next.steps !== walk.steps;
  walk = next;
  void findWays();
  if (isOther) {
    for (const expression of watches.keys()) void evaluate(expression);
    drawBehaviour();
  } else drawChosen();
  behaviour.querySelector('[aria-current="step"]')?.scrollIntoView({ block: 'nearest' });
}

function drawBehaviour(): void {
  const isFound = walk.steps === found.steps;
  behaviourTitle.textContent =
    isFound && found.steps.length > 0 ? 'The counterexample' : 'Your behaviour';
  reset.hidden = isFound;
  behaviour.replaceChildren(...behaviourView(scene(), choose));
  drawChosen();
}

function drawChosen(): void {
  const { chosen, steps } = walk;
  for (const [i, card] of behaviour.querySelectorAll('.card').entries())
    card.setAttribute('aria-current', i === chosen ? 'step' : 'false');
  count.textContent = chosen < 0 ? '' : `state ${chosen + 1} of ${steps.length}`;
  back.disabled = chosen < 0;
  forward.disabled = following(walk) === chosen;
  state.replaceChildren(...stateView(scene()));
  const remove = (expression: string) => {
    watches.delete(expression);
    drawBehaviour();
  };
  watched.replaceChildren(...watchesView(scene(), remove));
}

async function findWays(): Promise<void> {
  const level = walk.chosen + 1;
  const waiting = make('p', 'soft', '…');
  waysTitle.textContent = level === 0 ? 'Initial states' : `Possible steps from state ${level}`;
  ways.replaceChildren(waiting);
  const from = walk.steps[walk.chosen]?.values;
  const reply = await checker.ask({ kind: 'ways', from, level, where }, () => waiting.isConnected);
  if (reply === undefined) return;
  ways.replaceChildren(
    ...waysView(scene(), reply, { isFiltered: where !== '', take: (way) => go(taking(walk, way)) }),
  );
}

async function evaluate(expression: string): Promise<void> {
  const { steps, loopsTo } = walk;
  watches.set(expression, undefined);
  const reply = await checker.ask(
    { kind: 'values', expression, states: steps.map(({ values }) => values), loopsTo },
    () => walk.steps === steps && watches.has(expression),
  );
  if (reply === undefined) return;
  watches.set(expression, reply);
  drawBehaviour();
}

/** `enter` is called when Enter is pressed, and when the field is emptied. */
function field(label: string, placeholder: string, enter: (text: string) => void): HTMLElement {
  const input = Object.assign(make('input'), { type: 'search', placeholder, spellcheck: false });
  input.setAttribute('aria-label', label);
  input.addEventListener('input', () => input.value === '' && enter(''));
  input.addEventListener('keydown', ({ key }) => key === 'Enter' && enter(input.value.trim()));
  return input;
}

const conditionField = field('Condition', 'only to states in which … is true', (text) => {
  where = text;
  void findWays();
});

const expressionField = field('Expression', 'any TLA+ expression, then Enter', (text) => {
  if (text === '') return;
  // A mistake stays until it is corrected.
  for (const [expression, reply] of watches)
    if (reply?.kind === 'problem') watches.delete(expression);
  void evaluate(text);
  drawChosen();
});

function findingView(): Node[] {
  const { at, details, verdict } = data;
  const parts = [
    ...(at
      ? [
          make('p', 'rule', make('strong', '', 'What is violated'), ` · ${at.file}`),
          sourceView(model, at),
        ]
      : []),
    ...(details.length > 0 ? [make('pre', '', details.join('\n'))] : []),
  ];
  const isBad = verdict === 'violated' || verdict === 'error';
  return parts.length === 0
    ? []
    : [make('section', isBad ? 'finding failed' : 'finding', ...parts)];
}

addEventListener('keydown', (event) => {
  if (event.target instanceof HTMLInputElement || event.altKey || event.ctrlKey || event.metaKey)
    return;
  const places: Record<string, number> = {
    ArrowLeft: walk.chosen - 1,
    ArrowUp: walk.chosen - 1,
    ArrowRight: following(walk),
    ArrowDown: following(walk),
    Home: 0,
    End: walk.steps.length - 1,
  };
  const place = places[event.key];
  if (place !== undefined) choose(place);
  else if (event.key === '/') expressionField.focus();
  else return;
  event.preventDefault();
});

const MOODS = {
  holds: 'passed',
  violated: '',
  error: '',
  undecided: 'open',
  'not checked': 'open',
};
const key = (name: string) => make('kbd', '', name);

document.title = `${model.specification.name}: ${data.verdict}`;
watched.setAttribute('aria-live', 'polite');
document.body.append(
  make(
    'header',
    MOODS[data.verdict],
    make('h1', '', make('span', 'verdict', data.verdict), data.title),
    make('span', 'where', [model.config.name, data.counts].filter(Boolean).join(' · ')),
  ),
  make(
    'nav',
    'bar',
    back,
    forward,
    link('Initial states', () => choose(-1)),
    reset,
    count,
  ),
  make('main', 'behaviour', behaviourTitle, behaviour),
  make('section', 'ways', waysTitle, conditionField, ways),
  make(
    'aside',
    'panel',
    ...findingView(),
    make('section', 'event', make('h2', '', 'Evaluate'), expressionField, watched, state),
    make(
      'div',
      'help',
      key('←'),
      ' ',
      key('→'),
      ' step · ',
      key('/'),
      ' evaluate · click a possible step to take it',
    ),
  ),
);
drawBehaviour();
go(found);
