/**
 * Which class runs on which node. Each is made once its storage has been read. This file is given.
 * You do not change it.
 */
import type { Disk, NodeId } from 'faultlab/node';
import Acceptor from './acceptor.ts';
import {
  type AcceptorRpcs,
  type Context,
  NO_BALLOT,
  type ProposerLike,
  type ReplicaLike,
  type StableStorage,
} from './contract.ts';
import { openMemory } from './memory.ts';
import Proposer from './proposer.ts';
import Replica from './replica.ts';

/** Each class has its own types for its messages and its saved state. */
async function instantiate<Instance, Node, Saved>(
  Class: new (node: Node, storage: StableStorage<Saved>) => Instance,
  node: { readonly disk: Disk },
): Promise<Instance> {
  return new Class(node as Node, await openMemory(node.disk));
}

class Program {
  protected readonly node: Context;

  constructor(node: Context) {
    this.node = node;
  }
}

class AcceptorProgram extends Program {
  start = () => instantiate(Acceptor, this.node);
}

class ProposerProgram extends Program {
  async decide(value: string) {
    const proposer: ProposerLike = await instantiate(Proposer, this.node);
    return proposer.decide(value);
  }
}

class ReplicaProgram extends Program {
  #replica: ReplicaLike | undefined;

  async start() {
    this.#replica = await instantiate(Replica, this.node);
  }

  propose = (command: string) => this.#replica?.propose(command) ?? false;
  read = () => this.#replica?.read() ?? null;
  inspect = () => this.#replica?.inspect() ?? { role: 'follower', ballot: NO_BALLOT };
}

/**
 * The grader's own node, `t1`. It tests acceptors, and plays proposers that were there before
 * yours.
 */
class Tester extends Program {
  ask = (to: NodeId, method: keyof AcceptorRpcs, args: never) => this.node.call(to, method, args);
}

export default { a: AcceptorProgram, p: ProposerProgram, r: ReplicaProgram, t: Tester };
