/** One node of a student's own store: a process that runs the code as it is at each start. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { sanitizeLine } from '../../../results/sanitize.ts';
import { ServerError } from '../../common.ts';
import type { Links } from '../../harness/cluster/links.ts';
import { type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import { MemberControl } from '../../harness/live/control.ts';
import type { Live } from '../../harness/live/declaration.ts';
import { type Boot, CRASH_MARK, type Inspection } from '../../harness/live/protocol.ts';
import type { Machine } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';

const START_TIMEOUT_MS = 20_000;
const INSPECT_TIMEOUT_MS = 1000;
const CELL_CHARS_MAX = 20;
/** The log says when a line was written, and then this. */
const CRASH_LINE = new RegExp(`^\\S+ +${CRASH_MARK}(.*)`);

export interface StoreServerOptions {
  readonly live: Live;
  /** Called before each start. `isEmpty` says whether the node begins without a data directory. */
  readonly prepareBoot: (isEmpty: boolean) => Promise<Pick<Boot, 'node' | 'bundle' | 'addresses'>>;
}

export class StoreServer extends Server {
  readonly #options: StoreServerOptions;
  /** Reaches the node directly, regardless of cut links. */
  readonly #control: MemberControl;

  constructor(machine: Machine, links: Links, options: StoreServerOptions) {
    super(machine, links);
    this.#options = options;
    this.#control = new MemberControl(machine.address);
  }

  /** A node that has halted is as good as down, so its process is replaced. */
  async launch(): Promise<void> {
    if (await this.isRunning()) {
      const cause = await this.#inspect().then(
        (found) => this.#whyHalted(found),
        () => undefined,
      );
      if (cause === undefined) throw new ServerError(`${this.name} is already running`);
      await this.stop();
    }
    const { dataDir, address } = this.machine;
    const isEmpty = mkdirSync(dataDir, { recursive: true }) !== undefined;
    const boot: Boot = { ...(await this.#options.prepareBoot(isEmpty)), address, dataDir };
    const file = join(dataDir, '..', 'boot.json');
    await this.writeFile(file, JSON.stringify(boot));
    await this.machine.launch([file]);
  }

  async ready(): Promise<void> {
    const isResponding = async () => {
      if (!(await this.isRunning())) {
        const reason = (await this.whyDown()) ?? `did not start: ${await this.logTail(3)}`;
        throw new ServerError(`${this.name} ${reason}`);
      }
      const inspection = await this.#inspect().catch(() => undefined);
      const cause = inspection && this.#whyHalted(inspection);
      if (cause !== undefined) throw new ServerError(`${this.name} started, and halted: ${cause}`);
      return inspection?.isStarting === false;
    };
    await waitFor(`${this.name} to start`, isResponding, {
      withinMs: START_TIMEOUT_MS,
      everyMs: 25,
    });
  }

  override async whyDown(): Promise<string | undefined> {
    const [, error] = CRASH_LINE.exec(await this.logTail(1)) ?? [];
    return error && `threw ${sanitizeLine(error)}`;
  }

  override async closeIdleConnections(): Promise<void> {
    this.#control.close();
  }

  operations(): Operations {
    return operationsOf(this, MACHINE_OPERATIONS);
  }

  async state(): Promise<ServerState> {
    const inspection = await this.#inspect();
    const { pid, state, diskFailure } = inspection;
    const cause = this.#whyHalted(inspection);
    const { role, takesWrites, figures = {} } = this.#options.live.row(Object(state), this.name);
    const cellOf = (value: unknown) => sanitizeLine(String(value ?? '-'), CELL_CHARS_MAX);
    const cells = Object.entries(figures).map(([name, value]) => [name, cellOf(value)]);
    const row = { figures: { pid, ...Object.fromEntries(cells) } };
    if (cause !== undefined)
      return { ...row, role: 'halted', takesWrites: false, remarks: [cause] };
    const remarks = diskFailure === undefined ? [] : [`its disk fails: ${diskFailure}`];
    return { ...row, role: cellOf(role), takesWrites, remarks };
  }

  #whyHalted({ halt, diskFailure }: Inspection): string | undefined {
    const cause = (this.#options.live.haltsOnDiskError ? diskFailure : undefined) ?? halt;
    return cause === undefined ? undefined : sanitizeLine(cause);
  }

  #inspect() {
    return this.#control.call('$inspect', null, INSPECT_TIMEOUT_MS);
  }
}
