/** Lists the nodes with their states and action buttons. */
import type { NodeView } from '../../../steering/view.ts';
import { StepButton, type StepControlProps } from './step-button.tsx';

export function NodeList(props: StepControlProps) {
  return (
    <section aria-labelledby="steer-nodes" tabIndex={-1}>
      <h2 id="steer-nodes">Nodes</h2>
      <ul class="steer-rows">
        {props.view.nodes.map((node) => (
          <li key={node.id} data-status={node.status}>
            <strong class="steer-id">{node.id}</strong>
            <NodeState node={node} />
            {props.view.outcome.kind === 'open' && <NodeActions {...props} node={node} />}
          </li>
        ))}
      </ul>
    </section>
  );
}

function NodeState({
  node: { status, state, unreachablePeers, nextTimerMs },
}: {
  readonly node: NodeView;
}) {
  return (
    <span class="steer-state">
      {(status !== 'up' || state.length === 0) && <span class="steer-tag">{status}</span>}
      {state.map(([field, value]) =>
        field === 'role' ? (
          <span key={field} class="steer-tag" data-role={value}>
            {value}
          </span>
        ) : (
          <span key={field}>
            <span class="muted">{field}</span> {value}
          </span>
        ),
      )}
      {unreachablePeers.length > 0 && (
        <span class="steer-tag">cut off from {unreachablePeers.join(', ')}</span>
      )}
      {nextTimerMs !== undefined && <span class="muted">timer in {Math.ceil(nextTimerMs)} ms</span>}
    </span>
  );
}

/** Operations with inputs, and cuts, need a form, so `ClusterControls` offers them. */
function NodeActions({
  node: { id, status, actions },
  ...props
}: StepControlProps & { readonly node: NodeView }) {
  const operations = props.view.operations.filter(
    ({ nodes, inputs }) =>
      status === 'up' && nodes?.includes(id) && Object.keys(inputs).length === 0,
  );
  return (
    <span class="steer-actions">
      {operations.map(({ name }) => (
        <StepButton
          {...props}
          key={name}
          label={name}
          step={{ do: 'begin', operation: name, node: id }}
        />
      ))}
      {actions
        .filter((action) => action !== 'cut')
        .map((action) => (
          <StepButton
            {...props}
            key={BUTTON_KEYS[action]}
            label={action === 'timer' ? 'time passes' : action}
            step={{ do: action, node: id }}
          />
        ))}
    </span>
  );
}

/** Opposite actions share a Preact key, so that the button keeps the focus when it toggles. */
const BUTTON_KEYS = {
  timer: 'timer-button',
  crash: 'crash-button',
  restart: 'crash-button',
  pause: 'pause-button',
  resume: 'pause-button',
  wipe: 'wipe-button',
};
