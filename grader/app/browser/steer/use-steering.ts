/** The state of the page's steering session. Its history outlives a reload of the tab. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { SteeringScript, SteeringStep } from '../../../lab/steering-script.ts';
import type { BuildProblem } from '../../../results/report.ts';
import { historyOf, type SteeringHistory, withStep } from '../../../steering/history.ts';
import { replayToPosition, type SteeringState, takeStep } from '../../../steering/navigation.ts';
import type { SteeredProgram, SteeringBackend, SteeringFrame } from '../../steering.ts';
import { messageOf } from '../loading.tsx';

export type PageState = SteeringState<SteeringFrame>;

interface UseSteeringOptions {
  readonly backend: SteeringBackend;
  readonly program: SteeredProgram;
  readonly script: SteeringScript;
  /** Changes when the code has been edited. The steps are then played again. */
  readonly revision: string | undefined;
}

class BuildError extends Error {
  readonly problems: readonly BuildProblem[];

  constructor(problems: readonly BuildProblem[]) {
    super('the code does not build');
    this.problems = problems;
  }
}

export function useSteering({ backend, program, script, revision }: UseSteeringOptions) {
  const [state, setState] = useState<PageState>();
  const [failure, setFailure] = useState<unknown>();
  const [isBusy, setBusy] = useState(false);
  /** The latest move. After an edit it is made again, however far the old code came with it. */
  const lastMove = useRef<{ target: SteeringHistory } | undefined>(undefined);
  const key = `faultlab steering ${JSON.stringify([program.lab, script])}`;

  async function play(nextScript: SteeringScript): Promise<SteeringFrame> {
    const result = await backend.play(program, nextScript);
    if (result.kind === 'problems') throw new BuildError(result.problems);
    return result.value;
  }

  /** If moves overlap, the last one started wins. A new step counts only as far as it was taken. */
  async function applyMove(
    target: SteeringHistory,
    move: Promise<PageState>,
    isNewStep = false,
  ): Promise<void> {
    const thisMove = { target };
    lastMove.current = thisMove;
    setBusy(true);
    const [result] = await Promise.allSettled([move]);
    if (lastMove.current !== thisMove) return;
    setBusy(false);
    setFailure(result.status === 'rejected' ? result.reason : undefined);
    if (result.status === 'rejected') return;
    setState(result.value);
    if (isNewStep) thisMove.target = result.value.history;
    storeHistory(key, thisMove.target);
  }

  const move = (history: SteeringHistory) =>
    void applyMove(history, replayToPosition(play, script, history));
  useEffect(() => {
    move(lastMove.current?.target ?? loadHistory(key) ?? historyOf(script.steps));
  }, [revision]);

  return {
    state,
    isBusy,
    problems: failure instanceof BuildError ? failure.problems : undefined,
    error: failure === undefined || failure instanceof BuildError ? undefined : messageOf(failure),
    move,
    /** Ignored while a move is in progress, because the step was chosen from a stale state. */
    applyStep(step: SteeringStep): void {
      if (state !== undefined && !isBusy)
        void applyMove(withStep(state.history, step), takeStep(play, state, step), true);
    },
  };
}

function storeHistory(key: string, history: SteeringHistory): void {
  try {
    sessionStorage.setItem(key, JSON.stringify(history));
  } catch {
    // Storage may be full or forbidden. The history then lasts as long as the page.
  }
}

function loadHistory(key: string): SteeringHistory | undefined {
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? '');
  } catch {
    return undefined;
  }
}
