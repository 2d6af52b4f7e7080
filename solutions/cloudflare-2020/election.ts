/**
 * A member campaigns only if it could win: a majority hears no leader and has no newer log
 * (pre-vote, Ongaro's thesis §9.6). A leader that does not hear a majority resigns (check-quorum,
 * §6.2). Each rule needs the other: with pre-vote alone, a leader that cannot commit is never
 * replaced.
 */
import type { LogEnd, MemberHandle, RequestVoteArgs, Rules } from './contract.ts';

const LEADER_LEASE_MS = 1000;
const QUORUM_MS = 1500;

export class Election implements Rules {
  readonly timeoutMs: readonly [number, number] = [1000, 2000];
  readonly #self: MemberHandle;

  constructor(self: MemberHandle) {
    this.#self = self;
  }

  onTimeout(): void {
    const { term, majority, logEnd, peers } = this.#self;
    let votes = 1;
    for (const peer of peers) {
      void this.#self.callPeer(peer, logEnd).then((wouldVote) => {
        if (wouldVote === true) votes++;
        else return;
        if (votes === majority && this.#self.term === term && !this.#hasLiveLeader()) {
          this.#self.campaign();
        }
      });
    }
  }

  shouldHandleVoteRequest(_args: RequestVoteArgs, _from: string): boolean {
    return true;
  }

  onHeartbeat(): void {
    const { peers, majority } = this.#self;
    const activePeers = peers.filter((peer) => this.#self.answeredAgoMs(peer) < QUORUM_MS);
    if (activePeers.length + 1 < majority) this.#self.resign();
  }

  /** Whether this member would vote for the one that asks. */
  answer(request: unknown): boolean {
    return !this.#hasLiveLeader() && this.#self.isUpToDate(request as LogEnd);
  }

  #hasLiveLeader(): boolean {
    return this.#self.isLeader || this.#self.leaderSilentMs < LEADER_LEASE_MS;
  }
}
