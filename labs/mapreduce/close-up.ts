/** What the nodes keep asking each other while a job does not end, and who wrote a wrong output. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, type Exchange, exchangesOf, toldExchange } from '../kit/exchanges.ts';

const LATELY_MS = 3000;

/** The fields of a message, without their values. */
const shapeOf = (value: unknown) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.keys(value).join()
    : typeof value;

const fileOf = ({ args }: Exchange) =>
  args as { name?: string; from?: string; at?: number; text?: string };

export function closeUp({ finding, trace }: FailedRun): Diagnosis | undefined {
  if (finding.ruleId === 'not-done') {
    const recent = exchangesOf(trace, () => true).filter(
      between(finding.atMs - LATELY_MS, finding.atMs - 100),
    );
    const kinds = new Map(
      recent.map((one) => [`${one.method} ${shapeOf(one.args)} ${shapeOf(one.reply?.body)}`, one]),
    );
    return {
      title: `One request of each kind in the last ${LATELY_MS / 1000} s`,
      moments: [...kinds.values()].slice(0, 8).map((one) => toldExchange(one)),
    };
  }
  if (finding.ruleId !== 'output' && finding.ruleId !== 'half-output') return undefined;
  const done = exchangesOf(trace, (method) => method === 'write' || method === 'rename').filter(
    ({ reply }) => reply,
  );
  const last = done.at(-1);
  if (last?.method !== 'rename') return undefined;
  const writes = done.filter((one) => fileOf(one).name === fileOf(last).from);
  if (new Set(writes.map(({ from }) => from)).size < 2) return undefined;
  return {
    title: 'The last rename, and the writes to its file',
    moments: [
      ...writes
        .slice(-6)
        .map((one) =>
          toldExchange(one, `write ${fileOf(one).text?.length} characters at ${fileOf(one).at}`),
        ),
      toldExchange(last),
    ],
  };
}
