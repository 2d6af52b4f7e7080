/** Records the history of an experiment's reads and writes of the register. */
import type { Operation, ZooKeeperError } from 'faultlab';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
import { REGISTER } from '../contract.ts';
import type { ZooKeeperContext } from './client.ts';

type Input = { kind: 'read' } | { kind: 'write'; value: string };
type Output = { value: string } | { done: boolean };
type RegisterHistory = HistoryRecorder<Invocation & { input: Input }, Output>;

/** Anything else could change the register without a trace in the history. */
const ALLOWED_OPS = ['role', 'connect', 'id', 'get', 'set', 'sync', 'children', 'isolate', 'heal'];

/** Records each request from now on. */
export function recordHistory(ctx: ZooKeeperContext): RegisterHistory {
  const history: RegisterHistory = new HistoryRecorder(ctx);
  let callCount = 0;
  ctx.intercept(async ({ node, op, args: [path, data] }, perform) => {
    if (!ALLOWED_OPS.includes(op))
      throw new Error(
        `${op} is not allowed in the experiment: there are ${ALLOWED_OPS.join(', ')}`,
      );
    if (path !== REGISTER || (op !== 'get' && op !== 'set')) return perform();
    // The server stores UTF-8, which has no lone surrogates.
    const value = new TextDecoder('utf-8', { ignoreBOM: true }).decode(
      new TextEncoder().encode(String(data)),
    );
    const input: Input = op === 'get' ? { kind: 'read' } : { kind: 'write', value };
    const call = { client: `${node}/${callCount++}`, input, callAt: ctx.nowMs };
    history.invoke(call);
    try {
      const reply = await perform();
      const output = op === 'get' ? { value: (reply as { data: string }).data } : { done: true };
      history.complete(call, output);
      return reply;
    } catch (error) {
      if ((error as ZooKeeperError).code !== 'connection-loss')
        history.complete(call, undefined, 'fail');
      throw error;
    }
  });
  return history;
}

/** For example `set "1" at n3, get "0" at n1`. */
export function formatHistory(history: readonly Operation<Input, Output>[]): string {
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
