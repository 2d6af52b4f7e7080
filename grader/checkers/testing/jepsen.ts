/** Writes generated histories in the file formats of Jepsen. */
import type { Operation } from '../history.ts';

export interface JepsenEvent {
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key?: string;
  readonly value: unknown;
  readonly time: number;
}

/** The inputs and outputs of registers, key-value stores, counters and queues. */
type SimpleOperation = Operation<
  { kind: string; key?: string; value?: unknown; by?: number; from?: unknown; to?: unknown },
  { value?: unknown; done?: boolean }
>;

/** An invocation and a completion for each operation, by time. Client `c7` is process 7. */
export function jepsenEventsOf(history: readonly SimpleOperation[]): JepsenEvent[] {
  const events = history.flatMap(
    ({ client, input, output, outcome, callAt, returnAt }): JepsenEvent[] => {
      const { kind: f, key, value: written, by, from, to } = input;
      const value = f === 'cas' ? [from, to] : (written ?? by ?? null);
      const common = { process: Number(client.slice(1)), f, key };
      const invocation = { ...common, type: 'invoke', value, time: callAt } as const;
      if (outcome === 'unknown') return [invocation, { ...invocation, type: 'info' }];
      const type = f === 'cas' && !output?.done ? 'fail' : 'ok';
      return [invocation, { ...common, type, value: value ?? output?.value, time: returnAt }];
    },
  );
  return events.sort((a, b) => a.time - b.time);
}

function edn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  return value === null || value === undefined ? 'nil' : JSON.stringify(value);
}

function ednMap({ process, type, f, key, value }: JepsenEvent): string {
  const keyEntry = key === undefined ? '' : ` :key ${edn(key)},`;
  return `{:process ${process}, :type :${type}, :f :${f},${keyEntry} :value ${edn(value)}}`;
}

const logLine = ({ process, type, f, value }: JepsenEvent) =>
  `${process}\t:${type}\t:${f}\t${edn(value)}`;

/** The two log formats have no field for a key, so they suit histories of one object only. */
export const JEPSEN_FORMATS = {
  'EDN maps': (events) => events.map(ednMap).join('\n'),
  'an EDN vector': (events) => `[${events.map(ednMap).join('\n ')}]`,
  JSON: (events) => JSON.stringify(events),
  'history.txt': (events) => events.map(logLine).join('\n'),
  'jepsen.log': (events) =>
    events.map((event) => `INFO  jepsen.util - ${logLine(event)}`).join('\n'),
} satisfies Record<string, (events: readonly JepsenEvent[]) => string>;
