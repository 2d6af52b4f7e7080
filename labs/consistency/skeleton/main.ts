/**
 * Your code runs on the node `o1`, which has no link to the store. This file is given. You do not
 * change it.
 */
import './stores/seal.ts';
import type { NodeContext } from 'faultlab/node';
import { audit, classify, classifyIsolation } from './classify.ts';
import type { Experiment } from './contract.ts';
import * as faults from './faults.ts';
import * as guarantees from './guarantees.ts';
import * as isolation from './isolation.ts';
import { stores } from './stores/seal.ts';

type Context = NodeContext<object, { run: Experiment }>;

const procedures = { classify, classifyIsolation, audit };

class Experimenter {
  readonly #node: Context;
  readonly #resolvers: ((violated: never[]) => void)[] = [];

  constructor(node: Context) {
    this.#node = node;
  }

  experiment(name: string): unknown {
    const experiments: Record<string, unknown> = { ...guarantees, ...faults, ...isolation };
    return experiments[name];
  }

  examine(name: keyof typeof procedures): Promise<unknown> {
    return procedures[name]((experiment: Experiment) => {
      this.#node.emit('run', experiment);
      return new Promise<never[]>((resolve) => this.#resolvers.push(resolve));
    });
  }

  /** Resolves the oldest pending `run` call with the violated claims. */
  broken(claims: never[]): void {
    this.#resolvers.shift()?.(claims);
  }
}

export default { ...stores, o: Experimenter };
