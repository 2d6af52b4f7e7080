/**
 * All commands, in the order of `lab --help`. To add one, put a file in this folder and a line
 * here.
 */
import type { AnyCommand } from '../command.ts';

export const commands = {
  home: () => import('./home.ts'),
  init: () => import('./init.ts'),
  track: () => import('./track.ts'),
  list: () => import('./list.ts'),
  start: () => import('./start.ts'),
  test: () => import('./test.ts'),
  open: () => import('./open.ts'),
  hunt: () => import('./hunt.ts'),
  replay: () => import('./replay.ts'),
  view: () => import('./view.ts'),
  steer: () => import('./steer.ts'),
  conform: () => import('./conform.ts'),
  up: () => import('./up.ts'),
  shell: () => import('./shell.ts'),
  logs: () => import('./logs.ts'),
  verify: () => import('./verify.ts'),
  down: () => import('./down.ts'),
  hint: () => import('./hint.ts'),
  explain: () => import('./explain.ts'),
  status: () => import('./status.ts'),
  diff: () => import('./diff.ts'),
  reset: () => import('./reset.ts'),
  grade: () => import('./grade.ts'),
  batch: () => import('./batch.ts'),
  merge: () => import('./merge.ts'),
  compare: () => import('./compare.ts'),
  new: () => import('./new.ts'),
  check: () => import('./check.ts'),
  export: () => import('./export.ts'),
  site: () => import('./site.ts'),
  pack: () => import('./pack.ts'),
  'seed-set': () => import('./seed-set.ts'),
  'check-history': () => import('./check-history.ts'),
  tla: () => import('./tla.ts'),
  doctor: () => import('./doctor.ts'),
  demo: () => import('./demo.ts'),
} satisfies Record<string, () => Promise<{ command: AnyCommand }>>;
