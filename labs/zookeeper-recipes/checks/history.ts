/** Records the history of an experiment's reads and writes of the register. */
import type { Operation, ZooKeeperError } from 'faultlab';
import { REGISTER } from '../contract.ts';
import type { ZooKeeperContext } from './client.ts';

type Input = { kind: 'read' } | { kind: 'write'; value: string };
type RegisterOperation = Operation<Input, { value: string } | { done: boolean }>;

/** Anything else could change the register without a trace in the history. */
const ALLOWED_OPS = ['role', 'connect', 'id', 'get', 'set', 'sync', 'children', 'isolate', 'heal'];

/** Returns the history, which grows with each request. */
export function recordHistory(ctx: ZooKeeperContext): readonly RegisterOperation[] {
  const history: RegisterOperation[] = [];
  ctx.intercept(async ({ node, op, args: [path, data] }, perform) => {
    if (!ALLOWED_OPS.includes(op))
      throw new Error(
        `${op} is not allowed in the experiment: there are ${ALLOWED_OPS.join(', ')}`,
      );
    if (path !== REGISTER || (op !== 'get' && op !== 'set')) return perform();
    const index = history.length;
    // The server stores UTF-8, which has no lone surrogates.
    const value = new TextDecoder('utf-8', { ignoreBOM: true }).decode(
      new TextEncoder().encode(String(data)),
    );
    const input: Input = op === 'get' ? { kind: 'read' } : { kind: 'write', value };
    const call = { client: `${node}/${index}`, input, callAt: ctx.nowMs };
    history.push({ ...call, outcome: 'unknown', returnAt: Infinity });
    try {
      const reply = await perform();
      const output = op === 'get' ? { value: (reply as { data: string }).data } : { done: true };
      history[index] = { ...call, output, outcome: 'ok', returnAt: ctx.nowMs };
      return reply;
    } catch (error) {
      if ((error as ZooKeeperError).code !== 'connection-loss')
        history[index] = { ...call, outcome: 'fail', returnAt: ctx.nowMs };
      throw error;
    }
  });
  return history;
}

/** For example `set "1" at n3, get "0" at n1`. */
export function formatHistory(history: readonly RegisterOperation[]): string {
  const lines = history.map(({ client, input, output, outcome }) => {
    const { value } = { value: undefined, ...input, ...output };
    const words = [
      input.kind === 'read' ? 'get' : 'set',
      JSON.stringify(value),
      `at ${client.split('/')[0]}`,
      outcome !== 'ok' && `(${outcome})`,
    ];
    return words.filter(Boolean).join(' ');
  });
  return (lines.length > 6 ? ['…', ...lines.slice(-5)] : lines).join(', ');
}
