/**
 * The election rules of Figure 2: when to campaign, which vote requests to consider, and when to
 * step down. You repair it in part F. Part R always runs on this version.
 */
import type { MemberHandle, RequestVoteArgs, Rules } from './contract.ts';

export class Election implements Rules {
  readonly timeoutMs: readonly [number, number] = [1000, 2000];
  readonly #self: MemberHandle;

  constructor(self: MemberHandle) {
    this.#self = self;
  }

  onTimeout(): void {
    this.#self.campaign();
  }

  shouldHandleVoteRequest(_args: RequestVoteArgs, _from: string): boolean {
    return true;
  }

  onHeartbeat(): void {}

  answer(_request: unknown, _from: string): unknown {
    return null;
  }
}
