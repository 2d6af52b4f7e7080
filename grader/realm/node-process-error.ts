/**
 * The process of a remote node has ended or was killed, or a realm has cut off an event that did
 * not return. The run ends with it.
 */
export class NodeProcessError extends Error {
  override readonly name = 'NodeProcessError';
  readonly reason: 'hangs' | 'memory' | 'ended';
  /** The stack trace of a hung node, or '' if unknown. */
  readonly nodeStack: string;

  constructor(reason: NodeProcessError['reason'], message: string, nodeStack = '') {
    super(message);
    this.reason = reason;
    this.nodeStack = nodeStack;
  }
}
