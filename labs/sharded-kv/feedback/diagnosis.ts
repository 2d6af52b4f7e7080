/**
 * Shows what the code did at the moment that decided a failure, by following a key, a shard, a
 * configuration change or a transaction.
 */

import type { Diagnosis, FailedRun } from 'faultlab';
import { between, mentions, mergeRepeats } from '../../kit/exchanges.ts';
import {
  diagnoseAnomaly,
  diagnoseStore,
  lastRequests,
  suspectCallsOf,
  timelineOf,
} from '../../kit/store-diagnosis.ts';
import { isAccepted, requestIn, tryParseJson } from '../../kit/store-requests.ts';
import { type AppliedStep, type ClientCall, StoreTrace } from '../../kit/store-trace.ts';
import { formatConfig, formatHlc } from '../checks/format.ts';
import { isClient } from '../checks/messages.ts';
import { groupOf } from '../checks/observed-state.ts';
import { type Config, type MoveArgs, NO_CONFIG, shardIn, TICKS } from '../contract.ts';
import {
  explainLostAppend,
  explainMissingShard,
  explainRepeatedRefusal,
  explainTimestampMismatch,
  explainUndeletedShard,
} from './causes.ts';

/** A number within a day of the start of the run is assumed to be a timestamp. */
const DAY_MS = 86_400_000;
const TIMESTAMP_RULES = /snapshot|future|backwards|repeatable|half-a-transaction|serializable/;

export function diagnose(run: FailedRun): Diagnosis | undefined {
  const { finding, about } = run;
  const store = new StoreTrace(run, { summarize: (value) => summarize(run, value) });
  const calls = about.operations.flatMap((operation) => store.callOf(operation));
  if (calls.length > 0) return diagnoseOperations(run, store, calls);
  const withRepeatedRefusal = (diagnosis: Diagnosis | undefined) =>
    diagnosis && { ...diagnosis, hint: explainRepeatedRefusal(store, about.nodes.find(isClient)) };
  switch (finding.ruleId) {
    case 'linearizability': {
      const suspects = suspectCallsOf(run, store);
      const steps = migrationEntries(store, [String(suspects[0]?.args[0])]);
      const diagnosis = diagnoseAnomaly(store, suspects, steps);
      return { ...diagnosis, hint: diagnosis.hint ?? explainMissingAfterMove(suspects, steps) };
    }
    case 'not-once':
      return diagnoseRepeatedChange(store);
    case 'not-settled':
    case 'not-deleted':
    case 'two-owners':
    case 'sent-again':
      return diagnoseMove(run, store);
    case 'no-answer':
      return about.keys.length > 0
        ? diagnoseMove(run, store)
        : withRepeatedRefusal(diagnoseStore(run, store));
    case 'not-quiet':
      return lastRequests(
        store,
        'Last requests',
        store.exchanges.filter(between(finding.atMs - 1000, finding.atMs - 100)),
      );
    case 'others-wait':
    case 'others-stuck':
    case 'not-relieved': {
      const { client } = store.calls.at(-1) as ClientCall;
      return lastRequests(
        store,
        `Last requests of ${client}`,
        store.exchanges.filter(({ from }) => from === client),
      );
    }

    case 'transaction-hangs':
      return withRepeatedRefusal(diagnoseHang(run, store));
    default:
      return diagnoseStore(run, store);
  }
}

/**
 * Shortens a value for display: formats timestamps as the evidence does, omits those that do not
 * matter for the rule, and keeps only the end of long values.
 */
function summarize(run: FailedRun, value: unknown): unknown {
  const { ruleId } = run.finding;
  if (typeof value === 'number')
    return Math.abs(value / TICKS - run.epochMs) < DAY_MS ? formatHlc(run, value) : value;
  if (typeof value === 'string' && value.startsWith('{'))
    return summarizeShard(run, tryParseJson(value));
  if (typeof value === 'string') return value.replace(/(?:\d+\.){2,}?((?:\d+\.){2})(?!\d)/g, '…$1');
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((member) => summarize(run, member));
  if ('shards' in value && 'num' in value) {
    const config = value as Config;
    return formatConfig({ ...config, splits: config.splits?.slice(-1) }).replace('config ', '');
  }
  if ('anchor' in value && 'id' in value) return value.id;
  const isOmitted = (field: string, member: unknown) =>
    field === 'nowMs' ||
    field === 'versions' ||
    (field === 'parts' && 'attempt' in value) ||
    (field === 'after' && ruleId !== 'time-backwards') ||
    (field === 'until' && ruleId !== 'snapshot-stale') ||
    (field === 'at' && typeof member === 'number' && !TIMESTAMP_RULES.test(ruleId));
  return Object.fromEntries(
    Object.entries(value).flatMap(([field, member]) =>
      isOmitted(field, member) ? [] : [[field, summarize(run, member)]],
    ),
  );
}

/** Outlines a serialised shard by the size of each of its fields. */
function summarizeShard(run: FailedRun, state: unknown): unknown {
  if (typeof state !== 'object' || state === null) return state;
  return Object.fromEntries(
    Object.entries(state).map(([field, member]) => [
      field,
      typeof member === 'object' ? Object.keys(member ?? {}).length : summarize(run, member),
    ]),
  );
}

const configIn = (command: unknown): Config | undefined =>
  Object.values(command ?? {}).find((member) => Array.isArray(member?.shards));

/**
 * Entries that install one of the keys in a group, or that move or split the shard of one of the
 * keys.
 */
function migrationEntries(store: StoreTrace, keys: readonly string[]): AppliedStep[] {
  const internalEntries = store.entries.filter(
    ({ node, command }) => !node.startsWith('k') && !requestIn(command),
  );

  const placements = new Map<string | undefined, string>();
  return internalEntries.filter(({ node, command }) => {
    const config = configIn(command);
    if (config === undefined) return keys.some((key) => mentions(command, key));
    const previous = placements.get(node[0]);
    const placement = keys
      .map((key) => shardIn(config, key))
      .map((shard) =>
        config.shards[shard] === node[0]
          ? [shard, config.splits?.filter(({ of }) => of === shard).length ?? 0]
          : 'elsewhere',
      )
      .join();

    placements.set(node[0], placement);
    return previous !== undefined && placement !== previous;
  });
}

/**
 * The question for a write that took effect but is missing from a later get. It names the last
 * migration step of the key's shard between the two.
 */
function explainMissingAfterMove(
  calls: readonly ClientCall[],
  steps: readonly AppliedStep[],
): string | undefined {
  const write = calls.findLast(({ method }) => method !== 'get');
  const get = calls.findLast(({ method }) => method === 'get');
  const step = write && get && steps.findLast(between(write.returnAtMs, get.atMs));
  if (step === undefined) return undefined;
  const entryText = `entry ${step.index} of ${groupOf(step.node)} came between the write and the get`;
  return configIn(step.command)
    ? `${entryText}: which keys does apply put into which shard when a configuration splits or moves one?`
    : `${entryText}: is this shard awaited when it is installed, and does it have all that was written?`;
}

/** The attempts of a transaction, if its requests name them as the contract proposes. */
const attemptsOf = (store: StoreTrace, call: ClientCall) => [
  ...new Set(
    store
      .requestsOf(call)
      .flatMap(({ args }) => (requestIn(args)?.operation.attempt as { id?: string })?.id ?? []),
  ),
];

/** Shows the requests and entries of a finding's operations that concern the finding's keys. */
function diagnoseOperations(
  { about: { keys, atMs }, finding }: FailedRun,
  store: StoreTrace,
  calls: readonly ClientCall[],
): Diagnosis {
  const attempts = calls.flatMap((call) =>
    attemptsOf(store, call).slice(calls.length > 1 ? -1 : -2),
  );

  const mentionsKeys = (value: unknown) => keys.some((key) => mentions(value, key));
  const belongsToAttempts = (value: unknown) => {
    const kind = requestIn(value)?.operation.kind;
    if (kind === 'begin' || !attempts.some((id) => mentions(value, id))) return false;
    return mentionsKeys(value) || (kind !== 'prepare' && kind !== 'decide');
  };
  const clientRequests = calls.flatMap((call) => {
    const acceptedRequests = store
      .requestsOf(call)
      .filter((request) => isAccepted(request) && mentionsKeys(request.args));
    return acceptedRequests.slice(attemptsOf(store, call).length === 0 ? -2 : -1);
  });
  const isInquiry = (value: unknown) => requestIn(value)?.operation.kind === 'inquire';
  const exchanges = store.exchanges.filter(
    (exchange) => isAccepted(exchange) && belongsToAttempts(exchange.args),
  );
  const lastInquiry = exchanges.findLast(({ args }) => isInquiry(args));
  const attemptRequests = exchanges.filter(
    (exchange) => exchange === lastInquiry || !isInquiry(exchange.args),
  );
  const isDuringCalls = between(
    Math.min(...calls.map((call) => call.atMs)),
    Math.max(atMs, ...attemptRequests.map((other) => other.atMs)),
  );
  const restores = store.applied.filter(
    ({ isRestored, node }) => isRestored && clientRequests.some(({ to }) => to === node),
  );
  const entries = [
    ...store.entries.filter(({ command }) => belongsToAttempts(command) && !isInquiry(command)),
    ...store.entries
      .filter(({ command }) => isInquiry(command) && belongsToAttempts(command))
      .slice(0, 1),
    ...[...migrationEntries(store, keys), ...restores].filter(isDuringCalls),
  ];
  const causes = calls.flatMap((call) =>
    keys.map((key) =>
      finding.ruleId === 'not-serializable'
        ? explainLostAppend(store, { call, key, moves: migrationEntries(store, [key]) })
        : explainTimestampMismatch(store, call, key),
    ),
  );
  return {
    title: `What these operations did to ${keys.join(', ')}`,
    moments: mergeRepeats(store.timeline([...clientRequests, ...attemptRequests], entries)),
    hint: causes.find(Boolean),
  };
}

/** Shows the last migration steps of the finding's shard, or else of the shard requested last. */
function diagnoseMove({ finding, about }: FailedRun, store: StoreTrace): Diagnosis {
  const [key] = about.keys;
  const exchanges = store.exchanges.filter(
    ({ from, to }) => !from.startsWith('c') && !to.startsWith('k'),
  );
  const shardOfMove = (value: unknown) => (value as Partial<MoveArgs> | undefined)?.shard;
  const internalEntries = store.entries.filter(
    ({ node, command }) => !node.startsWith('k') && command && !requestIn(command),
  );
  const config =
    internalEntries.map(({ command }) => configIn(command)).findLast(Boolean) ?? NO_CONFIG;
  const shard = key === undefined ? shardOfMove(exchanges.at(-1)?.args) : shardIn(config, key);
  const configs = internalEntries.filter(
    (entry) => configIn(entry.command) && entry.state !== entry.before,
  );
  const lastOfEachGroup = (steps: readonly AppliedStep[]) =>
    new Map(steps.map((step) => [step.node[0], step])).values();
  // Refusals from several replicas of a group share one row.
  const requests = exchanges
    .filter(({ args }) => shardOfMove(args) === shard)
    .map((request) => (isAccepted(request) ? request : { ...request, to: groupOf(request.to) }));
  const entries = internalEntries.filter(
    ({ command }) => shard !== undefined && shardOfMove(command) === shard,
  );
  const configNums = new Map(
    configs.map(({ node, command }) => [groupOf(node), configIn(command)?.num ?? 0]),
  );
  const move = { requests, entries, nowMs: finding.atMs, configNums };
  const isStuck = ['no-answer', 'not-settled'].includes(finding.ruleId);
  const missingShardHint = isStuck ? explainMissingShard(move) : undefined;
  const timeline = store.timeline(requests, [
    ...entries,
    ...lastOfEachGroup(configs),
    ...lastOfEachGroup(store.applied.filter(({ isRestored }) => isRestored)),
  ]);
  const titleSuffix = shard === undefined ? '' : ` about shard ${shard}`;
  return {
    title:
      requests.length === 0
        ? `No group has asked another${titleSuffix}. Their last steps`
        : `The last steps of the groups${titleSuffix}`,
    moments: mergeRepeats(timeline).slice(-12),
    hint: finding.ruleId === 'not-deleted' ? explainUndeletedShard(move, store) : missingShardHint,
  };
}

/**
 * Finds the first change that created two configurations, or returned one that it did not create.
 */
function diagnoseRepeatedChange(store: StoreTrace): Diagnosis | undefined {
  for (const call of store.calls.filter(({ method }) => method !== 'query')) {
    const seqs = store.requestsOf(call).map(({ args }) => requestIn(args)?.seq);
    const entries = store.entries.filter(({ node, command }) => {
      const request = requestIn(command);
      return node.startsWith('k') && request?.client === call.client && seqs.includes(request.seq);
    });
    const effectiveEntries = entries.filter(({ state, before }) => state !== before);
    if (effectiveEntries.every(({ state }) => state === (call.value as Config | undefined)?.num))
      continue;
    const restores = store.applied.filter(
      ({ isRestored, node }) => isRestored && node === entries.at(-1)?.node,
    );
    return {
      title: `What became of one ${call.method} of ${call.client}`,
      moments: timelineOf(store, [call], [...entries, ...restores]),
      hint:
        effectiveEntries.length > 1 || effectiveEntries.some(between(call.returnAtMs + 1))
          ? undefined
          : 'the change was made once: what is its repetition answered with, and where is that kept?',
    };
  }
  return undefined;
}

/** Shows the last replies to a blocked client, and the last log entries about its keys. */
function diagnoseHang({ about: { nodes, keys, atMs } }: FailedRun, store: StoreTrace): Diagnosis {
  const requests = store.exchanges
    .filter((exchange) => exchange.from === nodes[0] && isAccepted(exchange) && exchange.reply)
    .slice(-2);
  const entries = store.entries.filter(
    ({ command }) =>
      requestIn(command)?.operation.kind !== 'read' && keys.some((key) => mentions(command, key)),
  );
  const lastEntries = new Map(
    entries.flatMap((entry) => {
      const { kind, attempt } = requestIn(entry.command)?.operation ?? { kind: '' };
      return kind === 'prepare' || kind === 'decide'
        ? [[`${entry.node[0]} ${JSON.stringify(attempt)}`, entry] as const]
        : [];
    }),
  );
  const undecidedPrepares = [...lastEntries.values()].filter(
    ({ command, atMs: appliedMs }) =>
      requestIn(command)?.operation.kind === 'prepare' && appliedMs < atMs - 1000,
  );
  if (undecidedPrepares.length > 0) {
    const attempt = JSON.stringify(requestIn(undecidedPrepares[0]?.command)?.operation.attempt);
    const attemptEntries = store.entries.filter(({ command }) =>
      JSON.stringify(command)?.includes(attempt),
    );
    return {
      title: `An attempt with a prepare that no decide has followed, and the last requests of ${nodes[0]}`,
      moments: store.timeline(requests, attemptEntries.slice(-8)),
    };
  }
  return {
    title: `The last entries about these keys, reads aside, and the last requests of ${nodes[0]}`,
    moments: store.timeline(requests, entries.slice(-7)),
  };
}
