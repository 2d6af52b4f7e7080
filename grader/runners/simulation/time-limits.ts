/**
 * Decides how long each attempt at a run may take, and when the submission is to blame for one that
 * was cut off. Time alone proves little: a busy machine withholds the CPU, and a process is also
 * charged for its garbage collector, its compiler and cycles that a hypervisor stole. But runs are
 * deterministic, so an endless loop stops every attempt at the same event, and a busy machine does
 * not.
 */

/** How far an attempt got before it was cut off. */
export interface Interruption {
  /** Identifies the event in which a node was running; undefined if none was. */
  readonly eventKey: string | undefined;
  /** The real time before that event began, and the real time spent in it. */
  readonly beforeEventMs: number;
  readonly eventMs: number;
  readonly eventCpuMs: number;
  readonly runCpuMs: number;
}

export interface TimeLimit {
  /** The real time that the attempt may take. */
  readonly limitMs: number;
  /** Whether this interruption fails the run. If not, the run is undecided. */
  readonly isSubmissionAtFault: (interruption: Interruption) => boolean;
}

export interface TimeLimitOptions {
  /** The time that a run may take on an idle machine. */
  readonly timeoutMs: number;
  /** Begins with the extended limit, to retry a run that has hit a limit before. */
  readonly usesExtendedLimits?: boolean | undefined;
  /** Whether the run is known to loop forever, and is repeated only to get its trace. */
  readonly isKnownToLoop?: boolean | undefined;
}

/** The time limit of one run, which normally takes milliseconds. */
export const RUN_TIMEOUT_MS = 10_000;

/** The first attempt gets this share of the limit, which is enough for any usual run. */
const FIRST_ATTEMPT_FRACTION = 0.16;
/** Each further attempt gets this many times as long, as the machine is evidently busy. */
const RETRY_FACTOR = 4;
/** A run that has used this share of the limit in CPU time has had a fair chance to finish. */
const SUFFICIENT_CPU_FRACTION = 0.8;
/** An event is stuck once its CPU time reaches this share of the limit. Most take microseconds. */
const STUCK_CPU_FRACTION = { usual: 0.1, extended: 0.5 };
/** The safety margin on the estimated time that a retry needs to confirm a stuck event. */
const ESTIMATE_FACTOR = 1.25;

/** The limits of the attempts at one run. */
export interface TimeLimits {
  readonly first: TimeLimit;
  /** The limit for the retry of an undecided attempt; undefined if no retries remain. */
  nextAfter(interruption: Interruption): TimeLimit | undefined;
}

/** A short timeout lowers a run's CPU budget, but not the real-time limit of its last retry. */
function retryLimitsOf(timeoutMs: number): number[] {
  const lastMs = RETRY_FACTOR * Math.max(timeoutMs, RUN_TIMEOUT_MS);
  const limitsMs = [];
  for (let ms = Math.max(timeoutMs, 1); ms < lastMs; ms *= RETRY_FACTOR) limitsMs.push(ms);
  return [...limitsMs, lastMs];
}

export function timeLimitsOf({
  timeoutMs,
  usesExtendedLimits,
  isKnownToLoop,
}: TimeLimitOptions): TimeLimits {
  // A lab may raise the limit for a run, but not for a single event.
  const usualTimeoutMs = Math.min(timeoutMs, RUN_TIMEOUT_MS);
  const stuckCpuMs =
    usualTimeoutMs * (usesExtendedLimits ? STUCK_CPU_FRACTION.extended : STUCK_CPU_FRACTION.usual);
  const interruptedEvents = new Set<string>();
  const isLoopCandidate = (eventKey: string) =>
    usesExtendedLimits || isKnownToLoop || interruptedEvents.has(eventKey);
  const isSubmissionAtFault = ({ eventKey, eventCpuMs, runCpuMs }: Interruption) =>
    runCpuMs >= timeoutMs * SUFFICIENT_CPU_FRACTION ||
    (eventKey !== undefined && isLoopCandidate(eventKey) && eventCpuMs >= stuckCpuMs);
  const isUnlimited = timeoutMs === Number.POSITIVE_INFINITY;
  const firstLimitMs =
    usesExtendedLimits && !isUnlimited ? usualTimeoutMs : timeoutMs * FIRST_ATTEMPT_FRACTION;
  const retryLimitsMs = retryLimitsOf(timeoutMs).filter((ms) => ms > firstLimitMs);
  let wasConfirming = false;
  return {
    first: { limitMs: firstLimitMs, isSubmissionAtFault },
    nextAfter({ eventKey, beforeEventMs, eventMs, eventCpuMs }) {
      const isNewCandidate = eventKey !== undefined && !isLoopCandidate(eventKey);
      if (isNewCandidate) interruptedEvents.add(eventKey);
      // A newly suspected event gets one retry that is just long enough to confirm it is stuck.
      const estimateMs = ESTIMATE_FACTOR * (beforeEventMs + (stuckCpuMs * eventMs) / eventCpuMs);
      wasConfirming = isNewCandidate && !wasConfirming && estimateMs < timeoutMs;
      const limitMs = wasConfirming ? estimateMs : retryLimitsMs.shift();
      return limitMs === undefined ? undefined : { limitMs, isSubmissionAtFault };
    },
  };
}
