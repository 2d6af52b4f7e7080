/**
 * A replica of a group. A command that changes nothing, such as most reads, a repetition or one
 * that is refused, is answered after a ReadIndex. All others go through the log.
 */
import type { Replicated, RequestArgs, ServerOptions, ShardServer } from '../../contract.ts';
import { isWithinMaxOffset, wallTime } from './clock.ts';
import { type Command, GroupState } from './group.ts';
import { LeaderTasks } from './leader-tasks.ts';
import { type Context, call, type Reply, refuse, withTimeout } from './protocol.ts';
import { Router } from './router.ts';

/** How soon a replica notices that it has become the leader. */
const TICK_MS = 50;

export default class Server implements ShardServer {
  readonly #log: Replicated;
  readonly #state: GroupState;
  readonly #tasks: LeaderTasks;

  constructor(node: Context, log: Replicated, { group, controllers }: ServerOptions) {
    this.#log = log;
    this.#state = new GroupState(group);
    this.#tasks = new LeaderTasks(this.#state, new Router(node, controllers), {
      isLeader: () => log.isLeader,
      sender: (message) => (replica) =>
        replica === node.id
          ? withTimeout(this.#handle(message))
          : call(node, replica, 'peer', message),
      propose: (command) => withTimeout(this.#handle(command)),
    });
    node.serve('request', (args) => this.#onRequest(args));
    node.serve('peer', (message) => this.#handle(message));
    setInterval(() => this.#tasks.startDue(), TICK_MS);
  }

  async #onRequest(args: RequestArgs): Promise<Reply> {
    if (isWithinMaxOffset(args))
      return this.#handle({ ...args, kind: 'request', proposedAt: wallTime() });
    // Only a confirmed leader reports clock skew, since a follower's clock is irrelevant.
    return refuse((await this.#log.sync()) ? 'clock-skew' : 'not-leader');
  }

  async #handle(command: Command): Promise<Reply> {
    if (!this.#log.isLeader) return refuse('not-leader');
    if (this.#state.peek(command) !== undefined) {
      // Refusals are confirmed too: a deposed leader could keep a client waiting forever.
      if (!(await this.#log.sync())) return refuse('not-leader');
      const reply = this.#state.peek(command);
      if (reply !== undefined) return reply;
    }
    const reply = (await this.#log.submit(command)) as Reply | null;
    this.#tasks.startDue();
    return reply ?? refuse('not-leader');
  }

  /** @see StateMachine.apply */
  apply(command: Command): Reply {
    return this.#state.apply(command);
  }

  /** @see StateMachine.save */
  save(): string {
    return this.#state.save();
  }

  /** @see StateMachine.restore */
  restore(state: string): void {
    this.#state.restore(state);
  }

  /** @see ShardServer.status */
  status(): ReturnType<ShardServer['status']> {
    const { config, served } = this.#state;
    return { num: config.num, serving: [...served.keys()].sort((a, b) => a - b) };
  }

  /** @see ShardServer.dump */
  dump(): Readonly<Record<string, string>> {
    return this.#state.dump();
  }
}
