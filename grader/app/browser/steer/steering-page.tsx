/** The page of `lab steer`: the steps so far, the controls, and the diagrams of the run. */
import './steering.css';
import type { ComponentType } from 'preact';
import { useRef } from 'preact/hooks';
import type { SteeringStart } from '../../../steering/start.ts';
import type { SteeredProgram, SteeringBackend } from '../../steering.ts';
import type { SteeringProps } from '../context.ts';
import { BuildProblems } from '../lab/problems.tsx';
import { AsyncBoundary, ErrorNotice, useAsync } from '../loading.tsx';
import { ClusterControls } from './cluster-controls.tsx';
import { useFocusRestore } from './focus.ts';
import { MessageList } from './messages.tsx';
import { NodeList } from './nodes.tsx';
import { Result } from './result.tsx';
import { RunPane } from './run-pane.tsx';
import { SetupBar } from './setup-bar.tsx';
import { StepList } from './steps.tsx';
import { useSteering } from './use-steering.ts';

export function createSteeringPage(backend: SteeringBackend): ComponentType<SteeringProps> {
  return (props) => {
    const { lab, run, event, start: { solution, mutant, ...options } = {} } = props;
    const program = { lab: lab.slug, solution, mutant };
    // `event` is a count that includes the selected event. Steering starts just before that event.
    const index = event === undefined ? undefined : Math.max(0, event - 1);
    const loadState = useAsync(() => backend.start(program, { ...options, run, event: index }), []);
    return (
      <AsyncBoundary state={loadState} loadingText="Booting the nodes…">
        {(start) =>
          start.kind === 'built' ? (
            <Session {...props} backend={backend} program={program} initialSetup={start.value} />
          ) : (
            <div class="placeholder">
              <BuildProblems problems={start.problems} />
              <button type="button" class="button" onClick={() => location.reload()}>
                Try again
              </button>
            </div>
          )
        }
      </AsyncBoundary>
    );
  };
}

interface SessionProps extends SteeringProps {
  readonly backend: SteeringBackend;
  readonly program: SteeredProgram;
  readonly initialSetup: SteeringStart;
}

function Session({ backend, program, initialSetup, revision, ...route }: SessionProps) {
  const { script } = initialSetup;
  const steering = useSteering({ backend, program, script, revision });
  const { state, problems, error, applyStep } = steering;
  const root = useRef<HTMLDivElement>(null);
  useFocusRestore(root, state);
  const view = state?.frame.view;
  const errors = (
    <>
      {problems && <BuildProblems problems={problems} />}
      <ErrorNotice message={error} />
    </>
  );
  return (
    <div class="steer" ref={root} aria-busy={steering.isBusy}>
      <SetupBar {...route} initialSetup={initialSetup} />
      {steering.isBusy && (
        <p class="notice warning steer-busy" role="status">
          Your code is still running. An endless loop will be ended and reported.
        </p>
      )}
      {state && view ? (
        <>
          <StepList
            state={state}
            onMove={steering.move}
            onSave={(title, steps) => backend.save(program.lab, { title, ...script, steps })}
          />
          <div class="steer-main">
            {errors}
            <Result view={view} refusal={state.refusal} />
            <div class="steer-controls">
              <NodeList view={view} onStep={applyStep} />
              {view.outcome.kind === 'open' && <ClusterControls view={view} onStep={applyStep} />}
              {view.outcome.kind === 'open' && <MessageList view={view} onStep={applyStep} />}
            </div>
          </div>
          <RunPane data={state.frame.data} />
        </>
      ) : (
        <div class="placeholder">{errors}</div>
      )}
    </div>
  );
}
