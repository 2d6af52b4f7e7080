/**
 * Says which tabs test after a save. If all did, they would share the cores and the browser's six
 * connections. So one visible tab on each lab tests, and sends its results to the others. The tab
 * that was seen last counts as visible, as an editor's window may cover it.
 */
import { effect } from '@preact/signals';
import type { LabSession, SessionSnapshot } from './session.ts';

const otherTabs = new BroadcastChannel('faultlab tabs');
let wasSeenLast = false;

function announceIfSeen(): void {
  if (document.hidden) return;
  wasSeenLast = true;
  otherTabs.postMessage('seen');
}

otherTabs.addEventListener('message', () => {
  wasSeenLast = false;
});
document.addEventListener('visibilitychange', announceIfSeen);
announceIfSeen();

/** The tabs that show the same lab or assignment. The one that holds a Web Lock tests. */
export class TabGroup {
  readonly #name: string;
  readonly #session: LabSession;
  readonly #channel: BroadcastChannel;
  readonly #listeners = new AbortController();
  #releaseLock: (() => void) | undefined;

  constructor(task: string, session: LabSession) {
    this.#name = `faultlab ${location.pathname} ${task}`;
    this.#session = session;
    this.#channel = new BroadcastChannel(this.#name);
    let adopted: SessionSnapshot | undefined;
    this.#channel.onmessage = ({ data }: MessageEvent<SessionSnapshot | 'opened'>) => {
      if (data !== 'opened') {
        adopted = data;
        session.adopt(data);
      } else if (this.#releaseLock) this.#channel.postMessage(session.snapshot);
    };
    const stopSharing = effect(() => {
      const { snapshot } = session;
      const isEmpty = snapshot.results.size === 0 && snapshot.outcome === undefined;
      const isAdopted =
        snapshot.results === adopted?.results && snapshot.outcome === adopted.outcome;
      if (!isEmpty && !isAdopted) this.#channel.postMessage(snapshot);
    });
    const { signal } = this.#listeners;
    signal.addEventListener('abort', stopSharing);
    // A save first tests the failure that the student is reading, so the tab in use takes over.
    addEventListener('focus', () => this.#requestLock({ steal: true }), { signal });
    addEventListener('pagehide', () => this.#handOver(), { signal });
    this.#channel.postMessage('opened');
  }

  /** Whether this tab is the one that tests. A host without HTTPS has no locks. */
  async isTester(): Promise<boolean> {
    if (!wasSeenLast && document.hidden) {
      this.#releaseLock?.();
      return false;
    }
    if (!navigator.locks || this.#releaseLock) return true;
    return this.#requestLock({ ifAvailable: true });
  }

  close(): void {
    this.#handOver();
    this.#listeners.abort();
    this.#channel.close();
  }

  /** Another tab repeats a test that this one leaves unfinished. */
  #handOver(): void {
    if (this.#session.isBusy)
      this.#channel.postMessage({ ...this.#session.snapshot, requestedCode: undefined });
    this.#releaseLock?.();
  }

  /** Resolves to whether the lock was granted. It is then held until it is released or stolen. */
  #requestLock(options: LockOptions): Promise<boolean> {
    return new Promise((resolve) => {
      let release: (() => void) | undefined;
      const hold = (lock: Lock | null) => {
        const isHeld = lock !== null && !this.#listeners.signal.aborted;
        resolve(isHeld);
        if (!isHeld) return undefined;
        return new Promise<void>((end) => {
          this.#releaseLock = release = end;
        });
      };
      const forget = () => {
        if (this.#releaseLock === release) this.#releaseLock = undefined;
        // A browser that blocks storage refuses locks, and its tabs must still test.
        resolve(true);
      };
      navigator.locks?.request(this.#name, options, hold).then(forget, forget);
    });
  }
}
