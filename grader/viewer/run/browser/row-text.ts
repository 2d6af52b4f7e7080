/** The text in the row of an event. */
import { formatDeliveryOutcome, formatMethod, formatRoute } from '../../../trace/format.ts';
import type { PageEvent } from '../data.ts';
import { prettifyJson, type RunModel } from './run.ts';

/** The parts of a row's text, in order; each has a style of its own. */
export interface RowText {
  readonly origin: string;
  readonly name: string;
  readonly rest: string;
}

export function rowTextOf(run: RunModel, i: number): RowText {
  const event = run.events[i] as PageEvent;
  const { kind, lane, resultText, summary } = event;
  const text = run.texts[i] as string;
  const header = run.headerOf(i);
  const isCulprit = run.isCulpritByEvent.get(i);
  const marker = isCulprit === undefined ? '' : isCulprit ? '✗ ' : '● ';
  if (header !== undefined) {
    const [origin, name] = [`${formatRoute(header)}  `, marker + formatMethod(header)];
    // The send of a message shows what is in it; its other events need not repeat that.
    if (kind === 'send') return { origin, name, rest: ` ${summary ?? prettifyJson(event.text)}` };
    return { origin, name: name + (formatDeliveryOutcome(event) || ' arrives'), rest: '' };
  }
  const origin = lane === undefined ? '' : `${run.data.nodes[lane]}  `;
  // The source of the rule and its full text are beside the diagram.
  if (kind === 'fail') return { origin, name: `✗ ${text.split(': ')[0]}`, rest: '' };
  const call = run.callOf(i);
  // A completion is shown with its invocation: `put("x", "1") → null`.
  const isCompletion = resultText !== undefined && call !== undefined;
  return {
    origin,
    name: marker + (isCompletion ? `${run.texts[call]} → ${prettifyJson(resultText)}` : text),
    rest: '',
  };
}
