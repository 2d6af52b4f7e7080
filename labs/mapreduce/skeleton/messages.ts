/**
 * The messages between the coordinator and the workers. You decide what they are. Each is a method
 * here, from its arguments to its reply. The node that answers it registers a handler with
 * `node.serve`.
 */
import type { NodeContext } from 'faultlab/node';
import type { FileRpcs, Outputs } from './contract.ts';

export interface Messages extends FileRpcs {
  /**
   * A worked example: a worker says hello. The reply is the number of workers that have done so.
   */
  hello(args: { readonly boots: number }): { readonly known: number };
  // TODO(A): a worker gets a task, and reports it; other workers fetch the pairs that it has
  // produced.
}

export type Context = NodeContext<Messages, Outputs>;
