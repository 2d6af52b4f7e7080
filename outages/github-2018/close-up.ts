/** What the controller has ordered, and what it had been told when it promoted, or should have. */
import type { Diagnosis, FailedRun } from 'faultlab';
import {
  between,
  exchangesOf,
  outcomeWords,
  toldExchange,
  withoutRepeats,
} from '../../labs/kit/exchanges.ts';

const ORDERS = ['promote', 'setAside', 'rejoin'];
const ABOUT_A_CHOICE = ['needless-failover', 'needless-set-aside', 'far-primary', 'two-primaries'];
const ABOUT_NOW = ['no-primary', 'east-stops'];

export function closeUp({ finding: { ruleId, atMs }, trace }: FailedRun): Diagnosis | undefined {
  const orders = exchangesOf(trace, (method) => ORDERS.includes(method));
  const told = (some: typeof orders) => withoutRepeats(some.map((order) => toldExchange(order)));
  if (ruleId === 'lost-writes' || ruleId === 'does-not-follow')
    return { title: 'Orders of the controller', moments: told(orders) };
  if (![...ABOUT_A_CHOICE, ...ABOUT_NOW].includes(ruleId)) return undefined;
  const promotions = orders.filter(({ method }) => method === 'promote');
  const choice = ABOUT_A_CHOICE.includes(ruleId) ? promotions[0] : undefined;
  const isBefore = between(0, choice?.atMs ?? atMs);
  const answers = exchangesOf(trace, (method) => method === 'status').filter(
    ({ reply, isLost }) => reply && !isLost && isBefore(reply),
  );
  const lastOfEach = new Map(answers.map((one) => [one.to, one]));
  return {
    title: `The last answer of each database${choice ? ' before the first promotion' : ''}, and promotions`,
    moments: [
      ...[...lastOfEach.values()].map((one) =>
        toldExchange(one, undefined, outcomeWords(one).replace(/\.\d+,/g, ',')),
      ),
      ...told(promotions),
    ],
  };
}
