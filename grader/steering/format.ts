/** Formats steps and cluster sizes. This also runs in the browser, so it imports only types. */
import type { SteeringStep } from '../lab/steering-script.ts';
import type { NodeCounts } from '../sim/names.ts';
import type { SteeringView } from './view.ts';

type GoalTexts = ReadonlyMap<string, { readonly text: string }>;

/** Describes a step as a short sentence: `n1 is elected by n2, n3`, `crash n1`. */
export function describeStep(step: SteeringStep, goals: GoalTexts): string {
  switch (step.do) {
    case 'deliver':
    case 'drop':
    case 'duplicate': {
      const ordinal = step.skip ? ` number ${step.skip + 1}` : '';
      return `${step.do} ${step.from} → ${step.to} ${step.message.replace(/\.reply$/, ' reply')}${ordinal}`;
    }
    case 'exchange':
      return `deliver all messages${step.among ? ` among ${step.among.join(', ')}` : ''}`;
    case 'timer':
      return `time passes on ${step.node}`;
    case 'wait':
      return `${step.ms === undefined ? 'time passes' : `${step.ms} ms pass`} for all`;
    case 'run':
      return `run for ${step.ms} ms`;
    case 'crash':
    case 'restart':
    case 'pause':
    case 'resume':
    case 'wipe':
      return `${step.do} ${step.node}`;
    case 'cut':
      return `cut ${step.node} off${step.from ? ` from ${step.from.join(', ')}` : ''}`;
    case 'heal':
      return 'heal the network';
    case 'begin': {
      const inputs = Object.entries(step.input ?? {}).map(
        ([name, value]) => ` ${name}=${formatInput(value)}`,
      );
      return `${step.operation}${step.node ? ` on ${step.node}` : ''}${inputs.join('')}`;
    }
    case 'reach': {
      const text = goals.get(step.goal)?.text ?? step.goal;
      if (step.node === undefined) return `run until ${text}`;
      return `${step.node} ${text} ${step.with?.join(', ') || 'all others'}`;
    }
    case 'finish':
      return 'end all faults, and check the contract';
  }
}

/** Describes a step with the goals of a view. */
export const describeStepIn = ({ goals }: SteeringView, step: SteeringStep): string =>
  describeStep(step, new Map(goals.map((goal) => [goal.name, goal])));

/** Formats an input of an operation as JSON, but a single word without quotes. */
export const formatInput = (value: unknown): string =>
  typeof value === 'string' && /^[a-z]\w*$/i.test(value) ? value : JSON.stringify(value);

/** Formats a size as the command line takes it: `5`, `n=3,c=2`. */
export function formatSize(counts: NodeCounts): string {
  if (typeof counts === 'number') return String(counts);
  return Object.entries(counts)
    .map(([kind, count]) => `${kind}=${count}`)
    .join(',');
}
