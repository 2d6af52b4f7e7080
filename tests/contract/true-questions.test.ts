/** A failure asks only about what its run shows, whichever scenario has found it. */
import { expect, test } from 'vitest';
import { firstFailureOf } from '../../grader/authoring/first-failure.ts';
import { asSimulated, findScenario } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { readText } from '../../grader/os/files.ts';
import { labFolder } from '../../grader/os/paths.ts';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { KeyHistory } from '../../labs/leaderless-kv/checks/history.ts';
import { changesOf } from '../../labs/leaderless-kv/feedback/rows.ts';
import paxosMutants from '../../solutions/paxos/mutants.ts';
import { LONG } from './options.ts';

async function findingOf(slug: string, killedBy: string, edit: Mutant['edit']) {
  const program = { name: 'the program', bug: '', killedBy, edit };
  return (await firstFailureOf(await loadLab(slug), program, { keepTrace: true })).result.finding;
}

const skeleton = readText(`${labFolder('payments')}/skeleton/payments.ts`);
const CALL = "await shop.call(BANK, 'charge', payment);";
const RETRY = `for (;;) try { return ${CALL} } catch {}`;

test.for([
  ['does nothing', 'A4', '', '(step 1)'],
  ['gives up', 'A2', CALL, '(step 2)'],
  ['retries', 'A3', RETRY, '(step 3)'],
  ['retries', 'A4', RETRY, '(step 4)'],
] as const)('payments: a pay that %s is asked in %s about the step that it lacks', async (row) => {
  const [, scenario, body, step] = row;
  const replace = skeleton.replace('void [shop, BANK, payment];', body);
  const edit = [{ file: 'payments.ts', find: '', replace }];
  expect((await findingOf('payments', scenario, edit)).lookAt).toContain(step);
});

test("a rule without a question does not borrow the scenario's guess", async () => {
  const replace = skeleton.replace('await ledger.append(payment);', '').replace(/void .*/, RETRY);
  const { lookAt } = await findingOf('payments', 'A4', [
    { file: 'payments.ts', find: '', replace },
  ]);
  expect(findScenario(asSimulated(await loadLab('payments')), 'A4')?.hint).toContain('crash');
  expect(lookAt).toBe('which of these steps is the first that the rule does not allow?');
});

test('paxos: both messages of a conflict are steps that one screen must show', LONG, async () => {
  const { killedBy, edit } = paxosMutants.find(({ name }) => name === 'round-not-saved')!;
  const { steps } = await findingOf('paxos', killedBy, edit);
  const needed = steps?.entries.filter(({ rank }) => rank === 0);
  expect(needed?.filter(({ text }) => text.includes('sends accept'))).toHaveLength(2);
});

test('leaderless-kv: the deletion of a row is found even if its name is a hash', () => {
  const append = (atMs: number, line: unknown[]) =>
    new TraceRecord(atMs, 'n1', {
      kind: 'disk',
      error: '',
      request: { kind: 'append', file: 'tables', data: `${JSON.stringify(line)}\n` } as never,
    });
  const trace = [append(1, ['hints', '7f3a', { key: 'fig' }]), append(2, ['hints', '7f3a'])];
  expect(changesOf(trace, 'fig').map(({ row }) => row)).toEqual([{ key: 'fig' }, undefined]);
});

test('leaderless-kv: of two missing puts, the one that replaced the other is the witness', () => {
  const history = new KeyHistory();
  const call = { node: 'n1', key: 'fig', level: 'all', effectiveLevel: 'all' } as const;
  const completed = (atMs: number) => ({ ...call, callAtMs: atMs, completion: { atMs, ok: true } });
  history.add(completed(1), 'old', []);
  history.add(completed(2), 'new', ['old']);
  const get = { ...completed(3), kind: 'get', values: [], context: '', wipedAtMs: 0 } as const;
  expect(history.check(get)?.evidence).toContain('the put of new');
});
