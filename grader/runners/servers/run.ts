/** Runs one scenario with one seed on real servers. It never rejects because of a submission. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { AnyServerScenario } from '../../lab/scenario.ts';
import { type Failure, failureOf, findingOf } from '../../results/failure.ts';
import type { SeedResult } from '../../results/report.ts';
import { formatBareSeconds } from '../../results/text.ts';
import { ClientError, ServerError } from '../../servers/common.ts';
import { LimitWatch } from '../../servers/harness/cluster/limit-watch.ts';
import type { Servers } from '../../servers/harness/cluster/servers.ts';
import {
  ANSWERS,
  describeLimit,
  type ReachedLimit,
  SUBMISSION,
} from '../../servers/harness/machines/limits.ts';
import { describeOverload } from '../../servers/harness/machines/load.ts';
import {
  describeCapabilities,
  type MachineBackend,
} from '../../servers/harness/machines/machine.ts';
import { watchStarvation } from '../../servers/harness/machines/starvation.ts';
import {
  type ContextOptions,
  type RecordLine,
  ScenarioContext,
} from '../../servers/harness/scenario/context.ts';
import { ScenarioFailure } from '../../servers/harness/scenario/failure.ts';
import { Program } from '../../servers/harness/scenario/program.ts';
import { SERVERS_ANSWER } from '../../servers/harness/scenario/rules.ts';
import type { System } from '../../servers/system.ts';
import { InfrastructureError } from '../../servers/wait.ts';
import { storyOf } from './story.ts';

export interface ScenarioRun {
  readonly system: System;
  readonly backend: MachineBackend;
  readonly scenario: Pick<AnyServerScenario, 'nodes' | 'cluster' | 'requires' | 'byHand' | 'run'> &
    Partial<Pick<AnyServerScenario, 'incident'>>;
  readonly seed: number;
  /** Receives the record of every step and the servers' logs, if the run does not pass. */
  readonly recordDir?: string | undefined;
  /** Aborts the run. Its result is then meaningless. */
  readonly signal?: AbortSignal | undefined;
  /** Connects the submission, or a person in its place, to the new cluster. */
  readonly attach: (
    cluster: Servers,
    onLog: (text: string) => void,
  ) => Pick<ContextOptions, 'open' | 'waitForManualRepair' | 'store'> & {
    close?(): Promise<void>;
  };
  /** Called with the verdict while the servers are still up. */
  readonly onVerdict?: (result: SeedResult) => Promise<void>;
}

/** If this process stalls for longer, missed deadlines prove nothing about the submission. */
const STALL_MS = 4000;
/** A lease in the submission's own store runs out sooner. */
const STALL_WITH_LEASE_MS = 1000;
/** Ends the reason of a run that is undecided because the machine was busy. */
const TRY_AGAIN = '; try again';
const SAVED_LOG_LINES = 400;

/** Runs a scenario against a submission. */
export function runOnServers(
  run: Omit<ScenarioRun, 'attach'> & {
    readonly loaded: LoadedBundle;
  },
) {
  const { loaded } = run;
  return runScenario({
    ...run,
    attach(cluster, onLog) {
      const programs: Program[] = [];
      let isClosed = false;
      return {
        store: loaded.store,
        async open(intercept, placement) {
          const log = placement ? (text: string) => onLog(`${placement.node}: ${text}`) : onLog;
          const options = { loaded, cluster, intercept, onLog: log, placement };
          const program = await Program.open(options);
          if (isClosed) {
            await program.close();
            throw new InfrastructureError('the run was ended');
          }
          programs.push(program);
          return program;
        },
        async close() {
          isClosed = true;
          await Promise.all(programs.map((program) => program.close()));
        },
      };
    },
  });
}

/**
 * Repeats a run in which one of the grader's requests to a server failed. Servers sometimes stall
 * on their own, so the submission is blamed only if the second run fails too. Also repeats
 * a run that a busy machine has left undecided.
 */
export async function confirmFailure(run: () => Promise<SeedResult>): Promise<SeedResult> {
  const first = await run();
  if (first.undecided?.endsWith(TRY_AGAIN)) return run();
  if (first.finding?.ruleId !== SERVERS_ANSWER.id) return first;
  const second = await run();
  if (second.verdict !== 'passed') return second;
  const reason = `a server failed in one of two runs (${first.finding.evidence}); try again`;
  return { ...undecided(first.seed, reason), onServers: first.onServers ?? {} };
}

export async function runScenario(run: ScenarioRun): Promise<SeedResult> {
  const { backend, scenario, seed, recordDir } = run;
  const missing = (scenario.requires ?? []).filter((name) => !backend.capabilities.has(name));
  if (missing.length > 0)
    return undecided(seed, `${backend.description}: no ${describeCapabilities(missing)}`);
  let stopWatchingStalls = watchStalls();
  const aborted = rejectOnAbort(run.signal);
  const whenAborted = aborted.catch(() => {});
  let cluster: Servers | undefined;
  let ctx: ScenarioContext | undefined;
  let close: (() => Promise<void>) | undefined;
  let stopWatchingStarvation: (() => string | undefined) | undefined;
  let limitWatch: LimitWatch | undefined;
  /** A person who reaches a limit loses the processes, but may go on. */
  let isManual = false;
  let stallMsMax = STALL_MS;
  try {
    let error: unknown;
    try {
      cluster = await run.system.create(backend, clusterSpecOf(scenario, seed));
      const attached = run.attach(cluster, (text) => ctx?.recordOutput(text));
      close = attached.close;
      if (attached.store) stallMsMax = STALL_WITH_LEASE_MS;
      stopWatchingStarvation = watchStarvation();
      const { waitForManualRepair: waitForPerson } = attached;
      // A person may close the laptop or start a build meanwhile. Only the check must be undisturbed.
      const waitForManualRepair =
        waitForPerson &&
        (async () => {
          await waitForPerson();
          stopWatchingStalls();
          stopWatchingStarvation?.();
          [stopWatchingStalls, stopWatchingStarvation] = [watchStalls(), watchStarvation()];
        });
      ctx = new ScenarioContext({ seed, cluster, ...attached, waitForManualRepair });
      const limited = Promise.withResolvers<void>();
      isManual = waitForPerson !== undefined;
      limitWatch = new LimitWatch(cluster, () => isManual || limited.resolve());
      await Promise.race([play(scenario, ctx), aborted, limited.promise]);
    } catch (thrown) {
      error = thrown;
    }
    const [stalledMs, starvation] = [stopWatchingStalls(), stopWatchingStarvation?.()];
    const stall = `this machine stalled for ${(stalledMs / 1000).toFixed(1)} s`;
    const reached = isManual ? undefined : await limitWatch?.check();
    const outcome = reached
      ? limitResult(seed, reached, ctx)
      : resultOf(seed, error, ctx, stalledMs > stallMsMax ? stall : starvation);
    const shouldSave = outcome.verdict !== 'passed' && recordDir !== undefined;
    const onServers = {
      ...(shouldSave ? { record: recordDir } : {}),
      ...(scenario.byHand ? { byHand: true } : {}),
    };
    const result = { ...withQuestion(outcome), onServers };
    await close?.();
    // If an operator has frozen a server, its clients hang until the cluster is destroyed.
    await Promise.race([ctx?.end(), whenAborted]);
    if (shouldSave) await saveRecord(recordDir, cluster, ctx?.record ?? [], result);
    if (!run.signal?.aborted) await run.onVerdict?.(result);
    return result;
  } finally {
    limitWatch?.stop();
    await cluster?.destroy();
  }
}

async function play(scenario: ScenarioRun['scenario'], ctx: ScenarioContext): Promise<void> {
  await scenario.run(ctx);
  if (scenario.incident && !scenario.incident.cause && ctx.causes.length === 0)
    throw new Error('its incident has no cause: call ctx.plant for each');
  await ctx.expectNoCauseLeft();
}

/** The scenario's hint is about one mistake, and this run may have failed for another. */
function withQuestion(result: SeedResult): SeedResult {
  const { finding } = result;
  const lookAt = 'which of your steps was meant to keep this rule, and what came of it?';
  return finding ? { ...result, finding: { lookAt, ...finding } } : result;
}

/** A scenario's cluster may depend on the seed. */
function clusterSpecOf({ nodes, cluster }: ScenarioRun['scenario'], seed: number) {
  return { ...(typeof cluster === 'function' ? cluster(seed) : cluster), nodes };
}

function rejectOnAbort(signal: AbortSignal | undefined): Promise<never> {
  return new Promise<never>((_, reject) => {
    const end = () => reject(new InfrastructureError('the run was ended'));
    signal?.addEventListener('abort', end, { once: true });
    if (signal?.aborted) end();
  });
}

function resultOf(
  seed: number,
  error: unknown,
  ctx: ScenarioContext | undefined,
  busyReason: string | undefined,
): SeedResult {
  const notes = ctx && ctx.notes.length > 0 ? { notes: ctx.notes } : {};
  if (error === undefined) return { ...emptyResult(seed), verdict: 'passed', ...notes };
  if (ctx?.infrastructureError) return undecided(seed, ctx.infrastructureError.message);
  if (busyReason) return undecided(seed, busyReason + TRY_AGAIN);
  if (error instanceof ScenarioFailure) {
    const overload =
      error.failure.kind === 'liveness' ? describeOverload(error.waitedMs) : undefined;
    if (overload) return undecided(seed, `${error.failure.evidence}; but ${overload}${TRY_AGAIN}`);
    return failedResult(seed, error.failure, ctx);
  }
  const message = error instanceof Error ? error.message : String(error);
  const isServerError = error instanceof ServerError || error instanceof ClientError;
  if (isServerError && ctx?.hasActed) {
    // The servers worked until the submission acted, so it is the likely cause.
    return failedResult(seed, failureOf(SERVERS_ANSWER, message), ctx);
  }
  const isInfrastructure = error instanceof InfrastructureError || isServerError;
  return undecided(
    seed,
    isInfrastructure ? message : `the lab itself failed: ${(error as Error).stack}`,
  );
}

/** A limit explains whatever else went wrong, and no busy machine excuses it. */
export function limitResult(
  seed: number,
  { who, limit }: ReachedLimit,
  ctx?: ScenarioContext,
): SeedResult {
  const evidence = `${who} reached ${describeLimit(limit)}`;
  if (![SUBMISSION, ANSWERS].includes(who) && !ctx?.hasActed)
    return undecided(seed, `${evidence} before the submission had acted`);
  const failure: Failure = {
    kind: 'contract',
    ruleId: limit === 'memory' ? 'memory-limit' : 'process-limit',
    rule: `Each node, and the submission itself, stays within ${describeLimit(limit)} (lab read limits)`,
    evidence,
    hint: `which of the last steps needs so ${limit === 'memory' ? 'much memory' : 'many processes'}?`,
  };
  return failedResult(seed, failure, ctx);
}

const emptyResult = (seed: number) => ({
  seed,
  traceHash: '',
  virtualMs: 0,
  events: 0,
  onServers: {},
});

export function undecided(seed: number, reason: string): SeedResult {
  return { ...emptyResult(seed), verdict: 'undecided', undecided: reason };
}

function failedResult(
  seed: number,
  failure: Failure,
  ctx: ScenarioContext | undefined,
): SeedResult {
  const story = storyOf(ctx?.record ?? [], failure.evidence);
  const finding = { ...findingOf(failure, ctx?.nowMs ?? 0), story };
  const notes = ctx && ctx.notes.length > 0 ? { notes: ctx.notes } : {};
  return { ...emptyResult(seed), verdict: 'failed', finding, ...notes };
}

/** Starts measuring. The returned function stops it and gives the longest stall in milliseconds. */
function watchStalls(): () => number {
  let longestMs = 0;
  let lastMs = performance.now();
  const timer = setInterval(() => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  }, 100);
  timer.unref();
  return () => {
    clearInterval(timer);
    // A check may fail right after a stall, before the timer has fired again.
    return Math.max(longestMs, performance.now() - lastMs);
  };
}

/** Writes the record of a run and the servers' logs, for a student to read. */
async function saveRecord(
  folder: string,
  cluster: Servers | undefined,
  record: readonly RecordLine[],
  { finding, undecided: reason }: SeedResult,
): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const lines = record.map(({ atMs, text }) => `${formatBareSeconds(atMs).padStart(8)}  ${text}`);
  const end = finding ? `${finding.rule}\n${finding.evidence}` : (reason ?? '');
  writeFileSync(join(folder, 'record.txt'), `${lines.join('\n')}\n\n${end}\n`);
  for (const node of cluster?.nodes ?? []) {
    const log = await node.logTail(SAVED_LOG_LINES).catch(({ message }: Error) => `(${message})`);
    writeFileSync(join(folder, `${node.name}.log`), `${log}\n`);
  }
}
