/** The text in the row of an event. */
import { formatArrival, formatMethod, formatRoute } from '../../../trace/format.ts';
import type { PageEvent } from '../data.ts';
import { prettifyJson, type RunModel } from './run.ts';

/** The parts of a row's text, in order; each has a style of its own. */
export interface RowText {
  readonly who: string;
  readonly name: string;
  readonly rest: string;
}

export function rowTextOf(run: RunModel, i: number): RowText {
  const event = run.events[i] as PageEvent;
  const { kind, lane, answer, short } = event;
  const text = run.texts[i] as string;
  const wire = run.wireOf(i);
  if (wire !== undefined) {
    const [who, name] = [`${formatRoute(wire)}  `, formatMethod(wire)];
    // The send of a message shows what is in it; its other events need not repeat that.
    if (kind === 'send') return { who, name, rest: ` ${short ?? prettifyJson(event.text)}` };
    return { who, name: name + (formatArrival(event) || ' arrives'), rest: '' };
  }
  const who = lane === undefined ? '' : `${run.data.nodes[lane]}  `;
  // The source of the rule and its full text are beside the diagram.
  if (kind === 'fail') return { who, name: `✗ ${text.split(': ')[0]}`, rest: '' };
  const isCulprit = run.core.get(i);
  const mark = isCulprit === undefined ? '' : isCulprit ? '✗ ' : '● ';
  const call = run.callOf(i);
  // A completion is shown with its invocation: `put("x", "1") → null`.
  const isAnswer = answer !== undefined && call !== undefined;
  return {
    who,
    name: mark + (isAnswer ? `${run.texts[call]} → ${prettifyJson(answer)}` : text),
    rest: '',
  };
}
