/** Parses the lines that are typed at the prompt of `lab steer --terminal`. */
import {
  MESSAGE_ACTIONS,
  NODE_ACTIONS,
  STEP_MS_MAX,
  STEPS_MAX,
  type SteeringStep,
} from '../../grader/lab/steering-script.ts';
import { formatInput } from '../../grader/steering/format.ts';
import type { GoalView, OperationView, SteeringView } from '../../grader/steering/view.ts';
import { UsageError } from '../terminal/errors.ts';

export type PromptInput =
  | { readonly kind: 'step'; readonly step: SteeringStep }
  | { readonly kind: 'move'; readonly stepDelta: number }
  /** Without a number, it lists the branches. */
  | { readonly kind: 'branch'; readonly number?: number }
  | { readonly kind: 'save'; readonly title: string }
  | { readonly kind: 'steps' | 'show' | 'help' | 'quit' };

/** A command of the prompt. Its name is the first token of a line. */
export interface PromptCommand {
  readonly name: string;
  /** Its arguments, as `help` shows them. Optional ones are in brackets, and `…` takes many. */
  readonly usage: string;
  readonly help: string;
  readonly parse: (args: ArgumentReader) => PromptInput;
}

/** The arguments of one line. Each method consumes some, and none may be left over. */
class ArgumentReader {
  readonly #remainingTokens: string[];
  readonly #command: PromptCommand;
  readonly #view: SteeringView;

  constructor(rest: string[], command: PromptCommand, view: SteeringView) {
    this.#remainingTokens = rest;
    this.#command = command;
    this.#view = view;
  }

  get isEmpty(): boolean {
    return this.#remainingTokens.length === 0;
  }

  fail(problem: string, allowed?: readonly string[]): never {
    const { name, usage } = this.#command;
    throw new UsageError({ problem, allowed, advice: `${name} ${usage}`.trim() });
  }

  #readToken(expected: string): string {
    return this.#remainingTokens.shift() ?? this.fail(`${this.#command.name} needs ${expected}`);
  }

  readRemaining(): string[] {
    return this.#remainingTokens.splice(0);
  }

  readNumber(expected: string, max: number): number {
    const token = this.#readToken(expected);
    if (/^\d+$/.test(token) && Number(token) >= 1 && Number(token) <= max) return Number(token);
    return this.fail(`${JSON.stringify(token)} is not ${expected} from 1 to ${max}`);
  }

  readNode(): string {
    const token = this.#readToken('a node');
    const ids = this.#view.nodes.map(({ id }) => id);
    if (ids.includes(token.toLowerCase())) return token.toLowerCase();
    return this.fail(`there is no node ${JSON.stringify(token)}`, ids);
  }

  /** The remaining arguments as nodes; undefined if there are none. */
  readNodes(): string[] | undefined {
    const nodes = Array.from({ length: this.#remainingTokens.length }, () => this.readNode());
    return nodes.length > 0 ? nodes : undefined;
  }
}

/** Returns undefined for an empty line or a comment. @throws {UsageError} */
export function parseLine(line: string, view: SteeringView): PromptInput | undefined {
  if (line.includes('\0') || line.includes('\ufffd'))
    throw new UsageError({ problem: 'the input is not in UTF-8', advice: 'save it as UTF-8' });
  const [first = '', ...rest] = line.trim().split(/\s+/);
  if (first === '' || first.startsWith('#')) return undefined;
  const commands = availableCommands(view);
  const command = commands.find(({ name }) => name.toLowerCase() === first.toLowerCase());
  if (command === undefined) {
    const problem = `${JSON.stringify(first)} is no choice here`;
    const allowed = commands.map(({ name }) => name);
    throw new UsageError({ problem, value: first, allowed, advice: 'help' });
  }
  const args = new ArgumentReader(rest, command, view);
  const input = command.parse(args);
  return args.isEmpty
    ? input
    : args.fail(`${JSON.stringify(args.readRemaining().join(' '))} is too much`);
}

const stepCommand = (
  [name, usage, help]: readonly [string, string, string],
  parse: (args: ArgumentReader) => SteeringStep,
): PromptCommand => ({ name, usage, help, parse: (args) => ({ kind: 'step', step: parse(args) }) });

const ACTION_HELP = {
  deliver: 'deliver a waiting message',
  drop: 'lose it',
  duplicate: 'make a second copy of it',
  crash: 'cut the power of a node',
  restart: 'boot it again',
  pause: 'suspend it, while its clock goes on',
  resume: 'end the pause',
  wipe: 'crash it, and give it an empty disk',
};

/** The commands that are available in this run. */
export function availableCommands(view: SteeringView): PromptCommand[] {
  const parseMs = (args: ArgumentReader) => args.readNumber('a time in ms', STEP_MS_MAX);
  const timerCommand = stepCommand(
    ['timer', '<node>', 'time passes on one node, until it acts'],
    (args) => ({
      do: 'timer',
      node: args.readNode(),
    }),
  );
  return [
    ...MESSAGE_ACTIONS.map((action) =>
      stepCommand([action, '<number>', ACTION_HELP[action]], (args) => {
        if (view.messages.length === 0) args.fail('no message is waiting');
        const message = view.messages[args.readNumber('a message', view.messages.length) - 1];
        return message ? { do: action, ...message.selector } : args.fail('it is not waiting');
      }),
    ),
    stepCommand(['exchange', '[node…]', 'deliver all messages, or all among these'], (args) => ({
      do: 'exchange',
      among: args.readNodes(),
    })),
    ...(view.hasIndependentClocks ? [timerCommand] : []),
    stepCommand(['wait', '[ms]', 'time passes for all, and messages wait'], (args) => ({
      do: 'wait',
      ms: args.isEmpty ? undefined : parseMs(args),
    })),
    stepCommand(['run', '<ms>', 'time passes for all, and messages arrive'], (args) => ({
      do: 'run',
      ms: parseMs(args),
    })),
    ...NODE_ACTIONS.map((action) =>
      stepCommand([action, '<node>', ACTION_HELP[action]], (args) => ({
        do: action,
        node: args.readNode(),
      })),
    ),
    stepCommand(['cut', '<node> [node…]', 'cut it off from all others, or from these'], (args) => ({
      do: 'cut',
      node: args.readNode(),
      from: args.readNodes(),
    })),
    stepCommand(['heal', '', 'restore all links'], () => ({ do: 'heal' })),
    ...view.operations.map(operationCommand),
    ...view.goals.map(goalCommand),
    stepCommand(['finish', '', 'end all faults, and check the contract'], () => ({ do: 'finish' })),
    ...SESSION_COMMANDS,
  ];
}

function operationCommand({ name, nodes, inputs }: OperationView): PromptCommand {
  const usage = [...(nodes ? ['<node>'] : []), ...Object.keys(inputs).map((key) => `[${key}=…]`)];
  return stepCommand([name, usage.join(' '), 'begin this operation'], (args) => {
    const node = nodes && args.readNode();
    // A value can have spaces, so an argument ends where the next name begins.
    const pairs = args
      .readRemaining()
      .join(' ')
      .split(/ (?=\w+=)/)
      .filter(Boolean);
    const inputEntries = pairs.map((pair) => {
      const [key = '', text] = pair.split(/=(.*)/);
      const values = Object.hasOwn(inputs, key) ? inputs[key] : undefined;
      if (values === undefined)
        return args.fail(`${name} has no input ${JSON.stringify(key)}`, Object.keys(inputs));
      const index = values.findIndex((value) => value === text || formatInput(value) === text);
      if (index < 0)
        args.fail(`${key} cannot be ${JSON.stringify(text ?? '')}`, values.map(formatInput));
      return [key, values[index]];
    });
    const input = inputEntries.length > 0 ? Object.fromEntries(inputEntries) : undefined;
    return { do: 'begin', operation: name, node, input };
  });
}

function goalCommand({ name: goal, text, nodes }: GoalView): PromptCommand {
  if (nodes === undefined)
    return stepCommand([goal, '', `run until ${text}`], () => ({ do: 'reach', goal }));
  return stepCommand([goal, '<node> [node…]', `the first ${text} the others`], (args) => ({
    do: 'reach',
    goal,
    node: args.readNode(),
    with: args.readNodes(),
  }));
}

const parseStepCount = (args: ArgumentReader) =>
  args.isEmpty ? 1 : args.readNumber('a number of steps', STEPS_MAX);

const simpleCommand = (name: 'steps' | 'show' | 'help' | 'quit', help: string): PromptCommand => ({
  name,
  usage: '',
  help,
  parse: () => ({ kind: name }),
});

const SESSION_COMMANDS: readonly PromptCommand[] = [
  {
    name: 'back',
    usage: '[steps]',
    help: 'go back; another step then starts a branch',
    parse: (args) => ({ kind: 'move', stepDelta: -parseStepCount(args) }),
  },
  {
    name: 'forward',
    usage: '[steps]',
    help: 'repeat what was taken back',
    parse: (args) => ({ kind: 'move', stepDelta: parseStepCount(args) }),
  },
  {
    name: 'branch',
    usage: '[number]',
    help: 'list the branches, or go to the end of one',
    parse: (args) => ({
      kind: 'branch',
      number: args.isEmpty ? undefined : args.readNumber('a branch', STEPS_MAX),
    }),
  },
  {
    name: 'save',
    usage: '<title>',
    help: 'keep the steps so far as a scenario of your own',
    parse: (args) =>
      args.isEmpty
        ? args.fail('save needs a title')
        : { kind: 'save', title: args.readRemaining().join(' ') },
  },
  simpleCommand('steps', 'list the steps of this branch'),
  simpleCommand('show', 'show the nodes and the waiting messages'),
  simpleCommand('help', 'show this list'),
  simpleCommand('quit', 'leave; so does Ctrl-D'),
];
