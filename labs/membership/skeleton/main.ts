/**
 * Which program runs on which node, by the first letter of its name. `h…` send heartbeats, and `w…`
 * watches them with your detector: part A. `n…` are members that knew each other from the start,
 * `j…` are members that join later: parts B and C. Given; the grader uses its own copy. Nothing to
 * do here.
 */
import type { NodeContext, NodeId } from 'faultlab/node';
import Detector from './detector.ts';
import Member from './member.ts';

type Node = NodeContext<{ beat(args: null): null }, { heard: { readonly from: NodeId } }>;

/** Sends a heartbeat to each watcher, at an interval that the grader sets. */
class HeartbeatSender {
  readonly #node: Node;
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(node: Node) {
    this.#node = node;
  }

  beat(everyMs: number): void {
    clearInterval(this.#timer);
    this.#timer = setInterval(() => {
      for (const watcher of this.#node.peers)
        this.#node.call(watcher, 'beat', null).catch(() => {});
    }, everyMs);
  }
}

/** Passes heartbeats to the detector, and reports its suspicion levels. */
class Watcher {
  readonly #node: Node;
  readonly #detector = new Detector();

  constructor(node: Node) {
    this.#node = node;
    for (const sender of node.peers) this.#detector.watch(sender);
    node.serve('beat', (_args, from) => {
      this.#detector.heartbeat(from);
      node.emit('heard', { from });
      return null;
    });
  }

  suspicions(): Readonly<Record<NodeId, number>> {
    const { peers } = this.#node;
    return Object.fromEntries(peers.map((sender) => [sender, this.#detector.suspicion(sender)]));
  }
}

export default { h: HeartbeatSender, w: Watcher, n: Member, j: Member };
