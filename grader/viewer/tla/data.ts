/** What the page of a specification holds, and what it asks the checker in it. All of it is JSON. */
import type { Place, Source, Step } from '../../tla/index.ts';
import { callText } from '../../tla/report.ts';
import { type Portable, portable } from '../../tla/values/portable.ts';

export interface Line {
  readonly file: string;
  readonly line: number;
}

export interface PageStep {
  /** An initial state has none. */
  readonly action?: { readonly text: string; readonly at: Line };
  readonly values: readonly Portable[];
  /** The name of a claim that this state, or the step to it, violates. */
  readonly broken?: string;
  /** The name of a constraint that keeps a search from going on here. */
  readonly bound?: string;
}

export interface PageModel {
  readonly specification: Source;
  readonly config: Source;
  readonly modules: readonly Source[];
  /** In the order of the values of a step. */
  readonly variables: readonly string[];
  readonly seed: number;
}

export interface PageData {
  readonly model: PageModel;
  readonly verdict: 'holds' | 'violated' | 'error' | 'undecided' | 'not checked';
  readonly title: string;
  readonly counts: string;
  /** Lines about the verdict. */
  readonly details: readonly string[];
  /** Of the claim that is violated, or of the mistake. */
  readonly at?: Line;
  readonly steps: readonly PageStep[];
  readonly loopsTo?: number;
}

type State = readonly Portable[];

export type Question =
  | {
      readonly kind: 'ways';
      readonly from: State | undefined;
      readonly level: number;
      readonly where: string;
    }
  | {
      readonly kind: 'values';
      readonly expression: string;
      readonly states: readonly State[];
      readonly loopsTo: number | undefined;
    };

export interface Problem {
  readonly kind: 'problem';
  readonly text: string;
}

export type Evaluated = { readonly kind: 'value'; readonly text: string } | Problem;

/** It has the kind of its question, unless that has a mistake. */
export type Reply =
  | {
      readonly kind: 'ways';
      readonly ways: readonly PageStep[];
      readonly impossible: readonly string[];
      readonly errors: readonly string[];
      readonly isCut: boolean;
    }
  | { readonly kind: 'values'; readonly values: readonly Evaluated[] }
  | Problem;

export const lineOf = ({ source, line }: Place): Line => ({ file: source.name, line });

export function pageStep({ action, values }: Step): PageStep {
  return {
    action: action && { text: callText(action), at: lineOf(action.at) },
    values: values.map((value) => portable(value)),
  };
}
