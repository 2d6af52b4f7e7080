/** The process of a remote node has ended or was killed. The run ends with it. */
export class NodeGone extends Error {
  override readonly name = 'NodeGone';
  readonly because: 'hangs' | 'memory' | 'ended';

  constructor(because: NodeGone['because'], message: string) {
    super(message);
    this.because = because;
  }
}
