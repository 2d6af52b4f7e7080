/**
 * What runs on the nodes of a store and on its clients. The grader sets them up anew for each
 * experiment.
 */
import type { Action } from '../contract.ts';
import { leaderStore } from './leader.ts';
import type { Answer, Session, Setup, StoreConfig } from './protocol.ts';
import { quorumStore } from './quorum.ts';
import { sessionsStore } from './sessions.ts';
import { type Context, type Handlers, openSite, type Site } from './site.ts';
import { transactionsStore } from './transactions.ts';

const CLIENT_TIMEOUT_MS = 600;
const METHODS = ['ask', 'forward', 'spread', 'commit', 'merge', 'vote', 'copy'] as const;

function createStore(site: Site, config: StoreConfig): Handlers {
  switch (config.kind) {
    case 'sessions':
      return sessionsStore(site, config);
    case 'quorum':
      return quorumStore(site, config);
    case 'leader':
      return leaderStore(site, config);
    case 'transactions':
      return transactionsStore(site, config);
  }
}

export class StoreNode {
  readonly #node: Context;
  #store: Promise<{ site: Site; handlers: Handlers }> = new Promise(() => {});

  constructor(node: Context) {
    this.#node = node;
    for (const method of METHODS) {
      node.serve(method, async (args) => {
        const { site, handlers } = await this.#store;
        const reply = await handlers[method]!(args as never);
        await site.readyToSend();
        return reply;
      });
    }
  }

  open(setup: Setup): void {
    this.#store = openSite(this.#node, setup).then((site) => ({
      site,
      handlers: createStore(site, setup.config),
    }));
  }

  close(): void {
    void this.#store.then(({ site }) => site.close());
  }
}

/** Sends each operation once, and never tries again. */
export class StoreClient {
  readonly #node: Context;
  #session: Session = { writeSet: [], readSet: [] };

  constructor(node: Context) {
    this.#node = node;
  }

  async operation(id: number, node: string, actions: readonly Action[]): Promise<Answer> {
    const answer = await this.#node
      .call(node, 'ask', { id, actions, session: this.#session }, { timeoutMs: CLIENT_TIMEOUT_MS })
      .catch((): Answer => ({ outcome: 'unknown' }));
    if (answer.outcome !== 'ok') return answer;
    this.#session = answer.session ?? this.#session;
    return { outcome: 'ok', values: answer.values };
  }

  close(): void {
    this.#session = { writeSet: [], readSet: [] };
  }
}
