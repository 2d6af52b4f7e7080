/**
 * Remembers where the program of one node sent, wrote or emitted something, until the recorder puts
 * it into the event. Only a run that is repeated for a reader has these, because a stack costs more
 * than an event. Programs in other processes or languages are not on the stack, and get no lines.
 */
import type { CallStack } from '../trace/event.ts';

/** Leaves room for the frames of the realm and of given files, which come before the program's. */
const FRAMES_MAX = 30;

/** A long run keeps stacks only for this many of its events. All would take gigabytes. */
export const STACKED_EVENTS_MAX = 10_000;

export class ProgramStacks {
  /** The stack for the event that is recorded next. */
  current: CallStack | undefined;
  readonly #byHandler = new Map<string, CallStack>();
  readonly #isDue: () => boolean;

  constructor(isDue: () => boolean) {
    this.#isDue = isDue;
  }

  /** The stack of the running code, unless it is too early or too late in the run. */
  capture(): CallStack | undefined {
    return this.#isDue() ? captureStack() : undefined;
  }

  use(stack: CallStack | undefined): void {
    this.current = stack;
  }

  take(): CallStack | undefined {
    const stack = this.current;
    this.current = undefined;
    return stack;
  }

  /** A handler has returned when its reply is sent, so its registration stands for it. */
  registerHandler(method: string): void {
    this.#byHandler.set(method, captureStack());
  }

  ofHandler(method: string): CallStack | undefined {
    return this.#byHandler.get(method);
  }
}

export function captureStack(): CallStack {
  const stack = {};
  const { stackTraceLimit } = Error;
  // In a browser `Error` is frozen, with the same limit.
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
  Error.captureStackTrace?.(stack, captureStack);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return stack;
}
