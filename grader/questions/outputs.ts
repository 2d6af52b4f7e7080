/** Reads the outputs of a recorded run. */
import type { RunEvent, RunRecord } from '../lab/question.ts';

/** An emitted value with its event. */
export interface Output<Value> {
  readonly event: RunEvent;
  readonly value: Value;
}

/** Returns all outputs with this name, in order. `Value` is their type in the lab's contract. */
export function outputs<Value>(run: RunRecord, name: string): readonly Output<Value>[] {
  return run.all('emit').flatMap((event) => {
    const { emitted } = event.details;
    return emitted?.name === name ? [{ event, value: emitted.value as Value }] : [];
  });
}
