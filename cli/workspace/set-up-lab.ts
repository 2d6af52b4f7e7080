/**
 * Starts a lab in a workspace: copies the skeleton, writes editor settings and records progress.
 */

import type { Lab } from '../../grader/lab/lab.ts';
import type { Language } from '../../grader/lab/language.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { writeLaunchFile, writeTsconfigs } from './editor.ts';
import { updateState } from './state.ts';
import { copySkeleton } from './workspace.ts';

export function setUpLab(
  root: string,
  lab: Lab,
  language?: Language,
): ReturnType<typeof copySkeleton> {
  const files = copySkeleton(root, lab, { language });
  writeLaunchFile(root);
  writeTsconfigs(root, ['work']);
  updateState(root, (state) => {
    state.last = lab.slug;
    ensureLabState(state, lab.slug).startedAt ??= new Date().toISOString();
  });
  return files;
}
