/** The last calls and their attempts, for the page of a run. */
import type { StateDiagram } from 'faultlab';
import { callsDiagram } from '../../kit/calls-diagram.ts';
import { formatValue } from '../../kit/format.ts';

const VALUE_CHARS_MAX = 14;

export const stateDiagram = (): StateDiagram =>
  callsDiagram({
    formatCall: ({ method, args }) => `${method}(${args.map(formatTruncated).join(', ')})`,
    formatResult,
  });

function formatTruncated(value: unknown): string {
  const text = formatValue(value);
  return text.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX - 1)}…` : text;
}

/** `"a" v2`, `ok v3`, or the name of an error. A submission may answer anything. */
function formatResult(result: unknown): string {
  if (result === undefined) return 'done';
  const { ok, value, version, error }: Record<string, unknown> = Object(result);
  if (ok === false && typeof error === 'string')
    return error === 'maybe' ? error : `${error} error`;
  if (ok !== true) return formatTruncated(result);
  const valueText = value === undefined ? 'ok' : formatTruncated(value);
  return version === undefined ? valueText : `${valueText} v${formatTruncated(version)}`;
}
