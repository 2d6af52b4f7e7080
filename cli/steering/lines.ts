/** Shows a steered run as lines of text, 80 columns wide. */

import { detailLines, type Style } from '../../grader/report/terminal.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { plural, seconds, wrap } from '../../grader/results/text.ts';
import { pictureOf } from '../../grader/results/timeline.ts';
import { describeStepIn } from '../../grader/steering/format.ts';
import { branchOf, type SteeringHistory } from '../../grader/steering/history.ts';
import type { MessageView, NodeView, SteeringView } from '../../grader/steering/view.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { availableCommands } from './parse.ts';

const COLUMNS = 80;
const USAGE_COLUMNS = 28;

/** Sanitises the line, because a step may include an arbitrary method name from the submission. */
const fitLine = (text: string) => truncate(sanitize(text), COLUMNS);

/** Wraps `text` beside a label. */
const withLabel = (label: string, text: string) =>
  wrap(sanitize(text), COLUMNS - label.length).map(
    (line, i) => (i === 0 ? label : '').padEnd(label.length) + line,
  );

/** The nodes and the waiting messages. A truncated list is marked as such. */
export function stateLines(view: SteeringView, messagesMax = Number.POSITIVE_INFINITY): string[] {
  const { nodes, messages, nowMs } = view;
  const omittedCount = messages.length - messagesMax;
  return [
    `At ${seconds(nowMs)}:`,
    ...nodes.flatMap(nodeLines),
    messages.length === 0
      ? 'No message is waiting.'
      : `Waiting: ${plural(messages.length, 'message')}`,
    ...(omittedCount > 0 ? [`     … ${omittedCount} older; "show" lists all`] : []),
    ...messages.map(messageLine).slice(-messagesMax),
  ];
}

function nodeLines({ id, status, state, nextTimerMs, unreachablePeers }: NodeView): string[] {
  const details = [
    ...(status === 'up' ? [] : [status]),
    ...state.map(([field, value]) => `${field}=${value}`),
    ...(unreachablePeers.length > 0 ? [`(cut off from ${unreachablePeers.join(',')})`] : []),
    ...(nextTimerMs === undefined ? [] : [`(timer in ${Math.ceil(nextTimerMs)} ms)`]),
  ];
  return withLabel(`  ${id.padEnd(3)} `, details.join(' ') || 'up');
}

function messageLine(
  { selector, name, summary, isCopy, undeliverableReason }: MessageView,
  i: number,
): string {
  const tags = [...(isCopy ? ['copy'] : []), ...(undeliverableReason ? [undeliverableReason] : [])];
  const tagText = tags.length > 0 ? `(${tags.join('; ')}) ` : '';
  return fitLine(
    `${String(i + 1).padStart(4)}  ${selector.from} → ${selector.to} ${name} ${tagText}${summary}`,
  );
}

/** The last executed step and its effects. */
export function stepLines(view: SteeringView): string[] {
  const { script, startedStepCount, effects } = view;
  const step = script.steps[startedStepCount - 1];
  if (step === undefined) return ['No step is done.'];
  return [
    ...withLabel(`${startedStepCount}. `, describeStepIn(view, step)),
    ...effects.map((effect) => fitLine(`     ${effect}`)),
  ];
}

/** The verdict, once the run has one. */
export function outcomeLines({ outcome, nowMs }: SteeringView, style: Style): string[] {
  if (outcome.kind === 'open') return [];
  if (outcome.kind === 'passed') return ['passed: all faults are over, and no rule is broken'];
  if (outcome.kind !== 'failed') return ['undecided', ...detailLines('Why', outcome.reason, style)];
  const { rule, evidence, lookAt } = outcome.finding;
  return [
    style.colours.red(`failed at ${seconds(nowMs)}`),
    ...detailLines('Broken rule', rule, style),
    ...detailLines('Evidence', evidence, style),
    ...pictureOf(outcome.finding).map((line) => `  ${line}`),
    ...detailLines('Look at', lookAt, style),
  ];
}

export function historyLines(view: SteeringView, history: SteeringHistory): string[] {
  const lines = branchOf(history).map((step, i) => {
    const undoneSuffix = i < history.position ? '' : ' (taken back)';
    return fitLine(`${String(i + 1).padStart(4)}. ${describeStepIn(view, step)}${undoneSuffix}`);
  });
  return lines.length > 0 ? lines : ['No step is done.'];
}

export function branchLines(view: SteeringView, { branches, branch }: SteeringHistory): string[] {
  return branches.map((steps, i) => {
    const last = steps.at(-1);
    const lastStepText = last ? `, the last: ${describeStepIn(view, last)}` : '';
    return fitLine(
      `${i === branch ? '>' : ' '} ${i + 1}  ${plural(steps.length, 'step')}${lastStepText}`,
    );
  });
}

export function helpLines(view: SteeringView): string[] {
  return availableCommands(view).flatMap(({ name, usage, help }) => {
    const synopsis = `  ${name} ${usage}`;
    const isLong = synopsis.length >= USAGE_COLUMNS;
    return [
      ...(isLong ? [synopsis] : []),
      ...withLabel((isLong ? '' : synopsis).padEnd(USAGE_COLUMNS), help),
    ];
  });
}
