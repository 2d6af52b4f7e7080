/**
 * Measures which code of a submission a run executes. The code is instrumented with probes that
 * write to the node's log, which changes nothing in a run.
 */
import { LOG_LINES_MAX } from '../cluster/process.ts';
import type { TraceRecord } from '../trace/trace.ts';

const PROBE = 'faultlab$probe';

/**
 * A probe logs once per incarnation. It returns the identity function, so that
 * `probe(id)(expression)` logs before the expression is evaluated.
 */
const PROBE_SOURCE = `
var ${PROBE}d: Set<number> | undefined;
function ${PROBE}(id: number) {
  ${PROBE}d ??= new Set();
  if (!${PROBE}d.has(id)) console.log('${PROBE} ' + id);
  ${PROBE}d.add(id);
  return ${PROBE}Identity;
}
function ${PROBE}Identity(value: unknown) {
  return value;
}
`;

/** The range of an expression. If `end` is absent, `start` is where a statement can be inserted. */
export interface ProbeSite {
  readonly start: number;
  readonly end?: number;
}

/** Returns the text of a file with probes. The id of a probe is the index of its site. */
export function instrument(source: string, sites: readonly (ProbeSite | undefined)[]): string {
  const insertions = sites.flatMap((site, id) => {
    if (site === undefined) return [];
    const { start, end } = site;
    if (end === undefined) return [{ offset: start, rank: 0, text: `${PROBE}(${id});` }];
    // At one position, expressions are closed first, and a longer one is opened before a shorter.
    return [
      { offset: start, rank: start - end, text: ` ${PROBE}(${id})((` },
      { offset: end, rank: Number.MIN_SAFE_INTEGER, text: '))' },
    ];
  });
  insertions.sort((a, b) => a.offset - b.offset || a.rank - b.rank);
  let [result, cursor] = ['', 0];
  for (const { offset, text } of insertions) {
    result += source.slice(cursor, offset) + text;
    cursor = offset;
  }
  return result + source.slice(cursor) + PROBE_SOURCE;
}

/** The ids of the probes hit in a trace; undefined if a node's log may have been truncated. */
export function probesIn(
  trace: readonly Pick<TraceRecord, 'node' | 'details'>[],
): number[] | undefined {
  const lineCounts = new Map<string | undefined, number>();
  const ids: number[] = [];
  for (const { node, details } of trace) {
    if (details.kind !== 'log') continue;
    const lineCount = (lineCounts.get(node) ?? 0) + 1;
    if (lineCount >= LOG_LINES_MAX) return undefined;
    lineCounts.set(node, lineCount);
    if (details.words.startsWith(PROBE)) ids.push(Number(details.words.slice(PROBE.length)));
  }
  return ids;
}
