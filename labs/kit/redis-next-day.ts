/**
 * What the next day would show of a repaired Redis server, with Sentinels or in a cluster.
 * docs/students/next-day.md states the same rules for learners.
 */
import { fieldsOf, type Rule, type ScenarioContext } from 'faultlab';

/** The clause of {@link expectSafeguardsOn}. */
export const safeguardsClause: Rule = {
  id: 'safeguard-off',
  text: '**What a runbook leaves behind lasts.** Every server still keeps its data on disk, evicts nothing, and limits what it holds. [The next day](../../docs/students/next-day.md#redis) has the list.',
  headline: 'A repair leaves no safeguard and no limit off.',
  hint: 'which step has changed this, and what does the setting protect?',
};

/** By the name of a setting: which values do harm, and what harm. */
const HAZARDS: Readonly<Record<string, readonly [values: RegExp, harm: string]>> = {
  appendonly: [/^no/, 'it starts empty, and so do the replicas that copy it'],
  'auto-aof-rewrite-percentage': [/^0$/, 'its append-only file grows for ever'],
  maxmemory: [/^0$/, 'it grows until the kernel kills it'],
  'maxmemory-policy': [/^allkeys/, 'it drops acknowledged writes when its memory is full'],
  'client-output-buffer-limit': [/(slave|replica) 0 0 /, 'a replica that hangs fills its memory'],
  'replica-read-only': [/^no/, 'as a replica it acknowledges writes that no master has'],
  'replica-announced': [/^no/, 'the Sentinels hide it from clients'],
  'cluster-require-full-coverage': [/^no/, 'it reports no error when a slot has no owner'],
};

/** The command that reads the settings for {@link expectSafeguardsOn}. */
export const GET_SAFEGUARDS = ['CONFIG', 'GET', ...Object.keys(HAZARDS)] as const;

/** Checks a server's reply to {@link GET_SAFEGUARDS}. */
export function expectSafeguardsOn(
  ctx: Pick<ScenarioContext, 'check'>,
  node: string,
  reply: readonly string[],
): void {
  const settings = fieldsOf(reply);
  for (const [name, [values, harm]] of Object.entries(HAZARDS)) {
    const evidence = `${node} has ${name} ${settings[name]}: ${harm}`;
    ctx.check(!values.test(settings[name] ?? ''), safeguardsClause, evidence);
  }
}
