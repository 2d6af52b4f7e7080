/**
 * Shows the controller's commands, and the statuses that it had seen when it promoted a database,
 * or should have.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import {
  between,
  describeOutcome,
  exchangeEntry,
  exchangesOf,
  mergeRepeats,
} from '../../../labs/kit/exchanges.ts';

const COMMANDS = ['promote', 'setAside', 'rejoin'];
const RULES_ABOUT_PROMOTION = [
  'needless-failover',
  'needless-set-aside',
  'far-primary',
  'two-primaries',
];
const RULES_ABOUT_AVAILABILITY = ['no-primary', 'east-stops'];

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const { ruleId, atMs } = finding;
  const commands = exchangesOf(trace, (method) => COMMANDS.includes(method));
  const entriesOf = (exchanges: typeof commands) =>
    mergeRepeats(exchanges.map((command) => exchangeEntry(command)));
  if (ruleId === 'lost-writes' || ruleId === 'does-not-follow')
    return { title: 'Orders of the controller', moments: entriesOf(commands) };
  if (![...RULES_ABOUT_PROMOTION, ...RULES_ABOUT_AVAILABILITY].includes(ruleId)) return undefined;
  const promotions = commands.filter(({ method }) => method === 'promote');
  const citedPromotion = promotions.find(
    ({ args }) => `epoch ${Object(args).epoch}` === about.keys[0],
  );
  const promotion = RULES_ABOUT_PROMOTION.includes(ruleId)
    ? (citedPromotion ?? promotions.at(-1))
    : undefined;
  const isBefore = between(0, promotion?.atMs ?? atMs);
  const statusReplies = exchangesOf(trace, (method) => method === 'status').filter(
    ({ reply, isLost }) => reply && !isLost && isBefore(reply),
  );
  const lastStatusByNode = new Map(statusReplies.map((status) => [status.to, status]));
  return {
    title: `The last answer of each database${promotion ? ` before ${promotion.to} was promoted` : ''}, and promotions`,
    moments: [
      ...[...lastStatusByNode.values()].map((status) =>
        exchangeEntry(status, undefined, describeOutcome(status).replace(/\.\d+,/g, ',')),
      ),
      ...entriesOf(promotions),
    ],
  };
}
