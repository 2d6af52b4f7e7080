/** The side panel: the proof, the chosen operation, and a legend. */

import { truncate } from '../../../text/truncate.ts';
import { createElement, linkButton } from '../../shared/browser/dom.ts';
import type { Cycle, HistoryPageData, PageOrder, Timeline } from '../data.ts';

type OnSelect = (operation: number) => void;

const HIGHLIGHTS_LISTED_MAX = 12;

const OUTCOMES = {
  ok: 'ok',
  fail: 'failed: it had no effect',
  unknown: 'unknown: it may take effect at any later time, or never',
};

export function renderFinding(data: HistoryPageData, timeline: Timeline, onSelect: OnSelect) {
  const { verdict, summary, explanation, cycle } = data;
  const [first = '', ...rest] = explanation;
  const paragraphs = (texts: readonly string[]) =>
    texts.filter(Boolean).map((text) => createElement('p', '', text));
  const finding = createElement(
    'section',
    `finding ${verdict === 'violated' ? 'failed' : ''}`,
    createElement('p', 'rule', createElement(verdict === 'violated' ? 'strong' : 'b', '', summary)),
    ...paragraphs([first]),
    ...(cycle ? [renderCycleEdges(cycle, timeline, onSelect)] : []),
    ...paragraphs(rest),
    ...(cycle ? [] : renderHighlightedOperations(timeline, onSelect)),
    ...(timeline.order?.type === 'longest' ? renderLongestOrder(timeline, timeline.order) : []),
  );
  finding.tabIndex = 0;
  return finding;
}

function renderCycleEdges(
  { nodes }: Cycle,
  { operations }: Timeline,
  onSelect: OnSelect,
): HTMLElement {
  const link = (i: number) => {
    const { operation } = nodes[i % nodes.length]!;
    return linkButton(operations[operation]!.name ?? '', () => onSelect(operation));
  };
  const items = nodes.map(({ edge, reason }, i) =>
    createElement('li', '', link(i), ' is before ', link(i + 1), ` (${edge}): ${reason}.`),
  );
  return createElement('ol', 'edges', ...items);
}

function renderHighlightedOperations({ operations }: Timeline, onSelect: OnSelect): HTMLElement[] {
  const items = operations.flatMap(({ role, name, client, text }, i) => {
    if (role === undefined) return [];
    const label = `${name ?? client}: ${truncate(text, 60)}`;
    return createElement(
      'li',
      '',
      linkButton(label, () => onSelect(i)),
    );
  });
  if (items.length === 0) return [];
  const list = createElement('ul', 'marked', ...items.slice(-HIGHLIGHTS_LISTED_MAX));
  return [createElement('h2', '', 'Operations of the proof'), list];
}

function renderLongestOrder({ operationCount }: Timeline, { length, lastState }: PageOrder) {
  return [
    createElement('h2', '', 'Longest legal order found'),
    createElement(
      'p',
      'longest',
      `It has ${length} of the ${operationCount} operations, and ends in the state `,
      createElement('code', '', lastState),
      '.',
    ),
  ];
}

export function renderOperationDetails(
  { operations, order }: Timeline,
  index: number,
): HTMLElement[] {
  const { name, client, text, outcome, location, callTime, returnTime } = operations[index]!;
  const step = order?.steps.find(({ operation }) => operation === index);
  const rows = {
    client,
    outcome: OUTCOMES[outcome],
    called: callTime,
    returned: returnTime,
    'in the order': order && (step ? `${step.position} of ${order.length}` : 'not in it'),
    'state before': step?.stateBefore,
    'state after': step?.stateAfter,
  };
  const cells = Object.entries(rows).flatMap(([label, value]) =>
    value === undefined
      ? []
      : createElement('tr', '', createElement('td', '', label), createElement('td', '', value)),
  );
  return [
    createElement('h2', '', name === undefined ? location : `${name}, ${location}`),
    createElement('pre', '', text),
    createElement('table', '', ...cells),
  ];
}

export function renderHelp({ order }: Timeline): HTMLElement {
  const key = (name: string) => createElement('kbd', '', name);
  const line = order?.type === 'longest' ? 'the longest legal order' : 'a legal order';
  return createElement(
    'footer',
    'help',
    'Time runs to the right, not to scale. A dashed operation got no answer. ',
    order && order.type !== 'sequential' ? `The green line is ${line}. ` : '',
    key('←'),
    ' ',
    key('→'),
    ' choose an operation, ',
    key('m'),
    ' the next of the proof.',
  );
}
