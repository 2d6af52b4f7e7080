/**
 * Finds out which mutations a run reaches. Runs are deterministic, so a run that never evaluates
 * the changed code goes as it does without the change, and need not be made. The code is
 * instrumented with probes that write to the node's log, which changes nothing in a run.
 */
import { LOG_LINES_MAX } from '../../cluster/process.ts';
import type { TraceRecord } from '../../trace/trace.ts';
import type { Mutation, SourceFile } from './mutations.ts';

const PROBE = 'faultlab$probe';

/** A probe logs once per incarnation. It returns the identity, so it runs before its expression. */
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

/** Returns the text of a file with probes. The id of a probe is the index of its mutation. */
export function instrument(file: SourceFile, mutations: readonly Mutation[]): string {
  const insertions = mutations.flatMap(({ file: other, guard }, id) => {
    if (other !== file || guard === undefined) return [];
    const length = guard.end - guard.start;
    // At one position, expressions are closed first, and a longer one is opened before a shorter.
    return [
      { at: guard.start, rank: -length, text: ` ${PROBE}(${id})((` },
      { at: guard.end, rank: Number.MIN_SAFE_INTEGER, text: '))' },
    ];
  });
  insertions.sort((a, b) => a.at - b.at || a.rank - b.rank);
  let [result, from] = ['', 0];
  for (const { at, text } of insertions) {
    result += file.text.slice(from, at) + text;
    from = at;
  }
  return result + file.text.slice(from) + PROBE_SOURCE;
}

/** The ids of the probes that a trace shows; undefined if a log was full, and may lack some. */
export function probesIn(trace: readonly TraceRecord[]): number[] | undefined {
  const lineCounts = new Map<string | undefined, number>();
  const ids: number[] = [];
  for (const { node, facts } of trace) {
    if (facts.kind !== 'log') continue;
    const lineCount = (lineCounts.get(node) ?? 0) + 1;
    if (lineCount >= LOG_LINES_MAX) return undefined;
    lineCounts.set(node, lineCount);
    if (facts.words.startsWith(PROBE)) ids.push(Number(facts.words.slice(PROBE.length)));
  }
  return ids;
}
