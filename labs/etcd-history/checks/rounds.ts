/**
 * Part A: repeats an operation once for each of its requests, and stops it there. Each round has a
 * key of its own, so that a contradiction is made of few operations.
 */
import {
  atEachStep,
  type EtcdDrill,
  type EtcdServer,
  type HeldRequest,
  holdRequest,
  otherNodes,
  pickBySeed,
  type StopAtStep,
} from '../../kit/etcd.ts';
import type { Operation, Result } from '../contract.ts';
import { Recorder } from './recorder.ts';

/** An operation, and what its key holds beforehand. Without `before` the key is missing. */
export interface Case {
  readonly before?: string;
  readonly on: (key: string) => Operation;
}

/**
 * An operation of the submission. `held` is its intercepted request, or undefined if it completed
 * without one.
 */
export interface Round {
  readonly operation: Operation;
  readonly held: HeldRequest | undefined;
  readonly result: Promise<Result>;
}

export const isWrite = (op: string) => op === 'put' || op === 'txn' || op === 'delete';

export class Rounds {
  /** The member that the submission is told to ask. */
  readonly node: EtcdServer;
  readonly recorder: Recorder;
  readonly #drill: EtcdDrill;
  #count = 0;

  constructor(drill: EtcdDrill) {
    this.#drill = drill;
    this.node = pickBySeed(drill, drill.cluster.nodes);
    this.recorder = new Recorder(drill, otherNodes(drill, this.node)[0]);
  }

  /** Checks that the cases succeed when nothing goes wrong, or a client that sends nothing would pass. */
  async expectOk(cases: readonly Case[]): Promise<void> {
    for (const each of cases) await this.recorder.expectOk(this.node, await this.#prepare(each));
  }

  /** Begins the operation on a new key, and stops it: by default at its first write. */
  async begin(each: Case, stop: StopAtStep = this.#stopAtWrite): Promise<Round> {
    const operation = await this.#prepare(each);
    return { operation, ...(await stop(() => this.recorder.perform(this.node, operation))) };
  }

  /** Runs `round` for each case, and for each request of it. */
  async atEachRequest(
    cases: readonly Case[],
    round: (begin: () => Promise<Round>, each: Case) => Promise<void>,
  ): Promise<void> {
    for (const each of cases)
      await atEachStep(this.#drill, (stop) => round(() => this.begin(each, stop), each));
  }

  /** Lets a rival write before the held request arrives, and stops the operation at its next write. */
  async overtake({ operation, held, result }: Round, value: string): Promise<Round> {
    await this.recorder.rivalWrites(operation.key, value);
    const resume = () => {
      held?.pass();
      return result;
    };
    return { operation, ...(await this.#stopAtWrite(resume)) };
  }

  /** Waits for the result, lets the rival read the key, and checks the history. */
  async checkResult({ operation, result }: Round, lookAt: string): Promise<Result> {
    await result;
    await this.recorder.rivalReads(operation.key);
    await this.recorder.expectLinearizable(lookAt);
    return result;
  }

  async #prepare({ before, on }: Case): Promise<Operation> {
    const operation = on(`k${++this.#count}`);
    if (before !== undefined) await this.recorder.rivalWrites(operation.key, before);
    return operation;
  }

  readonly #stopAtWrite: StopAtStep = (call) => holdRequest(this.#drill, isWrite, call);
}
