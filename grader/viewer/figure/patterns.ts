/** Gives each event of a run one line of text, and finds events by patterns for these lines. */
import type { Moment } from '../../lab/figure.ts';
import { formatRoute } from '../../trace/format.ts';
import { rowTextOf } from '../run/browser/row-text.ts';
import { RunModel } from '../run/browser/run.ts';
import type { RunPageData } from '../run/data.ts';
import { FigureError } from './error.ts';

/** The end of a message repeats the line of its send, so only a pattern with this start means it. */
const END_OF_MESSAGE = /^(arrives|lost): /;

export interface Match {
  readonly event: number;
  /** What each `*` stood for. */
  readonly wildcards: readonly string[];
}

export class EventLines {
  readonly run: RunModel;
  /** The text of each event without its node or route. */
  readonly texts: readonly string[];
  readonly lines: readonly string[];

  constructor(data: RunPageData) {
    const run = new RunModel({ ...data, finding: undefined });
    this.run = run;
    this.texts = run.events.map((_, i) => {
      const { name, rest } = rowTextOf(run, run.sendOf(i) ?? i);
      return (name + rest).trim();
    });
    this.lines = run.events.map(({ kind, lane }, i) => {
      const header = run.headerOf(i);
      const origin = header === undefined ? data.nodes[lane ?? -1] : formatRoute(header);
      const end =
        header && { deliver: 'arrives:', drop: 'lost:', discard: 'lost:' }[kind as string];
      return [end, origin, this.texts[i]].filter(Boolean).join(' ');
    });
  }

  /** The matches among `candidates`. @throws {FigureError} if there is none */
  findAll(pattern: string, candidates: readonly number[]): Match[] {
    const [, text = '', ordinal] = /^(.*?)(?: #(\d+))?$/.exec(pattern.replaceAll('->', '→')) ?? [];
    const parts = text.split('*').map(RegExp.escape);
    const expression = new RegExp(parts.join('(.*?)') + (text.endsWith('*') ? '$' : ''));
    const matches = candidates.flatMap((event) => {
      const line = this.lines[event] ?? '';
      const match =
        END_OF_MESSAGE.test(line) === END_OF_MESSAGE.test(text) && expression.exec(line);
      return match ? [{ event, wildcards: match.slice(1) }] : [];
    });
    const chosen = ordinal === undefined ? matches : matches.slice(+ordinal - 1, +ordinal);
    if (chosen.length > 0) return chosen;
    const range = `${(candidates[0] ?? this.lines.length) + 1} to ${(candidates.at(-1) ?? this.lines.length) + 1}`;
    throw new FigureError(`"${pattern}" matches none of the events ${range}`);
  }

  /** The event of a moment, at or after `first`. @throws {FigureError} if there is none */
  find(moment: Moment, first = 0): number {
    let event = first - 1;
    for (const pattern of [moment].flat())
      event = (this.findAll(pattern, [...this.lines.keys()].slice(event + 1))[0] as Match).event;
    return event;
  }
}
