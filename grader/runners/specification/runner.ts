/** Runs the scenarios of a lab about a specification: in a thread, with limits of time and memory. */
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Loaded } from '../../bundler/load.ts';
import { type SpecificationLab, scenariosOf } from '../../lab/lab.ts';
import { ROOT } from '../../os/root.ts';
import type { BuildProblem, SeedResult } from '../../results/report.ts';
import type { Runner } from '../runner.ts';
import type { Specification } from './judge.ts';
import { openSpecification } from './open.ts';
import type { ThreadAnswer, ThreadJob } from './thread.ts';

/** Threads run JavaScript only. */
const THREAD_FILE = join(ROOT, 'dist', 'grader', 'runners', 'specification', 'thread.js');

/** One scenario takes a second at most. What needs so much has no end, on whatever machine. */
const CPU_MAX_MS = 5000;
/** Then the machine is too busy to tell. */
const TIMEOUT_MS = 120_000;
const LOOK_EVERY_MS = 250;
const MEMORY_MB = 512;
/** Recursive operators of a specification are recursive functions. */
const STACK_MB = 64;

/** Runners with a job under way. Node knows only the CPU of the whole process, so each is charged a share. */
const busy = new Set<SpecificationRunner>();

/** Why a thread did not answer. */
interface CutOff {
  readonly type: 'cut off';
  readonly why: string;
  /** Or else the machine did not get to it. */
  readonly isOwnFault: boolean;
}

export class SpecificationRunner implements Runner {
  readonly #specification: Specification;
  readonly #cpuMaxMs: number;
  #worker: Worker | undefined;
  #isClosed = false;
  /** Ends the job under way. */
  #settle: (answer: ThreadAnswer | CutOff) => void = () => {};
  #last: Promise<unknown> = Promise.resolve();

  constructor(lab: SpecificationLab, loaded: Loaded, cpuMaxMs = CPU_MAX_MS) {
    this.#cpuMaxMs = cpuMaxMs;
    this.#specification = openSpecification(lab, loaded);
  }

  async problems(): Promise<readonly BuildProblem[]> {
    const answer = await this.#ask({ type: 'problems' });
    if (answer.type === 'problems') return answer.problems;
    // What is the machine's fault, each scenario will say.
    if (answer.type !== 'cut off' || !answer.isOwnFault) return [];
    return [{ where: this.#specification.lab.entry, text: `it cannot be read: ${answer.why}` }];
  }

  async runSeeds(
    id: string,
    [seed = 1]: readonly number[],
    { onSeed }: { onSeed: (result: SeedResult) => void },
  ): Promise<readonly SeedResult[]> {
    const { lab } = this.#specification;
    const scenario = scenariosOf(lab).find((one) => one.id === id);
    if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
    const answer = await this.#ask({ type: 'judge', scenario });
    const result = answer.type === 'result' ? answer.result : resultOf(answer as CutOff, seed);
    onSeed(result);
    return [result];
  }

  /** One job after the other. */
  #ask(job: ThreadJob): Promise<ThreadAnswer | CutOff> {
    const answer = this.#last.then(() => this.#answer(job));
    this.#last = answer;
    return answer;
  }

  #answer(job: ThreadJob): Promise<ThreadAnswer | CutOff> {
    if (this.#isClosed) return Promise.resolve(machine('the grading was ended'));
    const startedMs = performance.now();
    let before = process.cpuUsage();
    let usedMs = 0;
    busy.add(this);
    return new Promise((resolve) => {
      const timer = setInterval(() => {
        const { user, system } = process.cpuUsage(before);
        before = process.cpuUsage();
        usedMs += (user + system) / 1000 / busy.size;
        const isOwnFault = usedMs > this.#cpuMaxMs;
        if (!isOwnFault && performance.now() - startedMs < TIMEOUT_MS) return;
        const why = isOwnFault
          ? `no end after ${this.#cpuMaxMs / 1000} s of CPU`
          : `no answer within ${TIMEOUT_MS / 1000} s, on a busy machine`;
        this.#end({ type: 'cut off', why, isOwnFault });
      }, LOOK_EVERY_MS);
      this.#settle = (answer) => {
        clearInterval(timer);
        busy.delete(this);
        resolve(answer);
      };
      this.#worker ??= this.#open();
      this.#worker.postMessage(job);
    });
  }

  #open(): Worker {
    const worker = new Worker(THREAD_FILE, {
      workerData: this.#specification,
      env: {},
      resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB, stackSizeMb: STACK_MB },
    });
    worker.on('message', (answer: ThreadAnswer) => this.#settle(answer));
    worker.on('error', (error: NodeJS.ErrnoException) => {
      const isFull = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      const why = isFull ? `it needs more than ${MEMORY_MB} MB` : `the checker: ${error.message}`;
      this.#end({ type: 'cut off', why, isOwnFault: isFull });
    });
    return worker;
  }

  /** The next job gets a new thread. */
  #end(answer: CutOff): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#settle(answer);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#end(machine('the grading was ended'));
    await this.#last;
  }
}

const machine = (why: string): CutOff => ({ type: 'cut off', why, isOwnFault: false });

function resultOf({ why, isOwnFault }: CutOff, seed: number): SeedResult {
  const blank = { seed, traceHash: '', virtualMs: 0, events: 0, states: 0 };
  if (!isOwnFault) return { ...blank, verdict: 'undecided', undecided: why };
  const finding = {
    kind: 'runaway' as const,
    ruleId: 'endless-exploration',
    rule: 'All states of a specification of this lab are explored in a moment',
    evidence: why,
    lookAt: 'which set in it is far larger than the constants of the lab?',
    atMs: 0,
  };
  return { ...blank, verdict: 'failed', finding };
}
