/**
 * The API of one run of a scenario on real servers: the cluster, the submission, workloads and
 * assertions. The same scenario serves `lab test`, where the submission repairs the cluster, and
 * `lab up`, where a person does.
 */

import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import type { NodeId } from '../../../node.ts';
import {
  type Failure,
  failureOf,
  type Rule,
  type ViolationDetails,
} from '../../../results/failure.ts';
import type { StoryEvent } from '../../../results/report.ts';
import { seconds } from '../../../results/text.ts';
import { type Rng, SeededRandom } from '../../../sim/prng.ts';
import { DeadlineError, InfrastructureError, withDeadline } from '../../wait.ts';
import { Handle, type Operations } from '../cluster/operations.ts';
import type { Servers } from '../cluster/servers.ts';
import { auditWrites, Workload, type WorkloadOptions } from '../cluster/workload.ts';
import { waitAllowingForLoad } from '../machines/load.ts';
import type { FailoverGroup, FailoverGroupSpec } from './failover-group.ts';
import { ScenarioFailure } from './failure.ts';
import { ProgramError } from './program.ts';
import type { RequestInterceptor } from './requests.ts';
import {
  ACKNOWLEDGED_LOST,
  CAUSE_LEFT,
  REFUSED_THERE,
  RUNBOOK_HANGS,
  RUNBOOK_THROWS,
  STRANGE_ROWS,
} from './rules.ts';
import type { ControllerPlacement, SubmittedProgram } from './submission.ts';

/** One line of the record of a run. */
export interface RecordLine extends StoryEvent {
  /** Whether the line may appear in a story: faults, annotations and the submission's changes. */
  readonly isStoryCandidate: boolean;
  /** Whether the line comes from the scenario rather than the submission. */
  readonly isAnnotation?: boolean;
}

/** A cause of the trouble that a repair is called for. */
export interface PlantedCause {
  readonly text: string;
  readonly isLeft: (() => Promise<boolean>) | undefined;
}

export interface RunbookCallOptions {
  /** The timeout in real time. It is generous, so only a hung call reaches it. @default 60000 */
  readonly withinMs?: number;
  /** The process to call, from {@link ScenarioContext.open}. @default the main one */
  readonly program?: SubmittedProgram;
  /** How far `Date` and `performance.now` are ahead within this call. @default 0 */
  readonly clockSkewMs?: number;
}

interface RepairOptions extends RunbookCallOptions {
  /** The name of the submission's function to call. @default 'repair' */
  readonly name?: string;
  readonly args?: readonly unknown[];
}

interface ServerViolationDetails extends ViolationDetails {
  /**
   * How long the scenario waited, for a clause of the kind `liveness`. On a busy machine, too short
   * a wait makes the run undecided.
   */
  readonly waitedMs?: number | undefined;
}

interface EventuallyOptions extends ViolationDetails {
  /** @default 15000 */
  readonly withinMs?: number | undefined;
}

export interface ContextOptions<C extends Servers = Servers> {
  readonly seed: number;
  readonly cluster: C;
  /** Starts a process that runs the submission. Without a placement it reaches all servers. */
  readonly open: (
    intercept: RequestInterceptor,
    placement?: ControllerPlacement,
  ) => Promise<SubmittedProgram>;
  /** The bundle of the store, for labs that have one. */
  readonly store?: LoadedBundle | undefined;
  /** Replaces the submission's `repair`. Resolves when a person has finished the repair. */
  readonly waitForManualRepair?: (() => Promise<void>) | undefined;
}

const CALL_TIMEOUT_MS = 60_000;
const EVENTUALLY_TIMEOUT_MS = 15_000;

export class ScenarioContext<C extends Servers = Servers> {
  readonly seed: number;
  /** Seeded randomness, for choices such as a node, a table or an amount. */
  readonly rng: Rng;
  readonly cluster: C;
  /** Whether the submission or a person has acted yet. Earlier errors are the grader's fault. */
  hasActed = false;
  /** The first infrastructure error in a request. Later failures are not the submission's fault. */
  infrastructureError: InfrastructureError | undefined;
  readonly record: RecordLine[] = [];
  /** How many statements and operations the submission has sent to each node. */
  readonly requests = new Map<NodeId, number>();
  readonly notes: string[] = [];
  readonly workloads: Workload[] = [];
  readonly causes: PlantedCause[] = [];
  readonly store: LoadedBundle | undefined;
  readonly #startMs = performance.now();
  readonly #open: ContextOptions['open'];
  readonly #waitForManualRepair: (() => Promise<void>) | undefined;
  #submission: Promise<SubmittedProgram> | undefined;
  #interceptor: RequestInterceptor | undefined;
  readonly #cleanups: (() => Promise<unknown>)[] = [];
  #hasEnded = false;
  #wasRepairCalled = false;

  constructor({ seed, cluster, open, waitForManualRepair, store }: ContextOptions<C>) {
    this.store = store;
    this.seed = seed;
    this.rng = new SeededRandom(seed);
    this.cluster = cluster;
    this.#open = open;
    this.#waitForManualRepair = waitForManualRepair;
  }

  get nowMs(): number {
    return performance.now() - this.#startMs;
  }

  node(name: NodeId): C['nodes'][number] {
    return this.cluster.node(name);
  }

  /** Adds an annotation to the story, such as a fault or a step of the scenario. */
  note(text: string): void {
    this.record.push({ atMs: this.nowMs, text, isStoryCandidate: true, isAnnotation: true });
  }

  /**
   * Records a cause of the trouble, as a line of the story. The review of an incident names each,
   * and after the scenario's own checks a repair fails if `isLeft` finds that one could strike again.
   * Leave `isLeft` out only if the cause leaves nothing but damage, or the scenario provokes it anew.
   */
  plant(text: string, isLeft?: () => Promise<boolean>): void {
    this.note(text);
    this.causes.push({ text, isLeft });
  }

  /** Asserts that a repair, if there was one, has removed all that was planted. */
  async expectNoCauseLeft(): Promise<void> {
    for (const { text, isLeft } of this.#wasRepairCalled ? this.causes : [])
      this.check(!(await isLeft?.()), CAUSE_LEFT, `the repair has not removed this cause: ${text}`);
  }

  /** Adds a measurement, which is printed below the result. */
  reportMetric(line: string): void {
    this.notes.push(line);
  }

  #addLine(text: string, isStoryCandidate: boolean): void {
    this.record.push({ atMs: this.nowMs, text, isStoryCandidate });
  }

  /** Records the submission's console output. */
  recordOutput(text: string): void {
    for (const line of text.split('\n')) this.#addLine(`runbook says: ${line}`, false);
  }

  /** The submission's process, which is started on first use. */
  submission(): Promise<SubmittedProgram> {
    this.#submission ??= this.open();
    return this.#submission;
  }

  /** Starts another submission process. With a `placement`, it runs as that node's controller. */
  open(placement?: ControllerPlacement): Promise<SubmittedProgram> {
    return this.#open((request, perform) => {
      const { node } = request;
      this.requests.set(node, (this.requests.get(node) ?? 0) + 1);
      const { text, isStoryCandidate } = this.cluster.describeRequest(request);
      this.#addLine(
        placement && node === 'store' ? `${placement.node}, ${text}` : text,
        isStoryCandidate,
      );
      const reply = this.#interceptor ? this.#interceptor(request, perform) : perform();
      return reply.catch((error) => {
        if (error instanceof InfrastructureError) this.infrastructureError ??= error;
        // Record the error here, because the submission may swallow it.
        this.#addLine(`${text} failed: ${error.message}`, false);
        throw error;
      });
    }, placement);
  }

  /**
   * Routes all further requests of the submission through a function, which may delay a request,
   * drop its reply or inject a fault first. This lets a fault hit an exact step, regardless of the
   * machine's speed.
   */
  intercept(interceptor: RequestInterceptor | undefined): void {
    this.#interceptor = interceptor;
  }

  /** Wraps an argument for `call`. The submission gets a stub with these methods, all async. */
  createHandle(name: string, operations: Operations): Handle {
    return new Handle(name, operations);
  }

  /** Calls an exported function of the submission: `fn(cluster, ...args)`. */
  async call<T = unknown>(
    name: string,
    args: readonly unknown[] = [],
    { withinMs = CALL_TIMEOUT_MS, program, clockSkewMs = 0 }: RunbookCallOptions = {},
  ): Promise<T> {
    let submission: SubmittedProgram | undefined;
    try {
      submission = program ?? (await this.submission());
      this.hasActed = true;
      const result = submission.callWithClockSkew(clockSkewMs, name, args);
      return (await withDeadline(name, withinMs, result)) as T;
    } catch (error) {
      const last = submission?.lastRequest;
      const lastAction = last === undefined ? '' : `; the last thing it did: ${last}`;
      if (error instanceof ProgramError) {
        const evidence = `${name} ${error.location ? `threw at ${error.location}` : 'failed'}: ${error.message}${lastAction}`;
        this.violate(
          error.isTimeout ? { ...RUNBOOK_THROWS, kind: 'liveness' } : RUNBOOK_THROWS,
          evidence,
        );
      }
      if (!(error instanceof DeadlineError)) throw error;
      const evidence = `${name} had not returned after ${withinMs / 1000} s${lastAction}`;
      this.violate(RUNBOOK_HANGS, evidence, { waitedMs: withinMs });
    }
  }

  /** Calls the submission's `repair`. Under `lab up`, waits for a person instead. */
  async repair({ name = 'repair', args = [], ...options }: RepairOptions = {}): Promise<void> {
    this.#wasRepairCalled = true;
    if (this.#waitForManualRepair) {
      this.hasActed = true;
      await this.#waitForManualRepair();
      this.note('a person says that the repair is done');
      return;
    }
    await this.call(name, args, options);
    this.note(`${name} returned`);
  }

  /** Starts clients that write until `stop` is called or the run ends. */
  async workload(options: WorkloadOptions): Promise<Workload> {
    await this.cluster.writes.prepare?.(options.at ?? 'n1');
    const workload = new Workload(this.cluster.writes, options);
    this.workloads.push(workload);
    this.atEnd(() => workload.stop());
    return workload;
  }

  /** Starts a store, and the submission's controller on each machine. */
  async startFailoverGroup(spec: FailoverGroupSpec): Promise<FailoverGroup> {
    const { FailoverGroup } = await import('./failover-group.ts');
    return FailoverGroup.start(this, spec);
  }

  /** Asserts that a node has every acknowledged write and no rejected one. */
  async expectNoLostWrites(workload: Workload, node: NodeId, hint?: string): Promise<void> {
    const ids = await this.cluster.writes.read(node);
    const { lost, failedButPresent, unexpected } = auditWrites(workload.writes, ids);
    const acknowledgedCount = workload.acknowledged;
    const [first, last] = [lost[0], lost.at(-1)];
    this.check(
      lost.length === 0,
      ACKNOWLEDGED_LOST,
      `${lost.length} of ${acknowledgedCount} acknowledged writes are not on ${node}: number ${first?.id} (acknowledged by ${first?.node} at ${seconds(first?.completedAtMs ?? 0)} of the workload) to ${last?.id} (${seconds(last?.completedAtMs ?? 0)})`,
      { hint },
    );
    const [firstRefused] = failedButPresent;
    this.check(
      failedButPresent.length === 0,
      REFUSED_THERE,
      `${failedButPresent.length} writes that were refused are on ${node}, such as number ${firstRefused?.id} (refused by ${firstRefused?.node} at ${seconds(firstRefused?.completedAtMs ?? 0)} of the workload: ${firstRefused?.detail})`,
    );
    this.check(
      unexpected.length === 0,
      STRANGE_ROWS,
      `${unexpected.length} rows on ${node} are there twice, or no client of this run asked for them, such as number ${unexpected[0]}`,
    );
  }

  /**
   * Ends the run, because it has broken a clause or one of its rules. The clause gives the id, the
   * kind, the wording and the hint. `evidence` says what was observed, with nodes, times and values.
   */
  violate(
    clause: Rule,
    evidence: string,
    { waitedMs, ...details }: ServerViolationDetails = {},
  ): never {
    throw new ScenarioFailure(failureOf(clause, evidence, details), waitedMs);
  }

  /** Calls {@link violate} unless the condition holds. */
  check(
    condition: boolean,
    clause: Rule,
    evidence: string,
    details?: ServerViolationDetails,
  ): void {
    if (!condition) this.violate(clause, evidence, details);
  }

  /** Ends the run with a failure that `failureOf` has made earlier. */
  fail(failure: Failure): never {
    throw new ScenarioFailure(failure);
  }

  /**
   * Asserts that `condition` becomes true in time. Otherwise the run fails with the kind `liveness`,
   * and with evidence that is collected after the deadline. On a busy machine the deadline is
   * extended until the load no longer explains the delay.
   */
  async eventually(
    condition: () => Promise<boolean>,
    clause: Rule,
    evidence: () => string | Promise<string>,
    { withinMs = EVENTUALLY_TIMEOUT_MS, ...details }: EventuallyOptions = {},
  ): Promise<void> {
    try {
      await waitAllowingForLoad(clause.id, condition, { withinMs, everyMs: 25 });
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error;
      const { waitedMs } = error;
      const text = `${await evidence()}, ${waitedMs / 1000} s later`;
      this.violate({ ...clause, kind: 'liveness' }, text, { ...details, waitedMs });
    }
  }

  /**
   * Waits for a precondition of the scenario, such as a fault having taken effect. If it does not
   * become true, the run proves nothing and is undecided. Load extends the deadline, as in
   * {@link eventually}.
   */
  async assume(
    description: string,
    condition: () => Promise<boolean>,
    { withinMs = EVENTUALLY_TIMEOUT_MS, seen }: { withinMs?: number; seen?: () => string } = {},
  ): Promise<void> {
    try {
      await waitAllowingForLoad(description, condition, { withinMs, ...(seen ? { seen } : {}) });
    } catch (error) {
      if (this.hasActed && !(error instanceof DeadlineError)) throw error;
      throw new InfrastructureError(`${(error as Error).message}`);
    }
  }

  /** Registers a cleanup action, which runs however the run ends. */
  atEnd(action: () => Promise<unknown>): void {
    // An aborted scenario keeps running until one of its steps fails, and may still start clients.
    if (this.#hasEnded) action().catch(() => {});
    else this.#cleanups.push(action);
  }

  /** Runs the cleanup actions, which stop the remaining clients. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    await Promise.allSettled(this.#cleanups.map((action) => action()));
  }
}
