/** Part A: repeats a round of a scenario for each request at which a call can be disturbed. */
import { type EtcdDrill, holdRequest, pickBySeed } from '../../kit/etcd.ts';

const STEPS_MAX = 8;

type StopAtStep = <T>(call: () => Promise<T>) => ReturnType<typeof holdRequest<T>>;

/**
 * Runs one round for each request at which the call can be stopped, and a last round in which it
 * completes.
 */
export async function atEachStep(
  drill: EtcdDrill,
  round: (stop: StopAtStep) => Promise<void>,
): Promise<void> {
  for (let step = 1, isOver = false; !isOver && step <= STEPS_MAX; step++) {
    await round(async (call) => {
      const stopped = await holdRequest(drill, (_, count) => count === step, call);
      isOver = stopped.held === undefined;
      return stopped;
    });
  }
}

type WithLoss = <T>(call: () => Promise<T>) => Promise<T>;

/** Runs rounds in which a call loses each of its replies in turn, and then each of its requests. */
export async function atEachLoss(
  drill: EtcdDrill,
  round: (withLoss: WithLoss) => Promise<void>,
): Promise<void> {
  for (const arrives of [true, false]) {
    const loss = arrives ? 'is carried out, and its reply is lost' : 'is lost on its way';
    await atEachStep(drill, (stop) =>
      round(async (call) => {
        const { held, result } = await stop(call);
        if (held) {
          if (arrives) await held.deliver();
          drill.note(`the ${held.op} ${loss}`);
          held.lose(pickBySeed(drill, ['no-answer', 'unavailable'] as const));
        }
        return result;
      }),
    );
  }
}
