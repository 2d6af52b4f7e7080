/**
 * Selects the story of a failure: its faults, and the few other events that explain it best. The
 * scenario's annotations rank highest, followed by crashes, new leaders and faults. Messages and
 * timers are left out, except for the losses and timeouts of clients that the evidence names.
 */

import type { Finding, StoryEvent } from '../results/report.ts';
import { collapseRepeats } from '../results/sanitize.ts';
import { isClient, LARGE_CLUSTER_NODES, sortNodes } from '../sim/names.ts';
import { truncate } from '../text/truncate.ts';
import type { TraceEvent } from './event.ts';
import { faultStartsOf, isFaultOrNote } from './fault-pairs.ts';
import {
  describeGroup,
  formatDeliveryOutcome,
  formatGroupEvent,
  formatMethod,
  formatRoute,
  withSortedGroups,
} from './format.ts';
import { faultsIn, summarizeFaults } from './story-faults.ts';
import type { TraceRecord } from './trace.ts';

const EVENTS_MAX = 6;
/** Two lines, which is enough for a crash with its losses. */
const TEXT_CHARS_MAX = 116;
/** Up to this many faults and their ends are all told. Of more, those without room are summarized. */
const FAULTS_MAX = 12;
/** Only this many recent events are considered. Older ones rarely explain why a rule broke. */
const RECENT_EVENTS = 40;
/**
 * The most outputs in a story. They are frequent, and more would crowd out other events. None are
 * shown if the evidence names only nodes without outputs, such as clients.
 */
const OUTPUTS_MAX = 2;
/** The most lost messages and timeouts in a story. They are frequent, too. */
const LOSSES_MAX = 3;

/** In a larger cluster than this, events of nodes that the evidence does not name rank lower. */
const SMALL_CLUSTER_NODES = 7;
const LISTED_NODES_MAX = 12;
const MENTIONED_NODE_BONUS = 1.5;
const OTHER_NODE_PENALTY = -3;
/** The kinds of events that a chart annotation at the same instant replaces. */
const REPLACEABLE_KINDS = new Set(['fault', 'pause', 'resume', 'crash']);

/** The importance of each kind of event to a reader. Other kinds are left out. */
const WEIGHT_BY_KIND: Readonly<Record<string, number>> = {
  note: 9,
  crash: 8,
  pause: 8,
  resume: 7,
  restart: 6,
  fault: 5,
  drop: 4.5,
  timeout: 4,
  emit: 3,
};
const LEADER_ROLES = new Set(['leader', 'primary']);

interface Candidate {
  readonly record: TraceRecord;
  /** The same event on other nodes or links at the same instant. */
  readonly mergedRecords: readonly TraceRecord[];
  readonly index: number;
  readonly isMentioned: boolean;
  readonly weight: number;
}

/**
 * Returns the faults and the six most important events in time order, ending at the failure. If the
 * finding has a diagnosis, outputs and messages are omitted, because the diagnosis covers them.
 */
export function storyOf(
  records: readonly TraceRecord[],
  finding: Finding,
  { hasDiagnosis = false, fromMs = 0 } = {},
): StoryEvent[] {
  const endMs = storyEndMs(finding);
  const allNodes = new Set(records.flatMap(({ node }) => node ?? []));
  const hasManyNodes = allNodes.size > SMALL_CLUSTER_NODES;
  const isLargeCluster = allNodes.size > LARGE_CLUSTER_NODES;
  const evidenceNodes = new Set(nodesMentionedIn(finding.evidence, allNodes));
  const highlightedNodes = hasManyNodes ? evidenceNodes : new Set();
  const hasOutputs = records.some(
    ({ kind, node = '' }) => kind === 'emit' && evidenceNodes.has(node),
  );
  const isAboutClients = evidenceNodes.size > 0 && !hasOutputs;
  const annotatedTimesMs = new Set(
    records.flatMap(({ details, atMs }) => (details.tells ? atMs : [])),
  );
  const isAnnotated = ({ kind, atMs }: TraceRecord) =>
    REPLACEABLE_KINDS.has(kind) && annotatedTimesMs.has(atMs);
  const isRedundant = ({ kind }: TraceRecord) =>
    (hasDiagnosis && FREQUENT_KINDS.has(kind)) ||
    kind === 'fault' ||
    (kind === 'emit' && (isAboutClients || (isLargeCluster && highlightedNodes.size === 0)));
  const faults = faultsIn(records, endMs);
  const relevantRecords = records.filter(
    (record) =>
      record.atMs >= fromMs &&
      record.atMs <= endMs &&
      !isAnnotated(record) &&
      (faults.has(record) || (isRelevant(record, evidenceNodes) && !isRedundant(record))),
  );
  // Among many nodes, those that the evidence names must not vanish in a group that crashes.
  const events = mergeSimultaneous(
    relevantRecords,
    ({ kind }) => !hasManyNodes || kind === 'fault',
  );
  const candidates = events.map(({ record, mergedRecords, index }): Candidate => {
    const isMentioned =
      highlightedNodes.size > 0 &&
      [record, ...mergedRecords]
        .flatMap((member) => nodesInvolvedIn(member, allNodes))
        .some((node) => highlightedNodes.has(node));
    const isOtherNode = highlightedNodes.size > 0 && record.node !== undefined && !isMentioned;
    const adjustment = isMentioned ? MENTIONED_NODE_BONUS : isOtherNode ? OTHER_NODE_PENALTY : 0;
    return {
      record,
      mergedRecords,
      index,
      isMentioned,
      weight: weightOf(record.details) + adjustment,
    };
  });
  const candidatesOfKinds = (...kinds: string[]) =>
    candidates.filter(({ record }) => kinds.includes(record.kind));
  const outputs = candidatesOfKinds('emit').slice(-OUTPUTS_MAX);
  const losses = candidatesOfKinds('drop', 'timeout').slice(-LOSSES_MAX);
  const infrequentEvents = candidates.filter(({ record }) => !FREQUENT_KINDS.has(record.kind));
  const recentEvents = [true, false].flatMap((wantsMentioned) =>
    infrequentEvents
      .filter(({ isMentioned }) => isMentioned === wantsMentioned)
      .slice(-RECENT_EVENTS),
  );
  const topCandidates = [...recentEvents, ...losses, ...outputs]
    .sort((a, b) => b.weight - a.weight || b.index - a.index)
    .slice(0, EVENTS_MAX);
  // A crash point is no fault until the node crashes there.
  const faultCandidates = candidates.filter(
    ({ record }) => faults.has(record) && record.details.fault?.do !== 'crashAt',
  );
  // Without the last fault, a reader would take the network for cut long after it has healed.
  const toldFaults =
    faultCandidates.length <= FAULTS_MAX ? faultCandidates : faultCandidates.slice(-1);
  const told = withoutUnpairedEnds([...new Set([...topCandidates, ...toldFaults])], records);
  const untoldFaults = faultCandidates
    .filter((candidate) => !told.includes(candidate))
    .flatMap(({ record, mergedRecords }) => [record, ...mergedRecords]);
  const rankByCandidate = ranksOf(told, records);
  const story = told
    .sort((a, b) => a.index - b.index)
    .map((candidate) => ({
      atMs: candidate.record.atMs,
      text: shorten(describeMerged(candidate.record, candidate.mergedRecords)),
      event: records.indexOf(candidate.record),
      rank: rankByCandidate.get(candidate) as number,
    }));
  const summary = summarizeFaults(untoldFaults).map((event) => ({
    ...event,
    rank: told.length + 1,
  }));
  return [...summary, ...story].sort((a, b) => a.atMs - b.atMs);
}

const REACTIONS = new Set(['state', 'emit']);

/**
 * Ranks what was done to the nodes before their reactions, and else by weight, the later one first.
 * The end of a fault has the rank of its beginning, or a short story would
 * leave a node down that has come back. For the same reason, a final heal ranks first.
 */
function ranksOf(
  story: readonly Candidate[],
  records: readonly TraceRecord[],
): Map<Candidate, number> {
  const isCause = ({ record }: Candidate) => Number(!REACTIONS.has(record.kind));
  const sorted = story.toSorted(
    (a, b) => isCause(b) - isCause(a) || b.weight - a.weight || b.index - a.index,
  );
  const ranks = new Map(sorted.map((candidate, i) => [candidate, i + 1 - isCause(candidate)]));
  const faultsAndNotes = records.filter(isFaultOrNote);
  const recordsOf = ({ record, mergedRecords }: Candidate) => [record, ...mergedRecords];
  for (const end of story.toSorted((a, b) => a.index - b.index)) {
    const starts = recordsOf(end).flatMap((record) => faultStartsOf(faultsAndNotes, record));
    const start = sorted.find((other) => recordsOf(other).some((r) => starts.includes(r)));
    if (start !== undefined) ranks.set(end, ranks.get(start) as number);
  }
  const lastFault = story
    .toSorted((a, b) => a.index - b.index)
    .findLast(({ record }) => record.kind === 'fault');
  if (lastFault?.record.details.fault?.do === 'heal') ranks.set(lastFault, 0);
  return ranks;
}

/** Drops the end of a fault if its beginning did not fit. */
function withoutUnpairedEnds(
  story: readonly Candidate[],
  records: readonly TraceRecord[],
): Candidate[] {
  const includedRecords = new Set(
    story.flatMap(({ record, mergedRecords }) => [record, ...mergedRecords]),
  );
  const faultsAndNotes = records.filter(isFaultOrNote);
  const isUnpairedEnd = (record: TraceRecord) => {
    const starts = faultStartsOf(faultsAndNotes, record);
    return starts.length > 0 && !starts.some((start) => includedRecords.has(start));
  };
  return story.filter(
    ({ record, mergedRecords }) => ![record, ...mergedRecords].every(isUnpairedEnd),
  );
}

const FREQUENT_KINDS = new Set(['emit', 'drop', 'timeout']);

/**
 * Whether an event may appear. Losses and timeouts count only for clients that the evidence names.
 */
function isRelevant(
  { kind, node = '', details }: TraceRecord,
  evidenceNodes: ReadonlySet<string>,
): boolean {
  if (kind !== 'drop' && kind !== 'timeout') return weightOf(details) > 0;
  const endpoints = details.wire === undefined ? [node] : [details.wire.from, details.wire.to];
  return endpoints.some((endpoint) => isClient(endpoint) && evidenceNodes.has(endpoint));
}

/** The time at which the story ends. A history is checked long after its operations completed. */
function storyEndMs({ core = [], atMs }: Finding): number {
  const returnTimesMs = core.flatMap(({ returnAtMs }) => returnAtMs ?? []);
  return returnTimesMs.length === 0 ? atMs : Math.max(...returnTimesMs);
}

function weightOf({ kind, role }: TraceEvent): number {
  if (kind === 'state') return LEADER_ROLES.has(role) ? 8 : 0;
  return WEIGHT_BY_KIND[kind] ?? 0;
}

/** Returns those of `names` that an event involves. */
export function nodesInvolvedIn(
  { node, details }: Pick<TraceRecord, 'node' | 'details'>,
  names: ReadonlySet<string>,
): string[] {
  if (node !== undefined) return [node];
  if (details.fault !== undefined) return nodesInArguments(details.fault, names);
  return details.words === undefined ? [] : nodesMentionedIn(details.words, names);
}

/** Returns those of `names` that occur in the arguments of a fault, at any depth. */
function nodesInArguments(value: unknown, names: ReadonlySet<string>): string[] {
  if (typeof value === 'string') return names.has(value) ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.values(value).flatMap((item) => nodesInArguments(item, names));
}

/** Returns those of `names` that a sentence mentions. */
export function nodesMentionedIn(sentence: string, names: ReadonlySet<string>): string[] {
  return sentence.match(/\b[a-z]+\d+\b/g)?.filter((name) => names.has(name)) ?? [];
}

/** Merges events that happened to several nodes or links at the same instant. */
function mergeSimultaneous(
  records: readonly TraceRecord[],
  mayMerge: (record: TraceRecord) => boolean,
): Pick<Candidate, 'record' | 'mergedRecords' | 'index'>[] {
  const groups: { record: TraceRecord; mergedRecords: TraceRecord[]; index: number }[] = [];
  const mergedByKey = new Map<string, TraceRecord[]>();
  for (const [index, record] of records.entries()) {
    const mergeKey = mayMerge(record) ? mergeKeyOf(record) : undefined;
    const key = `${record.atMs} ${mergeKey}`;
    const mergedRecords = mergeKey === undefined ? undefined : mergedByKey.get(key);
    if (mergedRecords !== undefined) {
      mergedRecords.push(record);
      continue;
    }
    const item = { record, mergedRecords: [], index };
    groups.push(item);
    if (mergeKey !== undefined) mergedByKey.set(key, item.mergedRecords);
  }
  return groups;
}

const MERGEABLE_KINDS = new Set(['crash', 'restart', 'pause']);
const LINK_FAULTS = new Set(['cut', 'mend']);

/** The key by which simultaneous events are merged, or undefined if this one is never merged. */
function mergeKeyOf({ kind, details }: TraceRecord): string | undefined {
  if (MERGEABLE_KINDS.has(kind)) return JSON.stringify(details);
  if (details.fault?.node) return details.words.replace(String(details.fault.node), '');
  return details.fault && LINK_FAULTS.has(details.fault.do) ? details.fault.do : undefined;
}

function describeMerged(
  { node, text, details }: TraceRecord,
  mergedRecords: readonly TraceRecord[],
): string {
  const { wire } = details;
  if (wire !== undefined)
    return `${formatRoute(wire)} ${formatMethod(wire)}${formatDeliveryOutcome(details)}`;
  if (details.fault?.node) {
    const targets = mergedRecords.map((other) => String(other.details.fault?.node));
    const target = String(details.fault.node);
    const nodes = sortNodes(new Set([target, ...targets]));
    return text.replace(
      target,
      nodes.length > LISTED_NODES_MAX ? describeGroup(nodes) : `${nodes}`,
    );
  }
  if (node === undefined)
    return [text, ...mergedRecords.map(formatLink).map(withSortedGroups)].join(', ');
  if (mergedRecords.every((other) => other.node === node)) return `${node} ${text}`;
  const nodes = sortNodes(new Set([node, ...mergedRecords.flatMap((other) => other.node ?? [])]));
  return `${nodes} ${formatGroupEvent(details)}`;
}

/** Formats a further link of a merged cut or repair: `n2 → n1`. */
const formatLink = ({ details: { fault } }: TraceRecord) =>
  `${describeGroup(fault?.from as string)} → ${describeGroup(fault?.to as string)}`;

function shorten(text: string): string {
  const collapsedText = collapseRepeats(text);
  return truncate(collapsedText, TEXT_CHARS_MAX);
}
