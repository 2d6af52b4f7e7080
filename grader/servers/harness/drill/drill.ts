/**
 * What a scenario on real servers holds: the cluster, the submission, a workload, and claims. The
 * same script serves `lab test`, where the submission repairs, and `lab up`, where a person does.
 */

import type { Loaded } from '../../../bundler/load.ts';
import type { NodeId } from '../../../node.ts';
import type { Isolation } from '../../../os/isolation.ts';
import type { StoryEvent } from '../../../results/report.ts';
import { seconds } from '../../../results/text.ts';
import { type Draw, Stream } from '../../../sim/prng.ts';
import { InfrastructureError, Overdue, waitFor, within } from '../../wait.ts';
import { Handle, type Operations } from '../cluster/operations.ts';
import type { Servers } from '../cluster/servers.ts';
import { compare, Workload, type WorkloadOptions } from '../cluster/workload.ts';
import { tooBusyFor } from '../machines/load.ts';
import { Failed, type Violation } from './failed.ts';
import type { Members, MembersSpec } from './members.ts';
import { ProgramError } from './program.ts';
import type { Interceptor } from './requests.ts';
import type { ControllerPlace, SubmittedProgram } from './submission.ts';

/** One line of the record of a run. */
export interface RecordLine extends StoryEvent {
  /** Worth a place in a story: faults, claims, and what the submission changed. */
  readonly isTold: boolean;
}

export interface RunbookCallOptions {
  /** Real time, and generous: only a call that never ends reaches this bound. @default 60000 */
  readonly withinMs?: number;
  /** A process from {@link Drill.open}. @default the submission's first */
  readonly program?: SubmittedProgram;
}

export interface DrillOptions<C extends Servers = Servers> {
  readonly seed: number;
  readonly cluster: C;
  /** Starts a process with the submission in it; beside all servers when no `post` is given. */
  readonly open: (intercept: Interceptor, post?: ControllerPlace) => Promise<SubmittedProgram>;
  /** The bundle of the store, for labs that have one. */
  readonly store?: Loaded | undefined;
  /** @default 'home' */
  readonly isolation?: Isolation | undefined;
  /** Instead of the submission's `repair`: waits until a person says that it is done. */
  readonly byHand?: (() => Promise<void>) | undefined;
}

const REPAIR_WITHIN_MS = 60_000;
const EVENTUALLY_WITHIN_MS = 15_000;
/** On a busy machine: how much longer each time, and how many times as long at most. */
const MORE_MS = 5000;
const PATIENCE_MAX = 4;

export class Drill<C extends Servers = Servers> {
  readonly seed: number;
  /** Seeded chance: which node, which table, how much. */
  readonly draw: Draw;
  readonly cluster: C;
  /** Has the submission, or a person, touched the servers yet? Before that, any trouble is ours. */
  hasActed = false;
  /** What this machine has done to a request of the submission. No failure after that is the submission's. */
  trouble: InfrastructureError | undefined;
  readonly record: RecordLine[] = [];
  /** How many statements and operations the submission has sent to each node. */
  readonly requests = new Map<NodeId, number>();
  readonly notes: string[] = [];
  readonly store: Loaded | undefined;
  readonly isolation: Isolation;
  readonly #startMs = performance.now();
  readonly #open: DrillOptions['open'];
  readonly #byHand: (() => Promise<void>) | undefined;
  #submission: Promise<SubmittedProgram> | undefined;
  #interceptor: Interceptor | undefined;
  readonly #atEnd: (() => Promise<unknown>)[] = [];

  constructor({ seed, cluster, open, byHand, store, isolation = 'home' }: DrillOptions<C>) {
    this.store = store;
    this.isolation = isolation;
    this.seed = seed;
    this.draw = new Stream(seed);
    this.cluster = cluster;
    this.#open = open;
    this.#byHand = byHand;
  }

  get nowMs(): number {
    return performance.now() - this.#startMs;
  }

  node(name: NodeId): C['nodes'][number] {
    return this.cluster.node(name);
  }

  /** A line of the story: a fault, a step of the script. */
  note(text: string): void {
    this.#line(text, true);
  }

  /** A line that stands below the result: a measurement. */
  reportMetric(line: string): void {
    this.notes.push(line);
  }

  /** @deprecated Use `reportMetric`. */
  tell(line: string): void {
    this.reportMetric(line);
  }

  #line(text: string, isTold: boolean): void {
    this.record.push({ atMs: this.nowMs, text, isTold });
  }

  /** What the submission prints. */
  heard(text: string): void {
    for (const line of text.split('\n')) this.#line(`runbook says: ${line}`, false);
  }

  /** The submission's process, started when it is first asked for. */
  submission(): Promise<SubmittedProgram> {
    this.#submission ??= this.open();
    return this.#submission;
  }

  /** Another process with the submission in it: a controller, at its post. */
  open(post?: ControllerPlace): Promise<SubmittedProgram> {
    return this.#open((request, perform) => {
      const { node } = request;
      this.requests.set(node, (this.requests.get(node) ?? 0) + 1);
      const { text, isDeed } = this.cluster.tell(request);
      this.#line(post && node === 'store' ? `${post.node}, ${text}` : text, isDeed);
      const answer = this.#interceptor ? this.#interceptor(request, perform) : perform();
      return answer.catch((error) => {
        if (error instanceof InfrastructureError) this.trouble ??= error;
        // The submission may swallow it.
        this.#line(`${text} failed: ${error.message}`, false);
        throw error;
      });
    }, post);
  }

  /**
   * From now on each request of the submission passes through this function, which may hold it back, lose its answer,
   * or break something first. So a fault strikes at an exact step, however fast the machine is.
   */
  intercept(interceptor: Interceptor | undefined): void {
    this.#interceptor = interceptor;
  }

  /** An argument for `call`: the submission gets an object with these methods, all of them async. */
  lend(name: string, operations: Operations): Handle {
    return new Handle(name, operations);
  }

  /** Calls an exported function of the submission: `fn(cluster, ...args)`. */
  async call<T = unknown>(
    name: string,
    args: readonly unknown[] = [],
    { withinMs = REPAIR_WITHIN_MS, program }: RunbookCallOptions = {},
  ): Promise<T> {
    let submission: SubmittedProgram | undefined;
    try {
      submission = program ?? (await this.submission());
      this.hasActed = true;
      return (await within(name, withinMs, submission.call(name, ...args))) as T;
    } catch (error) {
      const last = submission?.lastRequest;
      const doing = last === undefined ? '' : `; the last thing it did: ${last}`;
      if (error instanceof ProgramError) {
        throw new Failed({
          kind: error.hasWaited ? 'liveness' : 'crash',
          ruleId: 'runbook-throws',
          rule: 'No error escapes from your code (handout, The contract)',
          evidence: `${name} ${error.where ? `threw at ${error.where}` : 'failed'}: ${error.message}${doing}`,
          lookAt: 'what did the server answer, and was the step before it really done?',
        });
      }
      if (!(error instanceof Overdue)) throw error;
      const failure = {
        kind: 'liveness',
        ruleId: 'runbook-hangs',
        rule: 'Your code finishes in time (handout, The contract)',
        evidence: `${name} had not returned after ${withinMs / 1000} s${doing}`,
        lookAt: 'what is it waiting for, and who could end that wait?',
      } as const;
      throw new Failed(failure, withinMs);
    }
  }

  /** The submission's `repair`; in `lab up`, a person. */
  async repair(options?: RunbookCallOptions): Promise<void> {
    if (this.#byHand) {
      this.hasActed = true;
      await this.#byHand();
      this.note('a person says that the repair is done');
      return;
    }
    await this.call('repair', [], options);
    this.note('repair returned');
  }

  /** Starts clients that write until the end, or until `stop`. */
  async workload(options: WorkloadOptions): Promise<Workload> {
    await this.cluster.writes.prepare?.(options.at ?? 'n1');
    const workload = new Workload(this.cluster.writes, options);
    this.atEnd(() => workload.stop());
    return workload;
  }

  /** Starts a store, and the submission's controller on each machine. */
  async members(spec: MembersSpec): Promise<Members> {
    const { Members } = await import('./members.ts');
    return Members.start(this, spec);
  }

  /** The claim that a node holds all that was acknowledged, and nothing that was refused. */
  async expectKept(workload: Workload, node: NodeId, lookAt?: string): Promise<void> {
    const ids = await this.cluster.writes.read(node);
    const { lost, refused, strange } = compare(workload.writes, ids);
    const ok = workload.acknowledged;
    const [first, last] = [lost[0], lost.at(-1)];
    this.expect(lost.length === 0, {
      ruleId: 'acknowledged-lost',
      rule: 'What a client was told is committed stays (handout, The contract)',
      evidence: `${lost.length} of ${ok} acknowledged writes are not on ${node}: number ${first?.id} (acknowledged by ${first?.node} at ${seconds(first?.answeredAtMs ?? 0)} of the workload) to ${last?.id} (${seconds(last?.answeredAtMs ?? 0)})`,
      ...(lookAt === undefined ? {} : { lookAt }),
    });
    const [no] = refused;
    this.expect(refused.length === 0, {
      ruleId: 'refused-there',
      rule: 'What a client was told has failed does not appear (handout, The contract)',
      evidence: `${refused.length} writes that were refused are on ${node}, such as number ${no?.id} (refused by ${no?.node} at ${seconds(no?.answeredAtMs ?? 0)} of the workload: ${no?.said})`,
      lookAt: 'from which node could this row have come?',
    });
    this.expect(strange.length === 0, {
      ruleId: 'strange-rows',
      rule: 'The table has what the clients have written, once (handout, The contract)',
      evidence: `${strange.length} rows on ${node} are there twice, or no client of this run asked for them, such as number ${strange[0]}`,
      lookAt: 'what else has written to this table, or was it put together from two copies?',
    });
  }

  /** `waitedMs` tells for how long something did not happen: on a busy machine that decides. */
  expect(holds: boolean, failure: Violation, waitedMs?: number): void {
    if (!holds) throw new Failed(failure, waitedMs);
  }

  fail(failure: Violation): never {
    throw new Failed(failure);
  }

  /**
   * A demand with a deadline: `ask` becomes true in time, or the run fails with what is true then. On a busy
   * machine the wait goes on until the load no longer explains it.
   */
  async eventually(
    ask: () => Promise<boolean>,
    failure: Omit<Violation, 'evidence'> & { evidence: () => string | Promise<string> },
    { withinMs = EVENTUALLY_WITHIN_MS } = {},
  ): Promise<void> {
    for (let waitedMs = withinMs, nextMs = withinMs; ; nextMs = MORE_MS, waitedMs += MORE_MS) {
      try {
        await waitFor(failure.ruleId, ask, { withinMs: nextMs, everyMs: 25 });
        return;
      } catch (error) {
        if (!(error instanceof Overdue)) throw error;
        if (waitedMs < PATIENCE_MAX * withinMs && tooBusyFor(waitedMs) !== undefined) continue;
        const evidence = `${await failure.evidence()}, ${waitedMs / 1000} s later`;
        throw new Failed({ kind: 'liveness', ...failure, evidence }, waitedMs);
      }
    }
  }

  /**
   * A fault that must really have struck, or anything else that the script takes for granted. If it
   * does not come true, the run proves nothing: undecided.
   */
  async assume(
    what: string,
    ask: () => Promise<boolean>,
    { withinMs = EVENTUALLY_WITHIN_MS, seen }: { withinMs?: number; seen?: () => string } = {},
  ): Promise<void> {
    try {
      await waitFor(what, ask, { withinMs, ...(seen ? { seen } : {}) });
    } catch (error) {
      if (this.hasActed && !(error instanceof Overdue)) throw error;
      throw new InfrastructureError(`${(error as Error).message}`);
    }
  }

  /** Called when the run is over, however it ends: for what a script has started on the side. */
  atEnd(action: () => Promise<unknown>): void {
    this.#atEnd.push(action);
  }

  /** Ends the clients that still run. */
  async end(): Promise<void> {
    await Promise.allSettled(this.#atEnd.map((action) => action()));
  }
}
