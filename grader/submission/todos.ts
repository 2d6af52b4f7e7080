/** The TODO markers of a skeleton: `// TODO(A): make one call.` */

export interface Todo {
  /** The part or scenario that needs it: `A`, `B2`, or '' if it names none. */
  readonly target: string;
  /** From `TODO` to the end of its line. */
  readonly text: string;
  readonly line: number;
  readonly offset: number;
}

/** Matches a TODO in a comment of any of the languages, but not one that is quoted. */
const TODO = /(?<!`)(?:\/\/|\\\*|#)[ \t]*(TODO\b(?:\((\w+)\))?.*)/g;

export function todosInText(source: string): Todo[] {
  return [...source.matchAll(TODO)].map(({ 1: text = '', 2: target = '', index: offset }) => ({
    target,
    text,
    offset,
    line: source.slice(0, offset).split('\n').length,
  }));
}
