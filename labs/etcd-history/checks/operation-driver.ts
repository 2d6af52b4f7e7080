/**
 * Part A: runs an operation repeatedly, holding a different one of its requests each time. Each
 * round has a key of its own, which keeps counterexamples short.
 */
import type { EtcdError } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  atEachStep,
  type EtcdContext,
  type EtcdServer,
  type HeldRequest,
  holdRequest,
  otherNodes,
  type StopAtStep,
} from '../../kit/etcd.ts';
import type { Operation, Result } from '../contract.ts';
import { Recorder } from './recorder.ts';

/** An operation and the initial value of its key. Without one, the key does not exist. */
export interface TestCase {
  readonly initialValue?: string;
  readonly operationFor: (key: string) => Operation;
}

/**
 * An operation of the submission. `held` is its intercepted request, or undefined if it completed
 * without one.
 */
export interface InterceptedOperation {
  readonly operation: Operation;
  readonly held: HeldRequest | undefined;
  readonly result: Promise<Result>;
}

export const isWrite = (op: string) => op === 'put' || op === 'txn' || op === 'delete';

export class OperationDriver {
  /** The member that the submission is told to ask. */
  readonly node: EtcdServer;
  readonly recorder: Recorder;
  readonly #ctx: EtcdContext;
  #count = 0;

  constructor(ctx: EtcdContext) {
    this.#ctx = ctx;
    this.node = pickBySeed(ctx, ctx.cluster.nodes);
    this.recorder = new Recorder(ctx, otherNodes(ctx, this.node)[0]);
  }

  /**
   * Checks that the cases succeed without faults. Otherwise a client that sends nothing would pass.
   */
  async expectOk(cases: readonly TestCase[]): Promise<void> {
    for (const testCase of cases)
      await this.recorder.expectOk(this.node, await this.#prepare(testCase));
  }

  /** Begins the operation on a new key, and stops it: by default at its first write. */
  async begin(
    testCase: TestCase,
    stop: StopAtStep = this.#stopAtWrite,
  ): Promise<InterceptedOperation> {
    const operation = await this.#prepare(testCase);
    return { operation, ...(await stop(() => this.recorder.perform(this.node, operation))) };
  }

  /** Runs `round` for each case, and for each request of it. */
  async atEachRequest(
    cases: readonly TestCase[],
    round: (begin: () => Promise<InterceptedOperation>, testCase: TestCase) => Promise<void>,
  ): Promise<void> {
    for (const testCase of cases)
      await atEachStep(this.#ctx, (stop) => round(() => this.begin(testCase, stop), testCase));
  }

  /** Lets a rival write before the held request arrives, then holds the next write. */
  async injectConflict(
    { operation, held, result }: InterceptedOperation,
    value: string,
  ): Promise<InterceptedOperation> {
    await this.recorder.rivalWrites(operation.key, value);
    const resume = () => {
      held?.pass();
      return result;
    };
    return { operation, ...(await this.#stopAtWrite(resume)) };
  }

  /** Fails the held request without delivering it, then holds the next write. */
  async holdRetry(
    { operation, held, result }: InterceptedOperation,
    code: EtcdError['code'],
  ): Promise<InterceptedOperation> {
    const resume = () => {
      held?.lose(code);
      return result;
    };
    return { operation, ...(await this.#stopAtWrite(resume)) };
  }

  /** Waits for the result, lets the rival read the key, and checks the history. */
  async checkResult({ operation, result }: InterceptedOperation, hint?: string): Promise<Result> {
    await result;
    await this.recorder.rivalReads(operation.key);
    await this.recorder.expectLinearizable(hint);
    return result;
  }

  async #prepare({ initialValue, operationFor }: TestCase): Promise<Operation> {
    const operation = operationFor(`k${++this.#count}`);
    if (initialValue !== undefined) await this.recorder.rivalWrites(operation.key, initialValue);
    return operation;
  }

  readonly #stopAtWrite: StopAtStep = (call) => holdRequest(this.#ctx, isWrite, call);
}
