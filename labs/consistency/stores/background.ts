/**
 * Asynchronous replication: an entry reaches every node after a lag, and becomes visible once all
 * its dependencies are.
 */
import { sleep } from 'faultlab/node';
import type { Answer, Entry, Request } from './protocol.ts';
import type { Site } from './site.ts';

const FORWARD_TIMEOUT_MS = 500;

export const idsOf = (entries: readonly Entry[]) => entries.map(({ id }) => id);
export const versionsIn = (entries: readonly Entry[]) =>
  entries.flatMap(({ versions }) => versions);

export function asyncReplication(site: Site) {
  const visible = new Map<number, Entry>();
  const waiters: (() => void)[] = [];
  const lastSendByPeer = new Map<string, Promise<void>>();
  const issued = () => site.state.issued ?? [];
  const received = () => site.state.received ?? [];
  const areVisible = (ids: readonly number[]) => ids.every((id) => visible.has(id));

  function applyReadyEntries(): void {
    const nextReady = () =>
      received().find(({ id, dependencies }) => !visible.has(id) && areVisible(dependencies));
    for (let entry = nextReady(); entry !== undefined; entry = nextReady())
      visible.set(entry.id, entry);
    for (const wake of waiters.splice(0)) wake();
  }

  function receive(entry: Entry): true {
    if (!idsOf(received()).includes(entry.id)) site.save({ received: [...received(), entry] });
    applyReadyEntries();
    return true;
  }

  async function send(peer: string, entry: Entry): Promise<void> {
    await lastSendByPeer.get(peer);
    while (!(await site.call(peer, 'spread', entry)));
  }

  async function replicate(entry: Entry): Promise<void> {
    await sleep(site.lagMs);
    receive(entry);
    for (const peer of site.peers) lastSendByPeer.set(peer, send(peer, entry));
  }

  applyReadyEntries();
  for (const entry of issued()) void replicate(entry);

  return {
    issued,
    receive,
    visible: () => [...visible.values()],
    issue(entry: Entry): void {
      site.save({ issued: [...issued(), entry] });
      void replicate(entry);
    },
    async waitFor(ids: readonly number[]): Promise<void> {
      while (!areVisible(ids)) await new Promise<void>((wake) => waiters.push(wake));
    },
  };
}

/** The leader of these stores never changes. */
export async function forwardToLeader(site: Site, request: Request): Promise<Answer> {
  return (
    (await site.call(site.leader, 'ask', request, FORWARD_TIMEOUT_MS)) ?? { outcome: 'unknown' }
  );
}
