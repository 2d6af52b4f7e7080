/** Members report their state instead of pre-voting. The asker works out whether it could win. */
import type { LogEnd, MemberHandle, Rules } from './contract.ts';

const LEADERLESS_MS = 1200;
const RESIGN_MS = 8000;

interface Status extends LogEnd {
  readonly isLeaderless: boolean;
}

export class Election implements Rules {
  readonly timeoutMs = [300, 900] as const;
  readonly #self: MemberHandle;

  constructor(self: MemberHandle) {
    this.#self = self;
  }

  answer(): Status {
    const { isLeader, leaderSilentMs, logEnd } = this.#self;
    return { ...logEnd, isLeaderless: !isLeader && leaderSilentMs > LEADERLESS_MS };
  }

  onTimeout(): void {
    const self = this.#self;
    const { term } = self;
    let votesNeeded = self.majority - 1;
    for (const peer of self.peers) {
      void self.callPeer(peer, null).then((reply) => {
        if (reply === undefined || !couldWin(this.answer(), reply as Status)) return;
        if (--votesNeeded === 0 && self.term === term) self.campaign();
      });
    }
  }

  shouldHandleVoteRequest(): boolean {
    return this.answer().isLeaderless;
  }

  onHeartbeat(): void {
    const self = this.#self;
    const agesMs = [0, ...self.peers.map(self.answeredAgoMs)].sort((a, b) => a - b);
    if ((agesMs[self.majority - 1] ?? 0) > RESIGN_MS) self.resign();
  }
}

function couldWin(own: Status, voter: Status): boolean {
  const logOrder = own.lastLogTerm - voter.lastLogTerm || own.lastLogIndex - voter.lastLogIndex;
  return own.isLeaderless && voter.isLeaderless && logOrder >= 0;
}
