/** The command, as late as the budget allows. */
import type { Trigger } from './contract.ts';

export default [{ do: 'run-command', share: 1, atMs: 90_000 }] satisfies Trigger;
