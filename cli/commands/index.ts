/**
 * All commands, in the order of `lab --help`. To add one, put a file in this folder and a line
 * here.
 */
import type { AnyCommand } from '../command.ts';

export const commands = {
  home: () => import('./home.ts'),
  demo: () => import('./demo.ts'),
  init: () => import('./init.ts'),
  track: () => import('./track.ts'),
  list: () => import('./list.ts'),
  status: () => import('./status.ts'),
  doctor: () => import('./doctor.ts'),
  start: () => import('./start.ts'),
  step: () => import('./step.ts'),
  test: () => import('./test.ts'),
  open: () => import('./open.ts'),
  hint: () => import('./hint.ts'),
  read: () => import('./read.ts'),
  replay: () => import('./replay.ts'),
  view: () => import('./view.ts'),
  diff: () => import('./diff.ts'),
  reset: () => import('./reset.ts'),
  explain: () => import('./explain.ts'),
  answer: () => import('./answer.ts'),
  publish: () => import('./publish.ts'),
  hunt: () => import('./hunt.ts'),
  steer: () => import('./steer.ts'),
  drill: () => import('./drill.ts'),
  conform: () => import('./conform.ts'),
  up: () => import('./up.ts'),
  incident: () => import('./incident.ts'),
  shell: () => import('./shell.ts'),
  logs: () => import('./logs.ts'),
  verify: () => import('./verify.ts'),
  down: () => import('./down.ts'),
  bench: () => import('./bench.ts'),
  export: () => import('./export.ts'),
  site: () => import('./site.ts'),
  'seed-set': () => import('./seed-set.ts'),
  grade: () => import('./grade.ts'),
  batch: () => import('./batch.ts'),
  merge: () => import('./merge.ts'),
  compare: () => import('./compare.ts'),
  quiz: () => import('./quiz.ts'),
  exam: () => import('./exam.ts'),
  pack: () => import('./pack.ts'),
  new: () => import('./new.ts'),
  check: () => import('./check.ts'),
  figures: () => import('./figures.ts'),
  'check-history': () => import('./check-history.ts'),
  tla: () => import('./tla.ts'),
} satisfies Record<string, () => Promise<{ command: AnyCommand }>>;

/** The headings of `lab --help`, by the command with which each group begins. */
export const HELP_HEADINGS: Readonly<Record<string, string>> = {
  demo: 'Find your way:',
  start: 'Work on a lab:',
  explain: 'Go further:',
  up: 'Run and break real servers:',
  export: 'Teach a class:',
  'new': 'Write a lab:',
  'check-history': 'Check a system of your own:',
} satisfies Partial<Record<keyof typeof commands, string>>;

/** What `lab --help` lists without `--all`: as many of the learner's commands as fit a screen. */
export const FIRST_COMMANDS: readonly string[] = [
  'track',
  'list',
  'status',
  'start',
  'step',
  'test',
  'open',
  'hint',
  'replay',
  'view',
  'diff',
  'reset',
  'explain',
  'up',
] satisfies (keyof typeof commands)[];
