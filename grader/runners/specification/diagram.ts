/** A counterexample as the diagram of a finding, which has to fit a terminal. */
import { wrap } from '../../results/text.ts';
import { formatTrace } from '../../tla/index.ts';

/** 80 columns, less the report's indentation. */
const WIDTH = 78;
/** The name of a variable, with the padding on both sides. */
const LABEL_PATTERN = /^ {8}\S{1,24} +/;

/** Wraps a long value with a hanging indent. */
function wrapValue(line: string): string[] {
  const label = LABEL_PATTERN.exec(line)?.[0];
  if (label === undefined || line.length <= WIDTH) return [line];
  const indent = ' '.repeat(label.length);
  const parts = wrap(line.slice(label.length), WIDTH - label.length);
  return parts.map((part, i) => (i === 0 ? label : indent) + part);
}

export const formatDiagram: typeof formatTrace = (trace, variables) =>
  formatTrace(trace, variables).flatMap(wrapValue);
