/**
 * The data of a specification's page, and the messages between the page and its checker. All are
 * JSON.
 */

import {
  formatActionCall,
  type SerializedValue,
  serializeValue,
} from '../../tla/exports/display.ts';
import type { Source, Step, TlaLocation } from '../../tla/index.ts';

export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

export interface PageStep {
  /** Absent for an initial state. */
  readonly action?: { readonly text: string; readonly at: SourceLine };
  readonly values: readonly SerializedValue[];
  /** The name of a property that this state, or the step to it, violates. */
  readonly violatedProperty?: string;
  /** The name of a state constraint that stops the search at this state. */
  readonly failedConstraint?: string;
}

export interface PageModel {
  readonly specification: Source;
  readonly config: Source;
  readonly modules: readonly Source[];
  /** The names of the variables, in the order of `PageStep.values`. */
  readonly variables: readonly string[];
  readonly seed: number;
}

export interface TlaPageData {
  readonly model: PageModel;
  readonly verdict: 'holds' | 'violated' | 'error' | 'undecided' | 'not checked';
  readonly title: string;
  readonly counts: string;
  /** Lines about the verdict. */
  readonly details: readonly string[];
  /** The location of the violated property. */
  readonly at?: SourceLine;
  readonly steps: readonly PageStep[];
  readonly loopsTo?: number;
}

type State = readonly SerializedValue[];

export type CheckerRequest =
  | {
      readonly kind: 'successors';
      readonly from: State | undefined;
      readonly level: number;
      readonly condition: string;
    }
  | {
      readonly kind: 'values';
      readonly expression: string;
      readonly states: readonly State[];
      readonly loopsTo: number | undefined;
    };

export interface CheckerProblem {
  readonly kind: 'problem';
  readonly text: string;
}

export type Evaluation = { readonly kind: 'value'; readonly text: string } | CheckerProblem;

/** A response has the kind of its request, unless the request failed. */
export type CheckerResponse =
  | {
      readonly kind: 'successors';
      readonly successors: readonly PageStep[];
      readonly disabledActions: readonly string[];
      readonly errors: readonly string[];
      readonly isTruncated: boolean;
    }
  | { readonly kind: 'values'; readonly values: readonly Evaluation[] }
  | CheckerProblem;

export const lineOf = ({ source, line }: TlaLocation): SourceLine => ({ file: source.name, line });

export function toPageStep({ action, values }: Step): PageStep {
  return {
    action: action && { text: formatActionCall(action), at: lineOf(action.at) },
    values: values.map((value) => serializeValue(value)),
  };
}
