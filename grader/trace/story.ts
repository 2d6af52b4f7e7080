/**
 * Selects the story of a failure: the few events of a trace that explain it best. The scenario's
 * annotations rank highest, followed by crashes, new leaders and faults. Messages and timers are
 * left out, except for the losses and timeouts of clients that the evidence names.
 */

import { squeezed } from '../results/plain.ts';
import type { Finding, StoryEvent } from '../results/report.ts';
import { FLEET } from '../sim/names.ts';
import type { TraceEvent } from './event.ts';
import type { TraceRecord } from './trace.ts';
import { describeGroup, fateWords, nameOf, textOfMany, wayOf } from './words.ts';

const EVENTS_MAX = 6;
/** Events further back are rarely part of why a rule broke. */
const RECENT = 40;
/**
 * Outputs are frequent, and more of them would displace the rest of the story. They are left out
 * entirely if the evidence names only nodes without outputs, such as clients.
 */
const OUTPUTS_MAX = 2;
/** Lost messages and timeouts are frequent, too. */
const IN_VAIN_MAX = 3;

/** In a larger cluster than this, events of nodes that the evidence does not name rank lower. */
const CROWD = 7;
const NAMED = 1.5;
const OF_OTHER = -3;
/** The kinds of events that a chart annotation at the same instant replaces. */
const TOLD = new Set(['fault', 'pause', 'resume', 'crash']);

/** The importance of each kind of event to a reader. Other kinds are left out. */
const WEIGHT: Readonly<Record<string, number>> = {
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
const LEADERS = new Set(['leader', 'primary']);

interface Candidate {
  readonly record: TraceRecord;
  /** The same event on other nodes or links at the same instant. */
  readonly also: readonly TraceRecord[];
  readonly i: number;
  readonly isAbout: boolean;
  readonly weight: number;
}

/**
 * Returns up to six events in time order, ending at the failure. If the finding has a diagnosis,
 * outputs and messages are left to that.
 */
export function tellStory(
  records: readonly TraceRecord[],
  finding: Finding,
  { hasCloseUp = false } = {},
): StoryEvent[] {
  const endMs = seenAtMs(finding);
  const all = new Set(records.flatMap(({ node }) => node ?? []));
  const isCrowd = all.size > CROWD;
  const isFleet = all.size > FLEET;
  const inEvidence = new Set(namesIn(finding.evidence, all));
  const named = isCrowd ? inEvidence : new Set();
  const hasOutputs = records.some(({ kind, node = '' }) => kind === 'emit' && inEvidence.has(node));
  const isAboutClients = inEvidence.size > 0 && !hasOutputs;
  const notedAtMs = new Set(records.flatMap(({ facts, atMs }) => (facts.tells ? atMs : [])));
  const isNoted = ({ kind, atMs }: TraceRecord) =>
    (hasCloseUp && IN_CROWDS.has(kind)) ||
    (TOLD.has(kind) && notedAtMs.has(atMs)) ||
    (kind === 'emit' && (isAboutClients || (isFleet && named.size === 0)));
  const told = records.filter(
    (record) => record.atMs <= endMs && isTold(record, inEvidence) && !isNoted(record),
  );
  const events = isCrowd ? told.map((record, i) => ({ record, also: [], i })) : together(told);
  const candidates = events.map(({ record, also, i }): Candidate => {
    const isAbout = named.size > 0 && nodesOf(record, all).some((node) => named.has(node));
    const isOfOther = named.size > 0 && record.node !== undefined && !isAbout;
    const shift = isAbout ? NAMED : isOfOther ? OF_OTHER : 0;
    return { record, also, i, isAbout, weight: weigh(record.facts) + shift };
  });
  const ofKinds = (...kinds: string[]) =>
    candidates.filter(({ record }) => kinds.includes(record.kind));
  const outputs = ofKinds('emit').slice(-OUTPUTS_MAX);
  const inVain = ofKinds('drop', 'timeout').slice(-IN_VAIN_MAX);
  const others = candidates.filter(({ record }) => !IN_CROWDS.has(record.kind));
  const recent = [true, false].flatMap((about) =>
    others.filter(({ isAbout }) => isAbout === about).slice(-RECENT),
  );
  return [...recent, ...inVain, ...outputs]
    .sort((a, b) => b.weight - a.weight || b.i - a.i)
    .slice(0, EVENTS_MAX)
    .sort((a, b) => a.i - b.i)
    .map(({ record, also }) => ({
      atMs: record.atMs,
      text: short(words(record, also)),
      event: records.indexOf(record),
    }));
}

const IN_CROWDS = new Set(['emit', 'drop', 'timeout']);

/**
 * Whether an event may appear. Losses and timeouts count only for clients that the evidence names.
 */
function isTold({ kind, node = '', facts }: TraceRecord, inEvidence: ReadonlySet<string>): boolean {
  if (kind !== 'drop' && kind !== 'timeout') return weigh(facts) > 0;
  const ends = facts.wire === undefined ? [node] : [facts.wire.from, facts.wire.to];
  return ends.some((end) => end.startsWith('c') && inEvidence.has(end));
}

/** The time at which the story ends. A history is checked long after its operations completed. */
function seenAtMs({ core = [], atMs }: Finding): number {
  const ends = core.flatMap(({ returnAtMs }) => returnAtMs ?? []);
  return ends.length === 0 ? atMs : Math.max(...ends);
}

function weigh({ kind, role, clock }: TraceEvent): number {
  if (kind === 'state') return LEADERS.has(role) ? 8 : 0;
  // A clock that returns to normal speed is not interesting.
  if (clock?.rate === 1) return 0;
  return WEIGHT[kind] ?? 0;
}

/** Returns those of `names` that an event involves. */
export function nodesOf(
  { node, facts }: Pick<TraceRecord, 'node' | 'facts'>,
  names: ReadonlySet<string>,
): string[] {
  if (node !== undefined) return [node];
  if (facts.fault !== undefined) return namesAmong(facts.fault, names);
  return facts.words === undefined ? [] : namesIn(facts.words, names);
}

/** Returns those of `names` that occur in the arguments of a fault, at any depth. */
function namesAmong(value: unknown, names: ReadonlySet<string>): string[] {
  if (typeof value === 'string') return names.has(value) ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.values(value).flatMap((one) => namesAmong(one, names));
}

/**
 * Returns those of `names` that a sentence mentions. Nothing else is ever parsed from a lab's
 * prose.
 */
export function namesIn(sentence: string, names: ReadonlySet<string>): string[] {
  return sentence.match(/\b[a-z]\d+\b/g)?.filter((name) => names.has(name)) ?? [];
}

/** Merges events that happened to several nodes or links at the same instant. */
function together(records: readonly TraceRecord[]): Pick<Candidate, 'record' | 'also' | 'i'>[] {
  const told: { record: TraceRecord; also: TraceRecord[]; i: number }[] = [];
  const firsts = new Map<string, TraceRecord[]>();
  for (const [i, record] of records.entries()) {
    const what = sharedBy(record);
    const key = `${record.atMs} ${what}`;
    const also = what === undefined ? undefined : firsts.get(key);
    if (also !== undefined) {
      also.push(record);
      continue;
    }
    const one = { record, also: [], i };
    told.push(one);
    if (what !== undefined) firsts.set(key, one.also);
  }
  return told;
}

const OF_MANY = new Set(['crash', 'restart', 'pause']);
const LINKS = new Set(['cut', 'mend']);

/** The key by which simultaneous events are merged, or undefined if this one is never merged. */
function sharedBy({ kind, facts }: TraceRecord): string | undefined {
  if (OF_MANY.has(kind)) return JSON.stringify(facts);
  return facts.fault && LINKS.has(facts.fault.do) ? facts.fault.do : undefined;
}

function words({ node, text, facts }: TraceRecord, also: readonly TraceRecord[]): string {
  const { wire } = facts;
  if (wire !== undefined) return `${wayOf(wire)} ${nameOf(wire)}${fateWords(facts)}`;
  if (node === undefined) return [text, ...also.map(linkWords)].join(', ');
  if (also.length === 0) return `${node} ${text}`;
  return `${[node, ...also.map((other) => other.node)].join(',')} ${textOfMany(facts)}`;
}

/** Formats a further link of a merged cut or repair: `n2 → n1`. */
const linkWords = ({ facts: { fault } }: TraceRecord) =>
  `${describeGroup(fault?.from as string)} → ${describeGroup(fault?.to as string)}`;

function short(text: string): string {
  const told = squeezed(text);
  return told.length > 90 ? `${told.slice(0, 89)}…` : told;
}
