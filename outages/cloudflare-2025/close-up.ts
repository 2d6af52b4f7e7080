/**
 * Visitors are misjudged. The way of the last files says which step is to blame: what an edge makes of a file, or what
 * the rollout makes of the edges that have tried it.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, type Exchange, exchangesOf, type Trace } from '../../labs/kit/exchanges.ts';
import type { FeatureFile, Health } from './contract.ts';
import { EVERY_MS } from './network.ts';

/** More edges than this are not a trial. */
const FEW = 15;
const MOST = 60;

/** What became of one file. */
interface Way {
  readonly atMs: number;
  readonly file: FeatureFile;
  /** Why no edge can judge by it; '' if one can. */
  readonly flaw: string;
  /** How many got it before anybody was asked, and how many in the end. */
  readonly tried: number;
  readonly reached: number;
  /** Until more than a few had it; 0 if they never did. */
  readonly trialMs: number;
  /** What those that had it said; undefined for silence. */
  readonly healths: readonly (Health | undefined)[];
}

const fileIn = ({ args }: Exchange) => (args as { file?: FeatureFile }).file;
const isOdd = (health: Health | undefined) =>
  health !== undefined && (health.failed > 0 || health.passed === 0 || health.blocked === 0);

export function closeUp({ finding: { ruleId, atMs }, trace }: FailedRun): Diagnosis | undefined {
  if (ruleId !== 'wrongly-judged') return undefined;
  const exchanges = exchangesOf(trace, (method) => method === 'load' || method === 'health');
  const versions = [...new Set(exchanges.map((one) => fileIn(one)?.version ?? 0))];
  const ways = versions.filter(Boolean).map((version) => wayOf(trace, exchanges, version));
  const last = ways.at(-1);
  if (last === undefined) return undefined;
  const isRestarted = trace
    .filter(between(atMs - EVERY_MS))
    .some(
      ({ facts }) =>
        (facts.emitted?.value as { error?: string } | undefined)?.error === 'restarted',
    );
  return {
    title: 'The last files',
    moments: ways.slice(-2).map((way) => ({ atMs: way.atMs, text: fileWords(way) })),
    lookAt: tooRarely(ways, atMs) ?? (last.flaw ? aboutBad(last, isRestarted) : aboutGood(last)),
  };
}

function tooRarely(ways: readonly Way[], nowMs: number): string | undefined {
  const { atMs, file } = ways.at(-1) as Way;
  if (atMs < nowMs - 2 * EVERY_MS)
    return `no file since ${file.version} was given to any edge: what keeps the rollout from trying the next one?`;
  const slow = ways.findLast(({ trialMs }) => trialMs > 2 * EVERY_MS);
  return (
    slow &&
    `file ${slow.file.version} went on only after ${Math.round(slow.trialMs / 1000)} s: how long does the rollout watch its first edges?`
  );
}

function wayOf(trace: Trace, exchanges: readonly Exchange[], version: number): Way {
  const loads = exchanges.filter((one) => fileIn(one)?.version === version);
  const first = loads[0] as Exchange;
  const file = fileIn(first) as FeatureFile;
  const early = loads.filter(between(first.atMs, first.atMs + 1)).map(({ to }) => to);
  const healths = exchanges
    .filter(between(first.atMs, first.atMs + EVERY_MS - 1000))
    .filter(({ method, to }) => method === 'health' && early.includes(to))
    .map(({ reply }) => reply?.body as Health | undefined);
  const shown = trace
    .filter(between(0, first.atMs))
    .findLast(({ facts }) => facts.called?.method === 'bots')?.facts.called?.args[0];
  const edges = [...new Set(loads.map(({ to }) => to))];
  const trialMs = (loads.find(({ to }) => to === edges[FEW]) ?? first).atMs - first.atMs;
  const flaw = flawOf(file, (shown ?? []) as string[]);
  return {
    atMs: first.atMs,
    file,
    flaw,
    tried: early.length,
    reached: edges.length,
    trialMs,
    healths,
  };
}

/** `shown` are the features that bots show. */
function flawOf({ features }: FeatureFile, shown: readonly string[]): string {
  if (features.length === 0) return 'it is empty';
  if (!features.some(({ name }) => shown.includes(name))) return 'no bot shows these';
  const weights = new Map(features.map(({ name, weight }) => [name, weight]));
  const sum = Math.round([...weights.values()].reduce((a, b) => a + b));
  return sum > 110 || sum < 90 ? `their weights add up to ${sum}` : '';
}

function fileWords({ file: { version, features }, flaw }: Way): string {
  const different = new Set(features.map(({ name }) => name)).size;
  return `file ${version} has ${features.length} features, ${different} different ones; ${flaw ? `it is bad: ${flaw}` : 'once each, they tell bots from people'}`;
}

function aboutBad({ file, tried, reached, healths }: Way, isRestarted: boolean): string {
  const name = `file ${file.version}`;
  if (isRestarted)
    return `edges have restarted with ${name}: what had they kept on disk, and what do they begin with?`;
  if (tried > FEW)
    return healths.length > 0
      ? `${name} was tried on ${tried} edges: how many may a bad file harm?`
      : `${name} went to ${tried} edges at once: does \`load\` refuse such a file, and who tries it first?`;
  if (reached <= FEW) return `${name} was held back: what has become of the good files before it?`;
  return healths.every((one) => one === undefined || one.passed + one.blocked === 0)
    ? `${name} went on before its first edges had had a visitor: how long does the rollout watch, and what does it make of no news?`
    : `${name} went on, though its first edges did badly: whose health does the rollout count, and what does it take for well?`;
}

function aboutGood({ file, tried, reached, healths }: Way): string {
  const name = `file ${file.version}`;
  if (healths.some(isOdd) || tried > FEW)
    return `edges judge badly by ${name}, which is good: what does \`load\` make of its features?`;
  if (reached >= MOST)
    return `${name} is good, and has reached the edges: why does \`load\` not put it to use?`;
  if (reached > FEW)
    return `${name} is good, and has reached only ${reached} edges: what ends its rollout?`;
  return healths.includes(undefined)
    ? `${name} is good, and one of its first edges is silent: what does the rollout conclude from that?`
    : `${name} is good, and was held back: what does the rollout demand of its first edges, and do they use each feature once?`;
}
