/** What `lab tla` needs to parse its arguments. It does not load the model checker. */

export { embeddedConfig } from '../syntax/config-tokens.ts';
export { STACK_MB, WORKERS_MAX } from '../workers/limits.ts';
