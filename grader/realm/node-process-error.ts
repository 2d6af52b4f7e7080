/** The process of a remote node has ended or was killed. The run ends with it. */
export class NodeProcessError extends Error {
  override readonly name = 'NodeGone';
  readonly reason: 'hangs' | 'memory' | 'ended';

  constructor(reason: NodeProcessError['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}
