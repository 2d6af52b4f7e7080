/**
 * Diagnoses misclassified visitors. The rollout of the last files shows which step is at fault: how
 * an edge loads a file, or how the rollout judges its canaries.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, type ExchangeOf, exchangesOf, type Trace } from '../../../labs/kit/exchanges.ts';
import { FILE_EVERY_MS } from '../checks/network.ts';
import type { FeatureFileContract } from '../checks/types.ts';
import { FEATURES_MAX, type FeatureFile, type Health } from '../contract.ts';

/** A first wave of more edges than this is not a canary. */
const CANARIES_MAX = 15;
const FULL_ROLLOUT_EDGES_MIN = 60;

/** A summary of the rollout of one file. */
interface FileRollout {
  readonly atMs: number;
  readonly event: number | undefined;
  readonly file: FeatureFile;
  /** Why the file is unusable, or '' if it is good. */
  readonly flaw: string;
  /** How many edges got it in the first wave, and how many in the end. */
  readonly firstWaveSize: number;
  readonly edgesReached: number;
  /** The time until more edges than the canaries had it, or 0 if that never happened. */
  readonly canaryMs: number;
  /** The health reports of the first wave; undefined for an edge that did not answer. */
  readonly healthReports: readonly (Health | undefined)[];
}

type EdgeExchange = ExchangeOf<FeatureFileContract, 'load' | 'health'>;

const fileOf = ({ args }: EdgeExchange) => args.file;
const isUnhealthy = (health: Health | undefined) =>
  health !== undefined && (health.failed > 0 || health.passed === 0 || health.blocked === 0);
const isBlockedBySilentCanary = ({ flaw, edgesReached, healthReports }: FileRollout) =>
  !flaw && edgesReached <= CANARIES_MAX && healthReports.includes(undefined);

export function diagnose({
  finding: { ruleId, atMs },
  trace,
}: FailedRun<FeatureFileContract>): Diagnosis | undefined {
  if (ruleId !== 'wrongly-judged') return undefined;
  const exchanges = exchangesOf(trace, (method) => method === 'load' || method === 'health');
  const versions = [...new Set(exchanges.map((item) => fileOf(item)?.version ?? 0))];
  const rollouts = versions.filter(Boolean).map((version) => rolloutOf(trace, exchanges, version));
  const lastRollout = rollouts.at(-1);
  if (lastRollout === undefined)
    return { hint: 'no file was given to any edge: what does the rollout wait for?' };
  const hasRecentRestart = trace
    .filter(between(atMs - FILE_EVERY_MS))
    .some(
      ({ details: { emitted } }) =>
        emitted?.name === 'down' && emitted.value?.error === 'restarted',
    );
  // A good file that was dropped does its harm up to three files later.
  const blockedRollout = rollouts.slice(-4).findLast(isBlockedBySilentCanary);
  return {
    title: 'The last files',
    moments: rollouts.slice(-2).map((rollout) => ({
      atMs: rollout.atMs,
      event: rollout.event,
      text: describeFile(rollout),
    })),
    hint:
      hintForStalledRollout(rollouts, atMs) ??
      (lastRollout.flaw
        ? hintForBadFile(lastRollout, hasRecentRestart)
        : hintForGoodFile(blockedRollout ?? lastRollout)),
  };
}

function hintForStalledRollout(
  rollouts: readonly FileRollout[],
  nowMs: number,
): string | undefined {
  const { atMs, file, flaw } = rollouts.at(-1) as FileRollout;
  if (atMs < nowMs - 2 * FILE_EVERY_MS)
    return `no file since ${file.version} was given to any edge: what keeps the rollout from trying the next one?`;
  const previousVersion = rollouts.at(-2)?.file.version ?? file.version;
  if (!flaw && file.version - previousVersion > 2)
    return `no file between ${previousVersion} and ${file.version} was given to any edge: what kept the rollout from trying them?`;
  const slowRollout = rollouts.findLast(({ canaryMs }) => canaryMs > 2 * FILE_EVERY_MS);
  return (
    slowRollout &&
    `file ${slowRollout.file.version} went on only after ${Math.round(slowRollout.canaryMs / 1000)} s: how long does the rollout watch its first edges?`
  );
}

function rolloutOf(
  trace: Trace<FeatureFileContract>,
  exchanges: readonly EdgeExchange[],
  version: number,
): FileRollout {
  const loads = exchanges.filter((item) => fileOf(item)?.version === version);
  const firstLoad = loads[0] as EdgeExchange;
  const file = fileOf(firstLoad) as FeatureFile;
  const firstWave = loads.filter(between(firstLoad.atMs, firstLoad.atMs + 1)).map(({ to }) => to);
  const healthReports = exchanges
    .filter(between(firstLoad.atMs, firstLoad.atMs + FILE_EVERY_MS - 1000))
    .filter((item) => item.method === 'health')
    .filter(({ to }) => firstWave.includes(to))
    .map(({ reply }) => reply?.body);
  const botFeatures = trace
    .filter(between(0, firstLoad.atMs))
    .map(({ details }) => details.called)
    .findLast((called) => called?.method === 'bots')?.args[0];
  const edges = [...new Set(loads.map(({ to }) => to))];
  const canaryMs =
    (loads.find(({ to }) => to === edges[CANARIES_MAX]) ?? firstLoad).atMs - firstLoad.atMs;
  const flaw = describeFlaw(file, botFeatures ?? []);
  return {
    atMs: firstLoad.atMs,
    event: firstLoad.send?.index,
    file,
    flaw,
    firstWaveSize: firstWave.length,
    edgesReached: edges.length,
    canaryMs,
    healthReports,
  };
}

/** Why a file is unusable, given the features that bots show, or '' if it is good. */
function describeFlaw({ features }: FeatureFile, botFeatures: readonly string[]): string {
  if (features.length === 0) return 'it is empty';
  if (!features.some(({ name }) => botFeatures.includes(name))) return 'no bot shows these';
  const weights = new Map(features.map(({ name, weight }) => [name, weight]));
  if (weights.size > FEATURES_MAX) return 'they do not fit';
  const sum = Math.round([...weights.values()].reduce((a, b) => a + b));
  return sum > 110 || sum < 90 ? `their weights add up to ${sum}` : '';
}

function describeFile({ file: { version, features }, flaw }: FileRollout): string {
  const distinctCount = new Set(features.map(({ name }) => name)).size;
  return `file ${version} has ${features.length} features, ${distinctCount} different ones; ${flaw ? `it is bad: ${flaw}` : 'once each, they tell bots from people'}`;
}

function hintForBadFile(
  { file, firstWaveSize, edgesReached, healthReports }: FileRollout,
  hasRecentRestart: boolean,
): string {
  const name = `file ${file.version}`;
  const hasPassedCanary = healthReports.length > 0 && edgesReached > firstWaveSize;
  if (hasRecentRestart && !hasPassedCanary && edgesReached > CANARIES_MAX)
    return `edges have restarted after they were sent ${name}: what had they kept on disk, and what do they begin with?`;
  if (firstWaveSize > CANARIES_MAX)
    return healthReports.length > 0
      ? `${name} was tried on ${firstWaveSize} edges: how many may a bad file harm?`
      : `${name} went to ${firstWaveSize} edges at once: does \`load\` refuse such a file, and who tries it first?`;
  if (edgesReached <= CANARIES_MAX)
    return `${name} was held back: what has become of the good files before it?`;
  return healthReports.every((item) => item === undefined || item.passed + item.blocked === 0)
    ? `${name} went on before its first edges had had a visitor: how long does the rollout watch, and what does it make of no news?`
    : `${name} went on, though its first edges did badly: whose health does the rollout count, and what does it take for well?`;
}

function hintForGoodFile({ file, edgesReached, healthReports }: FileRollout): string {
  const name = `file ${file.version}`;
  if (healthReports.some(isUnhealthy))
    return `edges judge badly by ${name}, which is good: what does \`load\` make of its features?`;
  if (edgesReached >= FULL_ROLLOUT_EDGES_MIN)
    return `${name} is good, and has reached the edges: does \`load\` put it to use, with each feature once?`;
  if (edgesReached > CANARIES_MAX)
    return `${name} is good, and has reached only ${edgesReached} edges: what ends its rollout?`;
  return healthReports.includes(undefined)
    ? `${name} is good, and one of its first edges is silent: what does the rollout conclude from that?`
    : `${name} is good, and was held back: what does the rollout demand of its first edges, and do they use each feature once?`;
}
