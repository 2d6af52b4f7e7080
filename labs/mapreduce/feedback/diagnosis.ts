/**
 * The diagnosis of a failed run: the requests that keep repeating while a job is stuck, or the
 * workers that wrote a wrong output.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, type Exchange, exchangeEntry, exchangesOf } from '../../kit/exchanges.ts';

const RECENT_MS = 3000;
const DEADLINE_RULE_IDS = ['not-done', 'slow-job', 'straggler'];

/** The fields of a message, without their values. */
const shapeOf = (value: unknown) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.keys(value).join()
    : typeof value;

const fileArgsOf = ({ args }: Exchange) =>
  args as { name?: string; from?: string; at?: number; text?: string };

export function diagnose({ finding, trace }: FailedRun): Diagnosis | undefined {
  if (DEADLINE_RULE_IDS.includes(finding.ruleId)) {
    const recentExchanges = exchangesOf(trace, () => true).filter(
      between(finding.atMs - RECENT_MS, finding.atMs - 100),
    );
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
  if (finding.ruleId !== 'output' && finding.ruleId !== 'half-output') return undefined;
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
