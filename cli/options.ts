/** Options that several commands share. */

export const SEEDS = {
  type: 'count',
  value: 'count',
  min: 1,
  help: 'how many seeds each scenario runs with; fewer where one seed is many runs',
} as const;

export const JOBS = {
  type: 'count',
  value: 'count',
  min: 1,
  help: 'worker processes (default: one per core)',
} as const;

export const JSON_REPORT = { type: 'flag', help: 'print the report as JSON' } as const;

export const YES = { type: 'flag', help: 'do not ask' } as const;

export const WITH_REFERENCE = {
  type: 'text',
  value: 'labs',
  help: 'use the reference solution of these labs instead of yours; none: use yours',
} as const;
