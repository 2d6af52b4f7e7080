/**
 * The state that is threaded through the compilation of an action: which variables are assigned so
 * far, and the continuation that generates the rest.
 */

import type { InstanceId } from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import type { Fragment, Mode } from './code.ts';
import type { Emitter } from './emitter.ts';

/** One character per variable: `-` unassigned, `=` assigned, `?` known only at run time. */
export type AssignmentStatus = string;

/** Generates the rest of an action, given which variables are assigned. */
export type Continuation = (status: AssignmentStatus) => Fragment;

export interface ActionContext {
  /** Whether this is the initial predicate, which assigns unprimed variables. */
  readonly isInit: boolean;
  /** Whether the code only tests that a successor exists, and returns at the first one. */
  readonly isEnabledCheck: boolean;
  /** Under ENABLED, the instance whose variables it quantifies over. */
  readonly instance?: InstanceId | undefined;
}

function mergeStatus(a: AssignmentStatus, b: AssignmentStatus): AssignmentStatus {
  spendSteps(a.length / 8);
  return a === b ? a : [...a].map((flag, i) => (flag === b[i] ? flag : '?')).join('');
}

export function withStatus(
  status: AssignmentStatus,
  index: number,
  flag: string,
): AssignmentStatus {
  return status.slice(0, index) + flag + status.slice(index + 1);
}

/** The context of a subaction of `Next`. */
export const NEXT_STATE: ActionContext = { isInit: false, isEnabledCheck: false };

export function modeOf(context: ActionContext): Mode {
  return context.isInit ? 'partialNext' : context.isEnabledCheck ? 'enabledCurrent' : 'current';
}

/**
 * Lets several branches share a continuation (a join point). Each branch emits `proceed(status)`.
 * `finish()` then declares a function for it, or inlines it if there was only one branch.
 */
export function createJoinPoint(
  emitter: Emitter,
  context: ActionContext,
  continuation: Continuation,
): { proceed: Continuation; finish: () => Fragment } {
  const jumps: { readonly status: AssignmentStatus; readonly fragment: Fragment[] }[] = [];
  const code: Fragment[] = [];
  return {
    proceed: (status) => {
      const fragment: Fragment[] = [];
      jumps.push({ status, fragment });
      return fragment;
    },
    finish: () => {
      const [first, ...others] = jumps;
      if (first === undefined) return code;
      if (others.length === 0) {
        first.fragment.push(continuation(first.status));
        return code;
      }
      const status = others.reduce(
        (merged, other) => mergeStatus(merged, other.status),
        first.status,
      );
      const name = emitter.freshName('g');
      code.push(
        `const ${name}=()=>{`,
        continuation(status),
        context.isEnabledCheck ? 'return false;};' : '};',
      );
      for (const { fragment } of jumps)
        fragment.push(context.isEnabledCheck ? `if(${name}())return true;` : `${name}();`);
      return code;
    },
  };
}
