/**
 * Starts a lab in a workspace: copies the skeleton, writes editor settings and records progress.
 */

import type { Lab } from '../../grader/lab/lab.ts';
import type { Language } from '../../grader/languages/language.ts';
import { writeLaunchFile, writeTsconfigs } from './editor.ts';
import { changeState, ensureLabState } from './state.ts';
import { startLab } from './workspace.ts';

export function setUpLab(root: string, lab: Lab, language?: Language): ReturnType<typeof startLab> {
  const files = startLab(root, lab, { language });
  writeLaunchFile(root);
  writeTsconfigs(root, ['work']);
  changeState(root, (state) => {
    state.last = lab.slug;
    ensureLabState(state, lab.slug).startedAt ??= new Date().toISOString();
  });
  return files;
}
