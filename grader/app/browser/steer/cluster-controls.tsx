/**
 * The cluster-wide steering controls: goals, partitions, operations with inputs, and advancing
 * time.
 */
import { useState } from 'preact/hooks';
import type { SteeringStep } from '../../../lab/steering-script.ts';
import { formatInput } from '../../../steering/format.ts';
import type { OperationView, SteeringView } from '../../../steering/view.ts';
import { StepButton, type StepControlProps } from './step-button.tsx';

export function ClusterControls(props: StepControlProps) {
  const { view } = props;
  const operations = view.operations.filter(
    ({ nodes, inputs }) => nodes === undefined || Object.keys(inputs).length > 0,
  );
  const steps: SteeringStep[] = [
    { do: 'exchange' },
    { do: 'wait' },
    { do: 'wait', ms: 1000 },
    { do: 'run', ms: 1000 },
    ...view.goals.flatMap(({ name, nodes }) => (nodes ? [] : { do: 'reach' as const, goal: name })),
    ...(view.nodes.some(({ unreachablePeers }) => unreachablePeers.length > 0)
      ? [{ do: 'heal' as const }]
      : []),
    { do: 'finish' },
  ];
  return (
    <section class="steer-choices" aria-labelledby="steer-choices" tabIndex={-1}>
      <h2 id="steer-choices">The cluster</h2>
      {operations.map((operation) => (
        <OperationForm {...props} key={operation.name} operation={operation} />
      ))}
      {view.nodes.length > 1 && <GoalForm {...props} />}
      <div class="steer-actions">
        {steps.map((step) => (
          <StepButton {...props} key={JSON.stringify(step)} step={step} />
        ))}
      </div>
      <p class="muted">While time passes, messages wait. While the cluster runs, they arrive.</p>
    </section>
  );
}

interface SelectProps {
  readonly label: string;
  readonly options: readonly string[];
  readonly index: number;
  readonly onChange: (index: number) => void;
}

function Select({ label, options, index, onChange }: SelectProps) {
  return (
    <select
      aria-label={label}
      value={index}
      onChange={({ currentTarget }) => onChange(currentTarget.selectedIndex)}
    >
      {options.map((text, i) => (
        <option key={text} value={i}>
          {text}
        </option>
      ))}
    </select>
  );
}

const submitHandler = (submit: () => void) => (event: Event) => {
  event.preventDefault();
  submit();
};

function OperationForm({
  operation,
  onStep,
}: StepControlProps & { readonly operation: OperationView }) {
  const { name, nodes, inputs } = operation;
  const [node, setNode] = useState(0);
  const [indices, setIndices] = useState<Readonly<Record<string, number>>>({});
  const input = Object.fromEntries(
    Object.entries(inputs).map(([key, values]) => [key, values[indices[key] ?? 0]]),
  );
  const beginOperation = () => onStep({ do: 'begin', operation: name, node: nodes?.[node], input });
  return (
    <form aria-label={name} onSubmit={submitHandler(beginOperation)}>
      <button type="submit" class="button primary">
        Begin {name}
      </button>
      {nodes && (
        <span>
          on{' '}
          <Select label={`The node of ${name}`} options={nodes} index={node} onChange={setNode} />
        </span>
      )}
      {Object.entries(inputs).map(([key, values]) => (
        <span key={key}>
          <span class="muted">{key}</span>{' '}
          <Select
            label={`${key} of ${name}`}
            options={values.map(formatInput)}
            index={indices[key] ?? 0}
            onChange={(index) => setIndices({ ...indices, [key]: index })}
          />
        </span>
      ))}
    </form>
  );
}

/** An action between a node and some of its peers: the verb in the sentence of {@link GoalForm}. */
interface PeerAction {
  readonly text: string;
  readonly peers: readonly string[];
  readonly createStep: (peers: readonly string[]) => SteeringStep;
}

function peerActionsOf({ goals, nodes }: SteeringView, node: string): PeerAction[] {
  const nodeIds = nodes.map(({ id }) => id);
  const canPartition = nodes.some(({ id, actions }) => id === node && actions.includes('cut'));
  const partitionAction: PeerAction = {
    text: 'is cut off from',
    peers: nodeIds,
    createStep: (from) => ({ do: 'cut', node, from }),
  };
  return [
    ...goals
      .filter((goal) => goal.nodes?.includes(node))
      .map(
        ({ name, text, peers }): PeerAction => ({
          text,
          peers,
          createStep: (selectedPeers) => ({ do: 'reach', goal: name, node, with: selectedPeers }),
        }),
      ),
    {
      text: 'exchanges all waiting messages with',
      peers: nodeIds,
      createStep: (selectedPeers) => ({ do: 'exchange', among: [node, ...selectedPeers] }),
    },
    ...(canPartition ? [partitionAction] : []),
  ];
}

/** A sentence to complete: `n1` `is elected by` `n2, n3`. */
function GoalForm({ view, onStep }: StepControlProps) {
  const ids = view.nodes.map(({ id }) => id);
  const [index, setIndex] = useState(0);
  const [text, setText] = useState<string>();
  const [checkedIds, setCheckedIds] = useState<readonly string[]>([]);
  const node = ids[index] ?? '';
  const peerActions = peerActionsOf(view, node);
  const peerAction = peerActions.find((action) => action.text === text) ?? peerActions[0];
  if (peerAction === undefined) return null;
  const candidates = peerAction.peers.filter((id) => id !== node);
  const peers = candidates.filter((id) => checkedIds.includes(id));
  const toggle = (id: string) =>
    setCheckedIds(peers.includes(id) ? peers.filter((peer) => peer !== id) : [...peers, id]);
  return (
    <form aria-label="Goal" onSubmit={submitHandler(() => onStep(peerAction.createStep(peers)))}>
      <Select label="The node" options={ids} index={index} onChange={setIndex} />
      <Select
        label="Its goal"
        options={peerActions.map((action) => action.text)}
        index={peerActions.indexOf(peerAction)}
        onChange={(i) => setText(peerActions[i]?.text)}
      />
      <fieldset aria-label="Its peers">
        {candidates.map((id, i) => (
          <label key={id}>
            <input
              type="checkbox"
              checked={peers.includes(id)}
              required={i === 0 && peers.length === 0}
              onChange={() => toggle(id)}
            />
            {id}
          </label>
        ))}
      </fieldset>
      <button type="submit" class="button primary">
        Do it
      </button>
    </form>
  );
}
