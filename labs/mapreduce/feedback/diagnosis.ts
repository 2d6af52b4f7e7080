/**
 * The diagnosis of a failed run: the requests that keep repeating while a job is stuck, the workers
 * that wrote a wrong output, or the one that removed it.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import {
  between,
  type Exchange,
  eventEntry,
  exchangeEntry,
  exchangesOf,
  type Trace,
} from '../../kit/exchanges.ts';

const RECENT_MS = 3000;
const DEADLINE_RULE_IDS = ['not-done', 'slow-job', 'straggler'];

/** The fields of a message, without their values. */
const shapeOf = (value: unknown) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.keys(value).join()
    : typeof value;

const fileArgsOf = ({ args }: Exchange) =>
  args as { name?: string; from?: string; at?: number; text?: string };

export function diagnose({ finding: { ruleId, atMs }, trace }: FailedRun): Diagnosis | undefined {
  if (DEADLINE_RULE_IDS.includes(ruleId)) return diagnoseStall(trace, atMs);
  if (ruleId !== 'output' && ruleId !== 'half-output') return undefined;
  return diagnoseSharedFile(trace) ?? diagnoseRemovedFile(trace);
}

function diagnoseStall(trace: Trace, atMs: number): Diagnosis {
  const recentExchanges = exchangesOf(trace).filter(between(atMs - RECENT_MS, atMs - 100));
  const lastOfEachKind = new Map(
    recentExchanges.map((exchange) => [
      `${exchange.method} ${shapeOf(exchange.args)} ${shapeOf(exchange.reply?.body)}`,
      exchange,
    ]),
  );
  return {
    title: `One request of each kind in the last ${RECENT_MS / 1000} s`,
    moments: [...lastOfEachKind.values()].slice(0, 8).map((exchange) => exchangeEntry(exchange)),
  };
}

/** Explains an output that was renamed from a file to which several workers wrote. */
function diagnoseSharedFile(trace: Trace): Diagnosis | undefined {
  const completedExchanges = exchangesOf(
    trace,
    (method) => method === 'write' || method === 'rename',
  ).filter(({ reply }) => reply);
  const lastExchange = completedExchanges.at(-1);
  if (lastExchange?.method !== 'rename') return undefined;
  const writes = completedExchanges.filter(
    (exchange) => fileArgsOf(exchange).name === fileArgsOf(lastExchange).from,
  );
  if (new Set(writes.map(({ from }) => from)).size < 2) return undefined;
  return {
    title: 'The last rename, and the writes to its file',
    moments: [
      ...writes
        .slice(-6)
        .map((exchange) =>
          exchangeEntry(
            exchange,
            `write ${fileArgsOf(exchange).text?.length} characters at ${fileArgsOf(exchange).at}`,
          ),
        ),
      exchangeEntry(lastExchange),
    ],
  };
}

/**
 * Explains a file that a worker removed before the coordinator crashed, and that it then needed.
 */
function diagnoseRemovedFile(trace: Trace): Diagnosis | undefined {
  const exchanges = exchangesOf(trace).filter(({ reply }) => reply);
  const rename = exchanges.findLast(({ method }) => method === 'rename');
  if (rename === undefined) return undefined;
  const removal = exchanges.findLast(
    (exchange) =>
      exchange.method === 'remove' &&
      exchange.from !== rename.from &&
      exchange.atMs < rename.atMs &&
      fileArgsOf(exchange).name === fileArgsOf(rename).from,
  );
  if (removal === undefined) return undefined;
  const [worker, coordinator] = [removal.from, rename.from];
  const report = exchanges.findLast(
    ({ from, to, reply }) =>
      from === worker && to === coordinator && reply !== undefined && reply.atMs <= removal.atMs,
  );
  const crash =
    report &&
    trace
      .filter(between(report.atMs, rename.atMs))
      .find(({ kind, node }) => kind === 'crash' && node === coordinator);
  if (report === undefined || crash === undefined) return undefined;
  return {
    title: `Why ${worker} removed a file that ${coordinator} needed`,
    moments: [...[report, removal, rename].map((item) => exchangeEntry(item)), eventEntry(crash)],
    hint: `was what ${coordinator} told ${worker} on its disk by then, or could the crash undo it?`,
  };
}
