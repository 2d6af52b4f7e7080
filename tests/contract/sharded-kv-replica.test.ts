/** The given `Replica` keeps the promises of `Replicated`, on which every submission relies. */
import { expect, test } from 'vitest';
import type { StateMachine } from '../../labs/sharded-kv/contract.ts';
import { Replica } from '../../labs/sharded-kv/skeleton/replica.ts';

/** A replica whose proposals get these log positions, and whose commands are their own results. */
function replicaProposingAt(...positions: { index: number; term: number }[]): Replica {
  const raft = {
    propose: () => ({ isLeader: true, ...(positions.shift() ?? expect.fail('no position left')) }),
    snapshot: () => {},
    readIndex: async () => null,
    inspect: () => ({ role: 'leader' }),
  };
  return new Replica(raft, () => ({ apply: (command: unknown) => command }) as StateMachine);
}

const peek = (promise: Promise<unknown>) => Promise.race([promise, 'pending']);

test('a truncated command resolves to null, though the log never reaches its index again', async () => {
  const replica = replicaProposingAt({ index: 9, term: 1 });
  const result = replica.submit('lost');
  replica.apply({ index: 1, term: 2, command: null });
  expect(await peek(result)).toBe(null);
});

test('a command outlasts the entries before it, of its own term and of earlier ones', async () => {
  const replica = replicaProposingAt({ index: 3, term: 2 });
  const result = replica.submit('kept');
  replica.apply({ index: 1, term: 1, command: null });
  replica.apply({ index: 2, term: 2, command: null });
  expect(await peek(result)).toBe('pending');
  replica.apply({ index: 3, term: 2, command: '"kept"' });
  expect(await peek(result)).toBe('kept');
});
