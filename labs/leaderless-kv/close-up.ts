/**
 * The way of a key from disk to disk. Rows and messages are the student's own, so they are found by the key and the
 * values in them, and rows are only shortened.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import { timeOf, valueWords } from '../kit/calls.ts';
import {
  between,
  type Exchange,
  exchangesOf,
  mentions,
  outcomeWords,
  withoutRepeats,
} from '../kit/exchanges.ts';
import { changesOf, firstSlip, type RowChange } from './rows.ts';
import { whyFailed } from './symptoms.ts';

/** Nodes that do the same within this time share a line. */
const TOGETHER_MS = 50;
const DAY_MS = 86_400_000;
/** After so long without a word about the key, it matters what the nodes did instead. */
const QUIET_MS = 5000;

interface Deed {
  readonly atMs: number;
  readonly node: string;
  readonly words: (nodes: string) => string;
}

export function closeUp(run: FailedRun): Diagnosis | undefined {
  const { finding, trace } = run;
  const calls = trace.flatMap(({ atMs, node, facts: { called } }) =>
    called?.method === 'put' || called?.method === 'get'
      ? {
          atMs,
          node,
          isPut: called.method === 'put',
          key: String(called.args[0]),
          value: called.method === 'put' ? (called.args[1] as string | null) : null,
        }
      : [],
  );
  const named = calls.filter(({ value }) => value && mentions(finding.evidence, value));
  const first =
    named.at(-2) ?? named[0] ?? calls.findLast(({ key }) => mentions(finding.evidence, key));
  if (first === undefined) return undefined;
  const { key } = first;
  const values = calls.flatMap((call) => (call.key === key && call.value) || []);
  const valuesIn = (body: unknown) =>
    `[${values.filter((value) => mentions(body, value)).join(', ')}]`;
  const isSince = between(first.atMs);
  const exchanges = exchangesOf(trace, () => true);
  const messages = exchanges
    .filter((one) => isSince(one) && mentions([one.args, one.reply?.body], key))
    .map((one): Deed => {
      const gist = (body: unknown) =>
        typeof body === 'object' ? valuesIn(body) : valueWords(body);
      const rest = `${one.method} ${gist(one.args)} ⇒ ${outcomeWords(one, gist)}`;
      return { atMs: one.atMs, node: one.to, words: (nodes) => `${one.from} → ${nodes} ${rest}` };
    });
  const changes = changesOf(trace, key);
  const rows = together(changes.map((change) => deedOf(change, run.epochMs)));
  const earlier = rows.filter((row) => !isSince(row)).slice(-2);
  const quietMs = (messages.at(-1) ?? first).atMs + 1;
  const instead =
    finding.atMs - quietMs > QUIET_MS ? traffic(exchanges, quietMs, finding.atMs) : [];
  const put = trace.findLast(
    ({ facts: { called } }) =>
      called?.method === 'put' && called.args[2] && called.args[1] === named.at(-1)?.value,
  );
  const context = put
    ? [{ atMs: put.atMs, text: `${put.node} is given the context ${put.facts.called?.args[2]}` }]
    : [];
  const moments = [...context, ...earlier, ...rows.filter(isSince), ...together(messages)];
  const title = `Rows with ${key}, and the values in messages that name it`;
  const [marked] = finding.core ?? [];
  const subject = calls.find(
    ({ atMs, node, isPut }) => isPut && atMs === marked?.callAtMs && node === marked.client,
  );
  const shown = values.filter((value) => mentions(finding.evidence, value));
  const slip = firstSlip(trace, { key, changes, named: shown });
  if (slip !== undefined) {
    const { change, lookAt } = slip;
    const sofar = changes.slice(0, changes.indexOf(change) + 1);
    const lastOfEach = new Map(sofar.slice(0, -1).map((one) => [one.node, one]));
    const last = sofar.filter((one) => one === change || lastOfEach.get(one.node) === one);
    const got = messages.filter(({ node, atMs }) => node === change.node && atMs <= change.atMs);
    const given = context.filter(between(0, change.atMs));
    const deeds = [...got.slice(-2), ...last.map((one) => deedOf(one, run.epochMs))];
    return { title, moments: [...given, ...together(deeds)], lookAt };
  }
  return {
    title,
    moments: withoutRepeats([...moments, ...instead]),
    lookAt: whyFailed(run, {
      key,
      value: (subject ?? named.at(-1))?.value ?? null,
      changes,
      exchanges,
    }),
  };
}

function deedOf({ atMs, node, table, row }: RowChange, epochMs: number): Deed {
  const what = row === undefined ? 'deleted' : rowWords(row, epochMs);
  return { atMs, node, words: (nodes) => `${table} of ${nodes}: ${what}` };
}

function together(deeds: readonly Deed[]): TimelineEntry[] {
  const groups: (Deed & { nodes: Set<string> })[] = [];
  for (const deed of deeds) {
    const same = groups
      .slice(-10)
      .findLast(
        ({ atMs, words }) => deed.atMs - atMs < TOGETHER_MS && words('') === deed.words(''),
      );
    if (same === undefined) groups.push({ ...deed, nodes: new Set([deed.node]) });
    else same.nodes.add(deed.node);
  }
  return groups.map(({ atMs, nodes, words }) => ({
    atMs,
    text: words([...nodes].sort().join(',')),
  }));
}

/** Fields in order, records in a list without the names of their fields, wall clocks in seconds of the run. */
function rowWords(value: unknown, epochMs: number): string {
  const words = (one: unknown) => rowWords(one, epochMs);
  if (typeof value === 'number' && Math.abs(value - epochMs) < DAY_MS)
    return `${((value - epochMs) / 1000).toFixed(1)} s`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value))
    return `[${value.map((one) => (typeof one === 'object' ? Object.values(one ?? {}) : [one]).map(words).join(' ')).join(', ')}]`;
  return `{${Object.entries(value)
    .map(([field, one]) => `${field}: ${words(one)}`)
    .sort()
    .join(', ')}}`;
}

/** Who has asked whom. */
function traffic(exchanges: readonly Exchange[], sinceMs: number, atMs: number): TimelineEntry[] {
  const answered = exchanges.filter((one) => one.atMs >= sinceMs && one.reply);
  const distinct = (names: readonly string[]) => [...new Set(names)].sort();
  const ways = distinct(answered.map(({ from }) => from)).map(
    (node) =>
      `${node} → ${distinct(answered.flatMap(({ from, to }) => (from === node ? to : [])))}`,
  );
  const what =
    answered.length === 0
      ? 'none'
      : `${answered.length} (${distinct(answered.map(({ method }) => method)).join(', ')}); ${ways.join('; ')}`;
  return [{ atMs, text: `other requests answered since ${timeOf(sinceMs)}: ${what}` }];
}
