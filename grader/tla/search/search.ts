/**
 * Explores all states that a model can reach, breadth first, so that the way to a violation is a
 * shortest one. States are rows of ids; two of them are compared exactly, not by fingerprints.
 */
import type { Action } from '../compile/program.ts';
import { asProblem } from '../errors.ts';
import { type Checkpoints, Saver } from './checkpoint.ts';
import { Coverage } from './coverage.ts';
import { Expander, type Ledger } from './expander.ts';
import { type Finding, type Limit, type Step, Stop, type Trace, untilStopped } from './finding.ts';
import type { Machine } from './machine.ts';
import { Space } from './space.ts';

/** Others who expand states for a search. */
export interface Help {
  /** Tells the search, as its ledger, the successors of a state. @returns false if it has to find them itself */
  enter(index: number): boolean;
}

/** States between two looks at all limits. */
const PACE = 1024;
/** The same for the successors of one state, which can have more of them than there is time for. */
const PACE_WITHIN = 65_536;
/** The clock alone is looked at more often, as some models take long for each state. */
const PACE_OF_CLOCK = 32;

export class Search implements Ledger {
  readonly machine: Machine;
  readonly space: Space;
  readonly coverage: Coverage;
  expander: Expander;

  /** Whose successors are being entered, -1 for none; how many it has so far; the action of the last one. */
  #current = -1;
  #successors = 0;
  #action: Action | undefined;

  /** A machine with temporal formulas gets the whole graph: with edges, and without symmetry. */
  constructor(machine: Machine) {
    this.machine = machine;
    this.coverage = new Coverage(machine.program.actions);
    this.space = new Space(machine);
    this.expander = new Expander(machine, this.space);
  }

  /** @returns what was found, a limit that was reached, or undefined: all states are known */
  run(checkpoints?: Checkpoints, help?: Help): Finding | Limit | undefined {
    const { space } = this;
    const { meter } = this.machine;
    const saver = checkpoints && new Saver(this, checkpoints);
    return untilStopped(() => {
      if (meter.distinct === 0) this.expander.begin(this);
      let limit: Limit | undefined;
      while (limit === undefined && meter.expanded < meter.distinct) {
        if (meter.expanded === space.levelEnd) {
          space.levelEnd = meter.distinct;
          meter.level = ++meter.depth;
        }
        this.#expand(meter.expanded, help);
        const index = meter.expanded++;
        if (index % PACE_OF_CLOCK !== 0 || (index % PACE !== 0 && !meter.isLate)) continue;
        if (saver?.isDue) saver.save();
        limit = meter.look();
      }
      saver?.save();
      return limit;
    });
  }

  #expand(index: number, help: Help | undefined): void {
    const { edges } = this.space;
    this.#current = index;
    this.#successors = 0;
    edges?.starts.push(edges.ends.length);
    if (!help?.enter(index)) this.expander.expand(index, this);
  }

  /** For one that was left in the middle of an action: it has half a note, and its program half a state. */
  renewExpander(): void {
    this.machine.recompile();
    this.expander = new Expander(this.machine, this.space);
  }

  // --- as a ledger

  count(action: Action | undefined, times: number): void {
    const { meter } = this.machine;
    if (++this.#successors % PACE_WITHIN === 0) {
      const limit = meter.look();
      if (limit !== undefined) throw new Stop(limit);
    }
    this.#action = action;
    meter.generated += times;
    if (action !== undefined) this.coverage.generated(action, times);
  }

  find(key: Int32Array): number {
    return this.space.keys.find(key, key.length);
  }

  add(key: Int32Array, state: Int32Array): number {
    this.machine.meter.distinct++;
    if (this.#action !== undefined) this.coverage.discovered(this.#action);
    return this.space.add(key, state, this.#current);
  }

  link(index: number): void {
    this.space.edges?.ends.push(index);
  }

  trace(successor?: Int32Array): Trace {
    return { steps: this.stepsAlong(this.space.pathTo(this.#current), successor && [successor]) };
  }

  // --- traces

  #traceTo(index: number): Trace {
    return { steps: this.stepsAlong(this.space.pathTo(index)) };
  }

  /** @param beyond states that follow the path, and need not be stored */
  stepsAlong(path: readonly number[], beyond: readonly Int32Array[] = []): Step[] {
    const { machine } = this;
    const rows = [...path.map((index) => this.space.state(index)), ...beyond];
    return rows.map((row, i) => {
      const from = rows[i - 1];
      machine.meter.level = i;
      return { action: from && machine.actionBetween(from, row), values: machine.valuesOf(row) };
    });
  }

  // --- when all states are known

  /** Evaluates something about a stored state. Errors end the search, with the way to that state. */
  ask(holds: () => boolean, state: number): boolean {
    if (state % PACE_OF_CLOCK === 0 && this.machine.meter.isLate) throw new Stop('time');
    try {
      return holds();
    } catch (error) {
      throw new Stop({ kind: 'error', error: asProblem(error), trace: this.#traceTo(state) });
    }
  }

  /** Runs something that asks; a second time, if it takes that to find the place of an error. */
  within(look: () => Finding | undefined): Finding | Limit | undefined {
    const found = untilStopped(look);
    if (typeof found !== 'object' || found.kind !== 'error' || found.error.place !== undefined)
      return found;
    this.machine.program = this.machine.located();
    return untilStopped(look);
  }
}
