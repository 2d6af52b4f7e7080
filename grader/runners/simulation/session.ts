/**
 * A submission that is loaded in this process, with the realms that it runs in.
 */

import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { framesOf, type Loaded, makeLocator, sourceLines } from '../../bundler/load.ts';
import type { SimulatedLab } from '../../lab/lab.ts';
import type { Change } from '../../lab/question.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { stacksOf } from '../../realm/loop.ts';
import { LocalRealms, REALMS_MAX, type Realms, type Uncaught } from '../../realm/realms.ts';
import type { Finding, Step } from '../../results/report.ts';
import { namesOf } from '../../sim/names.ts';
import { combineHashes } from '../../trace/hash.ts';
import { RUN_TIMEOUT_MS, type Run, type RunOptions, runScenario } from './run.ts';
import { variationsOf } from './variations.ts';

export interface SessionOptions {
  readonly lab: SimulatedLab;
  readonly loaded: Loaded;
  readonly bootCode: string;
  /** The folder of the submission, when a debugger watches: its breakpoints are in these files. */
  readonly debugging?: string;
  /** Real time that one run may take. */
  readonly runTimeoutMs?: number;
  /** Called before each run, with the real time after which it will be cut off. */
  readonly onRun?: (allowedMs: number) => void;
  /** Where the nodes of a bundle live; they watch over their own time. @default in this process */
  readonly house?: (code: string) => Realms;
}

interface RunChoice {
  /** Instead of the plan that the scenario draws. */
  readonly plan?: readonly Step[];
  readonly keepTrace?: boolean;
  readonly keepStacks?: boolean;
  /** Says of code that does not return where it is; takes a second more. */
  readonly findsLoops?: boolean;
  /** A longer run is of no interest. */
  readonly eventsMax?: number;
  /** Without kept code: a run that is known to fail would only be made twice. */
  readonly isPlain?: boolean;
  /** One of many tries, of which the last is run again: a failure need not be confirmed. */
  readonly isTentative?: boolean;
  /** What is to be different. */
  readonly change?: Change;
}

/** How the nodes of a run live. */
interface Housing {
  readonly count: number;
  /** All in one realm. */
  readonly isShared: boolean;
  /** Their lives share classes and functions, too. */
  readonly keepsCode: boolean;
}

/** The share of its time in which a run is tried first: enough for all but what never comes back. */
const FIRST_TRY = 0.2;
/** Long enough to get into an endless loop again; a busy machine needs more. */
const LOOP_MS = [1000, 4000];
/** When the machine was too busy for a run, it gets this many times as long. */
const PATIENCE = 4;

export class Session {
  readonly lab: SimulatedLab;
  readonly #submission: Program;
  /** The submission in the system as it was shipped; see {@link SimulatedLab.shipped}. */
  readonly #shipped: Program | undefined;
  readonly #timeoutMs: number;
  readonly #isRemote: boolean;
  /** Each node has a realm of its own: as a wall, or so that a debugger stops in one run only. */
  readonly #isApart: boolean;
  /** Scenarios that call a node while another one runs. */
  readonly #nesting = new WeakSet<Scenario>();
  /** The last failure with kept code was the same without. */
  #isConfirmed = false;
  readonly #options: SessionOptions;

  constructor(options: SessionOptions) {
    this.lab = options.lab;
    const { debugging } = options;
    // A lab of many events takes its time, above all on a busy machine.
    const usualMs = options.lab.eventsMax === undefined ? RUN_TIMEOUT_MS : 4 * RUN_TIMEOUT_MS;
    const { runTimeoutMs = usualMs } = options;
    const { loaded, house } = options;
    this.#options = options;
    this.#isRemote = house !== undefined;
    this.#isApart = Boolean(debugging || house);
    this.#timeoutMs = this.#isApart ? Number.POSITIVE_INFINITY : runTimeoutMs;
    this.#submission = programOf(loaded, options);
    this.#shipped = loaded.shipped && programOf(loaded.shipped, options);
    this.framesOf = framesOf(loaded);
    this.sourceLine = sourceLines(loaded);
  }

  close(): void {
    this.#submission.realms.close();
    this.#shipped?.realms.close();
  }

  /** Where in the submission a stack trace leads, innermost first: `raft.ts:41:7`. */
  readonly framesOf: (stack: string) => readonly string[];

  /** The text of the line at `raft.ts:41:7`; '' when there is none. */
  readonly sourceLine: (place: string) => string;

  /** The same submission in new realms, while these stay warm. Whoever asks for it closes it. */
  twin(): Session {
    return new Session(this.#options);
  }

  /**
   * Runs one seed. When the scenario wants variations of it, these follow, and the first that does not
   * pass is the outcome; its plan holds what was different.
   */
  async run(scenario: Scenario, seed: number, options: RunChoice = {}): Promise<Run> {
    const base = await this.#once(scenario, seed, options);
    if (options.plan !== undefined || base.result.verdict !== 'passed') return base;
    const hashes = [base.result.traceHash];
    let { events, virtualMs } = base.result;
    const variations = variationsOf(scenario, base);
    for (let next = variations.next(base); !next.done; ) {
      const run = await this.#once(scenario, seed, { ...options, plan: next.value });
      if (run.result.verdict !== 'passed') return run;
      events += run.result.events;
      virtualMs += run.result.virtualMs;
      hashes.push(run.result.traceHash);
      next = variations.next(run);
    }
    if (hashes.length === 1) return base;
    const traceHash = hashes.reduce(combineHashes);
    const [swept, total] = [base.crashPoints.length, hashes.length - 1];
    const notes = [
      ...(base.result.notes ?? []),
      ...(swept > 0 ? [`${swept} crash points swept`] : []),
      ...(total > swept ? [`${total - swept} other orders of messages`] : []),
    ];
    return { ...base, result: { ...base.result, events, virtualMs, traceHash, notes } };
  }

  /**
   * In this process all nodes share one realm and its code, which compiles and warms up once. The few runs in which
   * that could show are made again: without kept code, or with a realm for each node.
   */
  async #once(scenario: Scenario, seed: number, options: RunChoice): Promise<Run> {
    const count = namesOf(options.change?.nodes ?? scenario.nodes).length;
    const housed = (isShared: boolean, keepsCode = false) =>
      this.#housed(scenario, seed, options, { count, isShared, keepsCode });
    const isFleet = count > REALMS_MAX;
    if (this.#isApart || this.#nesting.has(scenario)) return housed(isFleet);
    const keepsCode =
      !(options.isPlain || options.keepStacks) && this.#programOf(scenario).hasKeptCode;
    let run = await housed(true, keepsCode);
    // Kept classes are frozen. No program fails because it wants to change one.
    const isFailure = run.result.verdict !== 'passed' && !run.realmsSpoiled && !run.hasNested;
    if (keepsCode && isFailure && !(options.isTentative && this.#isConfirmed)) {
      const { traceHash } = run.result;
      run = await housed(true);
      this.#isConfirmed = run.result.traceHash === traceHash;
    }
    if (run.hasNested) this.#nesting.add(scenario);
    // Only its realm tells whose a rejection was.
    const isUnknown = !isFleet && run.result.finding?.ruleId === 'unhandled-rejection';
    return run.hasNested || isUnknown ? housed(isFleet) : run;
  }

  #programOf({ id, shipped }: Scenario): Program {
    const program = shipped ? this.#shipped : this.#submission;
    if (program === undefined) throw new Error(`${id}: the lab has no shipped files`);
    return program;
  }

  /** Asynchronous only to learn about rejections that nobody caught. */
  async #housed(
    scenario: Scenario,
    seed: number,
    options: RunChoice,
    { count, isShared, keepsCode }: Housing,
  ): Promise<Run> {
    const { realms, locate } = this.#programOf(scenario);
    const attempt = (
      limit: Pick<RunOptions, 'patience' | 'onlyStuck'> & { readonly timeoutMs: number },
    ) => {
      this.#options.onRun?.(limit.timeoutMs * (limit.patience ?? 1));
      const taken = realms.take(count, isShared);
      taken[0]?.api.keepCode(keepsCode);
      const run = runScenario({
        lab: this.lab,
        scenario,
        seed,
        realms: taken,
        locate,
        ...limit,
        ...options,
      });
      if (run.realmsSpoiled) realms.refresh();
      return run;
    };
    const timeoutMs = this.#timeoutMs;
    let run = attempt({ timeoutMs: timeoutMs * FIRST_TRY, onlyStuck: true });
    if (run.isStarved) run = attempt({ timeoutMs });
    if (run.isStarved) run = attempt({ timeoutMs, patience: PATIENCE });
    if (options.findsLoops && run.result.finding?.ruleId === 'endless-loop' && !this.#isRemote) {
      for (const timeoutMs of LOOP_MS) {
        const again = () => void attempt({ timeoutMs, onlyStuck: true });
        const place = locate(await stacksOf(again, timeoutMs));
        if (place !== undefined) return withPlace(run, place);
      }
      return run;
    }
    const uncaught = await realms.uncaught();
    if (uncaught === undefined || run.result.verdict === 'failed') return run;
    const node = uncaught.slot === undefined ? undefined : run.names[uncaught.slot];
    const finding = { ...rejection(uncaught, node, locate), atMs: run.result.virtualMs };
    return { ...run, result: { ...run.result, verdict: 'failed', finding } };
  }
}

function withPlace(run: Run, place: string): Run {
  const finding = run.result.finding as Finding;
  const evidence = finding.evidence.replace('did not return', `$&, and was at ${place}`);
  return { ...run, result: { ...run.result, finding: { ...finding, evidence } } };
}

/** A rejected promise that no code waits for: found only after the run. */
function rejection(
  { text, stack }: Uncaught,
  node: string | undefined,
  locate: Program['locate'],
): Omit<Finding, 'atMs'> {
  const where = locate(stack);
  return {
    kind: 'crash',
    ruleId: 'unhandled-rejection',
    rule: 'A promise that is rejected must be caught: an uncaught rejection ends the process',
    evidence: `${node === undefined ? '' : `${node}: `}${text}${where ? ` at ${where}` : ''}`,
    lookAt: 'which promise does nobody await, or await without a catch?',
  };
}

/** One bundle, and the realms that are made from it. */
interface Program {
  readonly realms: Realms;
  readonly hasKeptCode: boolean;
  readonly locate: (stack: string) => string | undefined;
}

function programOf(loaded: Loaded, { bootCode, debugging, house }: SessionOptions): Program {
  const { code } = loaded;
  const keptCode = debugging || house ? undefined : loaded.keptCode;
  const mapUrl = debugging && mapWithin(debugging, loaded.map);
  const realms = house?.(code) ?? new LocalRealms({ bootCode, code, keptCode, mapUrl });
  return { realms, hasKeptCode: keptCode !== undefined, locate: makeLocator(loaded) };
}

/** The source map as a URL, with the full paths that debuggers need. */
function mapWithin(folder: string, text: string): string {
  const map = JSON.parse(text) as { sources: string[] };
  map.sources = map.sources.map((name) => pathToFileURL(resolve(folder, name)).href);
  const data = Buffer.from(JSON.stringify(map)).toString('base64');
  return `data:application/json;base64,${data}`;
}
