/**
 * Finds the successors of a state, and judges those that are new. What comes of it goes to a ledger: the search
 * itself, or a draft for it.
 */
import type { Action, Predicate } from '../compile/program.ts';
import type { Claim } from '../model.ts';
import { asListed, type Value } from '../values/value.ts';
import { Stop, type Trace } from './finding.ts';
import { Gates, isClosed } from './gates.ts';
import type { Machine } from './machine.ts';
import { type Outcomes, outcomesOf, Verdicts } from './memory.ts';
import type { Space } from './space.ts';
import { Symmetry } from './symmetry.ts';

/** A formula with what is known of its truth. */
interface Judged {
  readonly claim: Claim;
  readonly predicate: Predicate;
  readonly verdicts: Verdicts | undefined;
}

/** Keeps account of successors. All that follows a `count` is about the successor that was counted. */
export interface Ledger {
  /** @param action undefined for an initial state */
  count(action: Action | undefined, times: number): void;
  /** The index of the state that has this key, or -1. */
  find(key: Int32Array): number;
  /** Adds the state that `find` has just not found. @returns its index */
  add(key: Int32Array, state: Int32Array): number;
  /** An edge from the current state. */
  link(index: number): void;
  /** The way to the current state, and on to a successor. */
  trace(successor?: Int32Array): Trace;
}

export class Expander {
  readonly machine: Machine;
  readonly #space: Space;
  #ledger!: Ledger;

  readonly #together: readonly Outcomes[];
  readonly #alone: readonly Action[];
  readonly #gates: Gates;
  readonly #constraints: readonly Judged[];
  readonly #actionConstraints: readonly Judged[];
  readonly #invariants: readonly Judged[];
  readonly #steps: readonly Judged[];
  readonly #initialClaims: readonly Judged[];
  readonly #view: (() => Value) | undefined;
  /** Of the successor that is handed over. */
  readonly #key: Int32Array;
  readonly #symmetry: Symmetry | undefined;
  /** Whose successors are being found, -1 for none; its row; how many it has so far. */
  #current = -1;
  readonly #row: Int32Array;
  #successors = 0;
  /** Undefined while initial states are found. */
  #action: Action | undefined;
  /** Whether the program holds the current state, and the one that is handed over. */
  #hasNow = false;
  #hasNext = false;
  /** Whether it holds no next state, as an action needs it. */
  #isClear = false;
  /** Writes down what is found. */
  #notes: Outcomes | undefined;
  #noted = 0;

  constructor(machine: Machine, space: Space) {
    const { model, program, isTemporal } = machine;
    const width = model.variables.length;
    const judged = (claims: readonly Claim[]) =>
      claims.map((claim) => {
        const predicate = program.predicates.get(claim.node) as Predicate;
        const { reads = [] } = predicate;
        const few = reads.length > 0 && reads.length <= Math.max(1, width - 1);
        return {
          claim,
          predicate,
          verdicts: few ? new Verdicts(reads, machine.interner) : undefined,
        };
      });
    const { together, alone } = outcomesOf(program.actions, width);
    this.machine = machine;
    this.#space = space;
    this.#row = new Int32Array(width);
    this.#key = space.keyWidth === undefined ? machine.next : new Int32Array(space.keyWidth);
    this.#together = together;
    this.#alone = alone;
    this.#gates = new Gates([
      ...together.map(({ actions }) => actions),
      ...alone.map((one) => [one]),
    ]);
    this.#constraints = judged(model.constraints);
    this.#actionConstraints = judged(model.actionConstraints);
    this.#invariants = judged(model.invariants);
    this.#steps = judged(model.steps);
    this.#initialClaims = judged(model.initial);
    this.#view = model.view && program.expressions.get(model.view);
    if (model.symmetry !== undefined && !isTemporal) {
      const permutations = asListed(machine.constant(model.symmetry)).items;
      this.#symmetry = new Symmetry(permutations, machine.interner);
    }
    machine.found = (times) => this.#found(times);
  }

  /** Finds the initial states. */
  begin(ledger: Ledger): void {
    this.#ledger = ledger;
    this.#hasNext = true;
    try {
      this.machine.program.init();
    } catch (thrown) {
      const error = this.machine.placedInMove(thrown, { kind: 'begin' });
      throw new Stop({ kind: 'error', error, trace: { steps: [] } });
    }
  }

  expand(index: number, ledger: Ledger): void {
    this.#ledger = ledger;
    this.#current = index;
    this.#successors = 0;
    this.#hasNow = false;
    this.#isClear = false;
    this.#space.states.read(index, this.#row);
    const mask = this.#gates.maskOf(this.#row, this.#loadNow);
    const together = this.#together;
    for (let i = 0; i < together.length; i++)
      if (!isClosed(mask, i)) this.#recallOrTake(together[i] as Outcomes);
    const alone = this.#alone;
    for (let i = 0; i < alone.length; i++)
      if (!isClosed(mask, together.length + i)) this.#take(alone[i] as Action);
    if (this.#successors === 0 && this.machine.model.checkDeadlock)
      throw new Stop({ kind: 'deadlock', trace: ledger.trace() });
  }

  #recallOrTake(outcomes: Outcomes): void {
    const row = this.#row;
    const known = outcomes.pays ? outcomes.find(row) : 0;
    if (known > 0) {
      outcomes.replay(known, row, this.machine.next, this.#recalled);
      return;
    }
    const notes = outcomes.pays ? outcomes : undefined;
    notes?.begin(row);
    for (let i = 0; i < outcomes.actions.length; i++) {
      this.#notes = notes;
      this.#noted = i;
      this.#take(outcomes.actions[i] as Action);
    }
    this.#notes = undefined;
    notes?.end();
  }

  readonly #recalled = (action: Action, times: number): void => {
    this.#action = action;
    this.#hasNext = false;
    this.#found(times);
  };

  readonly #loadNow = (): void => {
    if (!this.#hasNow) this.machine.program.load(this.#row);
    this.#hasNow = true;
  };

  /** Gives the program the states that a formula is about. */
  #settle(needsNow: boolean): void {
    const { program, next } = this.machine;
    if (needsNow && this.#current >= 0) this.#loadNow();
    if (!this.#hasNext) {
      program.loadNext(next);
      this.#isClear = false;
      this.#hasNext = true;
    }
  }

  #take(action: Action): void {
    const { program } = this.machine;
    if (!this.#isClear) program.clearNext();
    this.#isClear = true;
    this.#loadNow();
    this.#action = action;
    this.#hasNext = true;
    try {
      action.run();
    } catch (thrown) {
      const error = this.machine.placedInMove(thrown, { kind: 'act', from: this.#row, action });
      throw new Stop({ kind: 'error', error, trace: this.#ledger.trace() });
    }
  }

  /** A successor, or an initial state, that was found in so many ways. */
  #found(times: number): void {
    const ledger = this.#ledger;
    const { next, isTemporal } = this.machine;
    this.#successors++;
    this.#notes?.note(this.#noted, times, next);
    const action = this.#action;
    const isInitial = action === undefined;
    ledger.count(action, times);
    const key = this.#key;
    if (key !== next) this.#findKey();
    const known = ledger.find(key);
    if (known >= 0) {
      if (isInitial) return;
      this.#demand('step', this.#steps);
      if (isTemporal && this.#allHold(this.#actionConstraints)) ledger.link(known);
      return;
    }
    if (this.#allHold(this.#constraints) && (isInitial || this.#allHold(this.#actionConstraints))) {
      const index = ledger.add(key, next);
      if (isTemporal && !isInitial) ledger.link(index);
    }
    this.#demand('invariant', this.#invariants);
    if (isInitial) this.#demand('initial', this.#initialClaims);
    else this.#demand('step', this.#steps);
  }

  #findKey(): void {
    const { next, id } = this.machine;
    if (this.#view !== undefined) {
      this.#settle(false);
      this.#key[0] = id(this.#view());
    } else this.#symmetry?.least(next, this.#key);
  }

  #allHold(claims: readonly Judged[]): boolean {
    return claims.length === 0 || this.#broken(claims) === undefined;
  }

  #demand(kind: 'invariant' | 'initial' | 'step', claims: readonly Judged[]): void {
    const broken = claims.length === 0 ? undefined : this.#broken(claims);
    if (broken === undefined) return;
    const trace = this.#ledger.trace(this.machine.next.slice());
    throw new Stop({ kind, name: broken.name, at: broken.node.at, trace });
  }

  #broken(claims: readonly Judged[]): Claim | undefined {
    for (let i = 0; i < claims.length; i++) {
      const judged = claims[i] as Judged;
      if (!this.#holds(judged)) return judged.claim;
    }
    return undefined;
  }

  #holds({ claim, predicate, verdicts }: Judged): boolean {
    const { next } = this.machine;
    // The current state has passed all invariants and constraints.
    if (this.#current >= 0 && verdicts?.isSameIn(this.#row, next)) return true;
    const known = verdicts?.pays ? verdicts.find(next) : 0;
    if (known > 0) return known === 2;
    this.#settle(predicate.reads === undefined);
    try {
      const holds = predicate.holds();
      verdicts?.note(next, holds);
      return holds;
    } catch (thrown) {
      const step = { from: this.#current < 0 ? undefined : this.#row, to: next.slice() };
      const error = this.machine.placedInClaim(thrown, claim, step);
      throw new Stop({ kind: 'error', error, trace: this.#ledger.trace(step.to) });
    }
  }
}
