/**
 * Selects the story of a failure on real servers from the record of its run. Lines are chosen by
 * what they say, not by their position, because any retry loop would push the cause out.
 */
import type { StoryEvent } from '../../results/report.ts';
import { plural } from '../../results/text.ts';
import type { RecordLine } from '../../servers/harness/scenario/context.ts';
import { truncate } from '../../text/truncate.ts';

const ANNOTATIONS_SOFT_MAX = 8;
const REQUESTS_MAX = 6;
const TEXT_CHARS_MAX = 140;

/** Keeps the faults, and the submission's most relevant changes. Marks where lines are omitted. */
export function storyOf(record: readonly RecordLine[], evidence: string): StoryEvent[] {
  const lines = record.filter(({ isStoryCandidate }) => isStoryCandidate);
  const annotations = lines.filter(({ isAnnotation }) => isAnnotation);
  const requests = lines.filter(({ isAnnotation }) => !isAnnotation);
  const selected = new Set([
    ...selectAnnotations(annotations),
    ...selectRequests(requests, evidence),
  ]);
  const story: StoryEvent[] = [];
  let omitted: RecordLine[] = [];
  const markGap = () => {
    const [first] = omitted;
    if (first) story.push({ atMs: first.atMs, text: `… ${plural(omitted.length, 'more step')}` });
    omitted = [];
  };
  for (const line of lines) {
    if (!selected.has(line)) omitted.push(line);
    else {
      markGap();
      story.push({ atMs: line.atMs, text: truncate(line.text, TEXT_CHARS_MAX) });
    }
  }
  markGap();
  return story;
}

/**
 * A scenario with many rounds repeats its faults, and fails in the last round. Only repetitions are
 * dropped: lines that differ from a later one in nothing but numbers.
 */
function selectAnnotations(annotations: readonly RecordLine[]): RecordLine[] {
  if (annotations.length <= ANNOTATIONS_SOFT_MAX) return [...annotations];
  const distinct = annotations.filter(
    (line) => annotations.findLast(({ text }) => text === line.text) === line,
  );
  const lastOfFault = new Map(distinct.map((line) => [faultOf(line), line]));
  return [
    ...distinct.slice(0, 2),
    ...lastOfFault.values(),
    ...distinct.slice(2 - ANNOTATIONS_SOFT_MAX),
  ];
}

/** Strips numbers but keeps node ids, because the same fault on another node is not a repeat. */
const faultOf = ({ text }: RecordLine) => text.replace(/\b\d+/g, '');

/** Picks, by priority: the evidence's first mention, the last request, the first of each kind. */
function selectRequests(requests: readonly RecordLine[], evidence: string): RecordLine[] {
  if (requests.length <= REQUESTS_MAX) return [...requests];
  const firstOfKind = new Map<string, RecordLine>();
  for (const line of requests)
    if (!firstOfKind.has(kindOf(line))) firstOfKind.set(kindOf(line), line);
  const byPriority = [
    ...findFirstMention(requests, evidence),
    ...requests.slice(-1),
    ...[...firstOfKind.values()].reverse(),
  ];
  return [...new Set(byPriority)].slice(0, REQUESTS_MAX);
}

/** Requests of one kind differ only in nodes, numbers and values. */
const kindOf = ({ text }: RecordLine) => text.replace(/ {2}\[.*|"[^"]*"|\d+/gs, '').slice(0, 40);

/** Quoted strings, and words that hold a digit. Node ids are too common to single out a request. */
const identifiersIn = (text: string) =>
  (text.match(/(?<=")[^"\s][^"]*(?=")|[\w-]*\d[\w-]*/g) ?? []).filter((id) => !/^n\d+$/.test(id));

/** The first request that mentions the rarest of the identifiers in the evidence. */
function findFirstMention(requests: readonly RecordLine[], evidence: string): RecordLine[] {
  const mentions = requests.map((line) => ({ line, identifiers: identifiersIn(line.text) }));
  const [rarest = []] = identifiersIn(evidence)
    .map((id) => mentions.filter(({ identifiers }) => identifiers.includes(id)))
    .filter((found) => found.length > 0)
    .sort((a, b) => a.length - b.length);
  return rarest.slice(0, 1).map(({ line }) => line);
}
