/** What the code did at the moment that decided a failure: the way of a key, a shard, a change or a transaction. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, mentions, withoutRepeats } from '../kit/exchanges.ts';
import {
  diagnoseAnomaly,
  diagnoseStore,
  lastRequests,
  suspectsOf,
  timelineOf,
} from '../kit/store-diagnosis.ts';
import {
  type AppliedStep,
  type ClientCall,
  isAccepted,
  parseOrKeep,
  requestIn,
  StoreTrace,
} from '../kit/store-trace.ts';
import { whyAtOtherTime, whyLost, whyNotArrived, whyNotDeleted } from './causes.ts';
import { type Config, type MoveArgs, NO_CONFIG, shardIn, TICKS } from './contract.ts';
import { t } from './timed.ts';
import { groupOf, inWords } from './view.ts';

/** A number within a day of the start of the run is taken for a time. */
const DAY_MS = 86_400_000;
const ABOUT_TIMES = /snapshot|future|backwards|repeatable|half-a-transaction|serializable/;

export function closeUp(run: FailedRun): Diagnosis | undefined {
  const { finding, about } = run;
  const store = new StoreTrace(run, (value) => gist(run, value));
  const calls = about.operations.flatMap((one) => store.callAt(one));
  if (calls.length > 0) return operations(run, store, calls);
  switch (finding.ruleId) {
    case 'linearizability': {
      const suspects = suspectsOf(run, store);
      const steps = movesOf(store, [String(suspects[0]?.args[0])]);
      const told = diagnoseAnomaly(store, suspects, steps);
      return { ...told, lookAt: told.lookAt ?? lastStep(suspects, steps) };
    }
    case 'not-once':
      return repeatedChange(store);
    case 'not-settled':
    case 'not-deleted':
    case 'two-owners':
    case 'sent-again':
      return moves(run, store);
    case 'no-answer':
      return about.keys.length > 0 ? moves(run, store) : diagnoseStore(run, store);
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
    case 'config-skipped': {
      const own = store.applied.filter(
        ({ node, command }) => node === about.nodes[0] && command && !requestIn(command),
      );
      return {
        title: 'Its last entries that are no requests',
        moments: store.timeline([], own.slice(-4)),
      };
    }
    case 'transaction-hangs':
      return hanging(run, store);
    default:
      return diagnoseStore(run, store);
  }
}

/** Times as in the evidence, or none where they do not matter; long values by their ends. */
function gist(run: FailedRun, value: unknown): unknown {
  const { ruleId } = run.finding;
  if (typeof value === 'number')
    return Math.abs(value / TICKS - run.epochMs) < DAY_MS ? t(run, value) : value;
  if (typeof value === 'string' && value.startsWith('{')) return outline(run, parseOrKeep(value));
  if (typeof value === 'string') return value.replace(/(?:\d+\.){2,}?((?:\d+\.){2})(?!\d)/g, '…$1');
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => gist(run, one));
  if ('shards' in value && 'num' in value) {
    const config = value as Config;
    return inWords({ ...config, splits: config.splits?.slice(-1) }).replace('config ', '');
  }
  if ('anchor' in value && 'id' in value) return value.id;
  const isLeftOut = (field: string, one: unknown) =>
    field === 'nowMs' ||
    field === 'versions' ||
    (field === 'parts' && 'attempt' in value) ||
    (field === 'after' && ruleId !== 'time-backwards') ||
    (field === 'until' && ruleId !== 'snapshot-stale') ||
    (field === 'at' && typeof one === 'number' && !ABOUT_TIMES.test(ruleId));
  return Object.fromEntries(
    Object.entries(value).flatMap(([field, one]) =>
      isLeftOut(field, one) ? [] : [[field, gist(run, one)]],
    ),
  );
}

/** Of a shard as it travels: how many it has of each thing. */
function outline(run: FailedRun, state: unknown): unknown {
  if (typeof state !== 'object' || state === null) return state;
  return Object.fromEntries(
    Object.entries(state).map(([field, one]) => [
      field,
      typeof one === 'object' ? Object.keys(one ?? {}).length : gist(run, one),
    ]),
  );
}

const configIn = (command: unknown): Config | undefined =>
  Object.values(command ?? {}).find((one) => Array.isArray(one?.shards));

/** Entries that bring one of the keys into a group, or that change which of their shards it serves. */
function movesOf(store: StoreTrace, keys: readonly string[]): AppliedStep[] {
  const own = store.entries.filter(
    ({ node, command }) => !node.startsWith('k') && !requestIn(command),
  );

  const places = new Map<string | undefined, string>();
  return own.filter(({ node, command }) => {
    const config = configIn(command);
    if (config === undefined) return keys.some((key) => mentions(command, key));
    const before = places.get(node[0]);
    const place = keys
      .map((key) => shardIn(config, key))
      .map((shard) =>
        config.shards[shard] === node[0]
          ? [shard, config.splits?.filter(({ of }) => of === shard).length ?? 0]
          : 'elsewhere',
      )
      .join();

    places.set(node[0], place);
    return before !== undefined && place !== before;
  });
}

/** For a write that took effect, and that a later get lacks: the last step of its shard between the two. */
function lastStep(calls: readonly ClientCall[], steps: readonly AppliedStep[]): string | undefined {
  const write = calls.findLast(({ method }) => method !== 'get');
  const get = calls.findLast(({ method }) => method === 'get');
  const step = write && get && steps.findLast(between(write.returnAtMs, get.atMs));
  if (step === undefined) return undefined;
  const what = `entry ${step.index} of ${groupOf(step.node)} came between the write and the get`;
  return configIn(step.command)
    ? `${what}: which keys does apply put into which shard when a configuration splits or moves one?`
    : `${what}: is this shard awaited when it is installed, and does it have all that was written?`;
}

/** The attempts of a transaction, if its requests name them as the contract proposes. */
const attemptsOf = (store: StoreTrace, call: ClientCall) => [
  ...new Set(
    store
      .requestsOf(call)
      .flatMap(({ args }) => (requestIn(args)?.operation.attempt as { id?: string })?.id ?? []),
  ),
];

/** The operations that a finding names, as far as they concern its keys. */
function operations(
  { about: { keys, atMs }, finding }: FailedRun,
  store: StoreTrace,
  calls: readonly ClientCall[],
): Diagnosis {
  const attempts = calls.flatMap((call) =>
    attemptsOf(store, call).slice(calls.length > 1 ? -1 : -2),
  );

  const isOfKeys = (value: unknown) => keys.some((key) => mentions(value, key));
  const isOfAttempts = (value: unknown) => {
    const kind = requestIn(value)?.operation.kind;
    if (kind === 'begin' || !attempts.some((id) => mentions(value, id))) return false;
    return isOfKeys(value) || (kind !== 'prepare' && kind !== 'decide');
  };
  const own = calls.flatMap((call) => {
    const taken = store.requestsOf(call).filter((one) => isAccepted(one) && isOfKeys(one.args));
    return taken.slice(attemptsOf(store, call).length === 0 ? -2 : -1);
  });
  const isInquiry = (value: unknown) => requestIn(value)?.operation.kind === 'inquire';
  const all = store.exchanges.filter((one) => isAccepted(one) && isOfAttempts(one.args));
  const lastInquiry = all.findLast(({ args }) => isInquiry(args));
  const others = all.filter((one) => one === lastInquiry || !isInquiry(one.args));
  const isMeanwhile = between(
    Math.min(...calls.map((call) => call.atMs)),
    Math.max(atMs, ...others.map((one) => one.atMs)),
  );
  const restores = store.applied.filter(
    ({ isRestored, node }) => isRestored && own.some(({ to }) => to === node),
  );
  const entries = [
    ...store.entries.filter(({ command }) => isOfAttempts(command) && !isInquiry(command)),
    ...store.entries
      .filter(({ command }) => isInquiry(command) && isOfAttempts(command))
      .slice(0, 1),
    ...[...movesOf(store, keys), ...restores].filter(isMeanwhile),
  ];
  const causes = calls.flatMap((call) =>
    keys.map((key) =>
      finding.ruleId === 'not-serializable'
        ? whyLost(store, { call, key, moves: movesOf(store, [key]) })
        : whyAtOtherTime(store, call, key),
    ),
  );
  return {
    title: `What these operations did to ${keys.join(', ')}`,
    moments: withoutRepeats(store.timeline([...own, ...others], entries)),
    lookAt: causes.find(Boolean),
  };
}

/** The last steps in the move of the shard of a key; without one, of the shard that was asked for last. */
function moves({ finding, about }: FailedRun, store: StoreTrace): Diagnosis {
  const [key] = about.keys;
  const all = store.exchanges.filter(
    ({ from, to }) => !from.startsWith('c') && !to.startsWith('k'),
  );
  const named = (value: unknown) => (value as Partial<MoveArgs> | undefined)?.shard;
  const own = store.entries.filter(
    ({ node, command }) => !node.startsWith('k') && command && !requestIn(command),
  );
  const config = own.map(({ command }) => configIn(command)).findLast(Boolean) ?? NO_CONFIG;
  const shard = key === undefined ? named(all.at(-1)?.args) : shardIn(config, key);
  const configs = own.filter((one) => configIn(one.command) && one.state !== one.before);
  const lastOfEachGroup = (steps: readonly AppliedStep[]) =>
    new Map(steps.map((one) => [one.node[0], one])).values();
  // Refusals of several replicas are one row.
  const asked = all
    .filter(({ args }) => named(args) === shard)
    .map((one) => (isAccepted(one) ? one : { ...one, to: groupOf(one.to) }));
  const entries = own.filter(({ command }) => shard !== undefined && named(command) === shard);
  const move = { asked, entries, nowMs: finding.atMs };
  const isStuck = ['no-answer', 'not-settled'].includes(finding.ruleId);
  const stuck = isStuck ? whyNotArrived(move) : undefined;
  const told = store.timeline(asked, [
    ...entries,
    ...lastOfEachGroup(configs),
    ...lastOfEachGroup(store.applied.filter(({ isRestored }) => isRestored)),
  ]);
  const topic = shard === undefined ? '' : ` about shard ${shard}`;
  return {
    title:
      asked.length === 0
        ? `No group has asked another${topic}. Their last steps`
        : `The last steps of the groups${topic}`,
    moments: withoutRepeats(told).slice(-12),
    lookAt: finding.ruleId === 'not-deleted' ? whyNotDeleted(move, store) : stuck,
  };
}

/** The first change that has made two configurations, or was answered with one that it has not made. */
function repeatedChange(store: StoreTrace): Diagnosis | undefined {
  for (const call of store.calls.filter(({ method }) => method !== 'query')) {
    const numbers = store.requestsOf(call).map(({ args }) => requestIn(args)?.seq);
    const entries = store.entries.filter(({ node, command }) => {
      const request = requestIn(command);
      return (
        node.startsWith('k') && request?.client === call.client && numbers.includes(request.seq)
      );
    });
    const made = entries.filter(({ state, before }) => state !== before);
    if (made.every(({ state }) => state === (call.value as Config | undefined)?.num)) continue;
    const restores = store.applied.filter(
      ({ isRestored, node }) => isRestored && node === entries.at(-1)?.node,
    );
    return {
      title: `What became of one ${call.method} of ${call.client}`,
      moments: timelineOf(store, [call], [...entries, ...restores]),
      lookAt:
        made.length > 1
          ? undefined
          : 'the change was made once: what is its repetition answered with, and where is that kept?',
    };
  }
  return undefined;
}

/** What the client is told, and the last word of the logs about the keys that it waits for. */
function hanging({ about: { nodes, keys, atMs } }: FailedRun, store: StoreTrace): Diagnosis {
  const asked = store.exchanges
    .filter((one) => one.from === nodes[0] && isAccepted(one) && one.reply)
    .slice(-2);
  const entries = store.entries.filter(
    ({ command }) =>
      requestIn(command)?.operation.kind !== 'read' && keys.some((key) => mentions(command, key)),
  );
  const lastWords = new Map(
    entries.flatMap((entry) => {
      const { kind, attempt } = requestIn(entry.command)?.operation ?? { kind: '' };
      return kind === 'prepare' || kind === 'decide'
        ? [[`${entry.node[0]} ${JSON.stringify(attempt)}`, entry] as const]
        : [];
    }),
  );
  const undecided = [...lastWords.values()].filter(
    ({ command, atMs: appliedMs }) =>
      requestIn(command)?.operation.kind === 'prepare' && appliedMs < atMs - 1000,
  );
  if (undecided.length > 0) {
    const attempt = JSON.stringify(requestIn(undecided[0]?.command)?.operation.attempt);
    const ofAttempt = store.entries.filter(({ command }) =>
      JSON.stringify(command)?.includes(attempt),
    );
    return {
      title: `An attempt with a prepare that no decide has followed, and the last requests of ${nodes[0]}`,
      moments: store.timeline(asked, ofAttempt.slice(-8)),
    };
  }
  return {
    title: `The last entries about these keys, reads aside, and the last requests of ${nodes[0]}`,
    moments: store.timeline(asked, entries.slice(-7)),
  };
}
