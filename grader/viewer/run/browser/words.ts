/** The words in the row of an event. */
import { fateWords, nameOf, wayOf } from '../../../trace/words.ts';
import type { PageEvent } from '../data.ts';
import { type Run, readable } from './run.ts';

/** The parts of a row's text, in order; each has a style of its own. */
export interface Words {
  readonly who: string;
  readonly name: string;
  readonly rest: string;
}

export function wordsOf(run: Run, i: number): Words {
  const event = run.events[i] as PageEvent;
  const { k, n, answer, short } = event;
  const text = run.texts[i] as string;
  const wire = run.wireOf(i);
  if (wire !== undefined) {
    const [who, name] = [`${wayOf(wire)}  `, nameOf(wire)];
    // The send of a message shows what is in it; its other events need not repeat that.
    if (k === 'send') return { who, name, rest: ` ${short ?? readable(event.text)}` };
    return { who, name: name + (fateWords(event) || ' arrives'), rest: '' };
  }
  const who = n === undefined ? '' : `${run.data.nodes[n]}  `;
  // The source of the rule and its full text are beside the diagram.
  if (k === 'fail') return { who, name: `✗ ${text.split(': ')[0]}`, rest: '' };
  const isCulprit = run.core.get(i);
  const mark = isCulprit === undefined ? '' : isCulprit ? '✗ ' : '● ';
  const call = run.callOf(i);
  // An answer with its question: `put("x", "1") → null`.
  const isAnswer = answer !== undefined && call !== undefined;
  return {
    who,
    name: mark + (isAnswer ? `${run.texts[call]} → ${readable(answer)}` : text),
    rest: '',
  };
}
