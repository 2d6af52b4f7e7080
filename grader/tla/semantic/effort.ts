/**
 * A limit on the work of loading or compiling a model. Analyses and compilers follow calls into
 * definitions, so thirty lines such as `B == A \/ A` stand for a billion actions. Whatever walks a
 * formula counts its steps here. Steps are not time, so a refusal is the same on every machine.
 */
import { TlaError } from '../errors.ts';

const STEPS_MAX = 10_000_000;

let stepsLeft = Number.POSITIVE_INFINITY;

export function withEffortLimit<Result>(work: () => Result): Result {
  stepsLeft = STEPS_MAX;
  try {
    return work();
  } finally {
    stepsLeft = Number.POSITIVE_INFINITY;
  }
}

/** @throws {TlaError} without a place, once the limit is reached */
export function spendSteps(count = 1): void {
  stepsLeft -= count;
  if (stepsLeft < 0)
    throw new TlaError(
      'meaning',
      'this is too large to compile, once each definition is written out where it is used: say what repeats with a quantifier or a RECURSIVE operator',
    );
}
