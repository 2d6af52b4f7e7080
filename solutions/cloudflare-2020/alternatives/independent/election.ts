/** Members report their state instead of pre-voting. The asker works out whether it could win. */
import type { LogEnd, MemberHandle, Rules } from './contract.ts';

const ORPHANED_MS = 1200;
const RESIGN_MS = 8000;

interface Status extends LogEnd {
  readonly isOrphaned: boolean;
}

export class Election implements Rules {
  readonly timeoutMs = [300, 900] as const;
  readonly #self: MemberHandle;

  constructor(self: MemberHandle) {
    this.#self = self;
  }

  answer(): Status {
    const { isLeader, leaderSilentMs, logEnd } = this.#self;
    return { ...logEnd, isOrphaned: !isLeader && leaderSilentMs > ORPHANED_MS };
  }

  onTimeout(): void {
    const self = this.#self;
    const { term } = self;
    let missing = self.majority - 1;
    for (const peer of self.peers) {
      void self.ask(peer, null).then((facts) => {
        if (facts === undefined || !couldWin(this.answer(), facts as Status)) return;
        if (--missing === 0 && self.term === term) self.campaign();
      });
    }
  }

  considers(): boolean {
    return this.answer().isOrphaned;
  }

  onHeartbeat(): void {
    const self = this.#self;
    const agesMs = [0, ...self.peers.map(self.answeredAgoMs)].sort((a, b) => a - b);
    if ((agesMs[self.majority - 1] ?? 0) > RESIGN_MS) self.resign();
  }
}

function couldWin(own: Status, voter: Status): boolean {
  const lead = own.lastLogTerm - voter.lastLogTerm || own.lastLogIndex - voter.lastLogIndex;
  return own.isOrphaned && voter.isOrphaned && lead >= 0;
}
