/**
 * The button for one step. Its accessible name is the full description, as many buttons share a
 * short label.
 */
import type { SteeringStep } from '../../../lab/steering-script.ts';
import { describeStepIn } from '../../../steering/format.ts';
import type { SteeringView } from '../../../steering/view.ts';

/** The properties of every component that offers steps. */
export interface StepControlProps {
  readonly view: SteeringView;
  readonly onStep: (step: SteeringStep) => void;
}

interface StepButtonProps extends StepControlProps {
  readonly step: SteeringStep;
  /** A short label taken from the step's description. @default the full description */
  readonly label?: string;
}

const capitalize = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

export function StepButton({ view, onStep, step, label }: StepButtonProps) {
  const description = describeStepIn(view, step);
  return (
    <button
      type="button"
      class="button"
      aria-label={label && description}
      onClick={() => onStep(step)}
    >
      {capitalize(label ?? description)}
    </button>
  );
}
