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

export type Input =
  | { readonly kind: 'step'; readonly step: SteeringStep }
  | { readonly kind: 'move'; readonly by: number }
  /** Without a number, it lists the branches. */
  | { readonly kind: 'branch'; readonly number?: number }
  | { readonly kind: 'save'; readonly title: string }
  | { readonly kind: 'steps' | 'show' | 'help' | 'quit' };

/** One word that a line can begin with. */
export interface Verb {
  readonly name: string;
  /** Its arguments, as `help` shows them. Optional ones are in brackets, and `…` takes many. */
  readonly usage: string;
  readonly help: string;
  readonly parse: (words: WordReader) => Input;
}

/** The arguments of one line. Each method consumes some, and none may be left over. */
class WordReader {
  readonly #rest: string[];
  readonly #verb: Verb;
  readonly #view: SteeringView;

  constructor(rest: string[], verb: Verb, view: SteeringView) {
    this.#rest = rest;
    this.#verb = verb;
    this.#view = view;
  }

  get isEmpty(): boolean {
    return this.#rest.length === 0;
  }

  fail(what: string, allowed?: readonly string[]): never {
    const { name, usage } = this.#verb;
    throw new UsageError({ what, allowed, todo: `${name} ${usage}`.trim() });
  }

  #next(what: string): string {
    return this.#rest.shift() ?? this.fail(`${this.#verb.name} needs ${what}`);
  }

  all(): string[] {
    return this.#rest.splice(0);
  }

  number(what: string, max: number): number {
    const word = this.#next(what);
    if (/^\d+$/.test(word) && Number(word) >= 1 && Number(word) <= max) return Number(word);
    return this.fail(`${JSON.stringify(word)} is not ${what} from 1 to ${max}`);
  }

  node(): string {
    const word = this.#next('a node');
    const ids = this.#view.nodes.map(({ id }) => id);
    if (ids.includes(word.toLowerCase())) return word.toLowerCase();
    return this.fail(`there is no node ${JSON.stringify(word)}`, ids);
  }

  /** The remaining words as nodes; undefined if there are none. */
  nodes(): string[] | undefined {
    const nodes = Array.from({ length: this.#rest.length }, () => this.node());
    return nodes.length > 0 ? nodes : undefined;
  }
}

/** Returns undefined for an empty line or a comment. @throws {UsageError} */
export function parseLine(line: string, view: SteeringView): Input | undefined {
  if (line.includes('\0') || line.includes('\ufffd'))
    throw new UsageError({ what: 'the input is not in UTF-8', todo: 'save it as UTF-8' });
  const [first = '', ...rest] = line.trim().split(/\s+/);
  if (first === '' || first.startsWith('#')) return undefined;
  const verbs = verbsOf(view);
  const verb = verbs.find(({ name }) => name.toLowerCase() === first.toLowerCase());
  if (verb === undefined) {
    const what = `${JSON.stringify(first)} is no choice here`;
    const allowed = verbs.map(({ name }) => name);
    throw new UsageError({ what, value: first, allowed, todo: 'help' });
  }
  const words = new WordReader(rest, verb, view);
  const input = verb.parse(words);
  return words.isEmpty ? input : words.fail(`${JSON.stringify(words.all().join(' '))} is too much`);
}

const stepVerb = (
  [name, usage, help]: readonly [string, string, string],
  parse: (words: WordReader) => SteeringStep,
): Verb => ({ name, usage, help, parse: (words) => ({ kind: 'step', step: parse(words) }) });

const HELP = {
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
export function verbsOf(view: SteeringView): Verb[] {
  const ms = (words: WordReader) => words.number('a time in ms', STEP_MS_MAX);
  const timer = stepVerb(
    ['timer', '<node>', 'time passes on one node, until it acts'],
    (words) => ({
      do: 'timer',
      node: words.node(),
    }),
  );
  return [
    ...MESSAGE_ACTIONS.map((action) =>
      stepVerb([action, '<number>', HELP[action]], (words) => {
        if (view.messages.length === 0) words.fail('no message is waiting');
        const message = view.messages[words.number('a message', view.messages.length) - 1];
        return message ? { do: action, ...message.address } : words.fail('it is not waiting');
      }),
    ),
    stepVerb(['exchange', '[node…]', 'deliver all messages, or all among these'], (words) => ({
      do: 'exchange',
      among: words.nodes(),
    })),
    ...(view.hasIndependentClocks ? [timer] : []),
    stepVerb(['wait', '[ms]', 'time passes for all, and messages wait'], (words) => ({
      do: 'wait',
      ms: words.isEmpty ? undefined : ms(words),
    })),
    stepVerb(['run', '<ms>', 'time passes for all, and messages arrive'], (words) => ({
      do: 'run',
      ms: ms(words),
    })),
    ...NODE_ACTIONS.map((action) =>
      stepVerb([action, '<node>', HELP[action]], (words) => ({ do: action, node: words.node() })),
    ),
    stepVerb(['cut', '<node> [node…]', 'cut it off from all others, or from these'], (words) => ({
      do: 'cut',
      node: words.node(),
      from: words.nodes(),
    })),
    stepVerb(['heal', '', 'restore all links'], () => ({ do: 'heal' })),
    ...view.operations.map(operationVerb),
    ...view.goals.map(goalVerb),
    stepVerb(['finish', '', 'end all faults, and check the contract'], () => ({ do: 'finish' })),
    ...SESSION_VERBS,
  ];
}

function operationVerb({ name, nodes, inputs }: OperationView): Verb {
  const usage = [...(nodes ? ['<node>'] : []), ...Object.keys(inputs).map((key) => `[${key}=…]`)];
  return stepVerb([name, usage.join(' '), 'begin this operation'], (words) => {
    const node = nodes && words.node();
    // A value can have spaces, so an argument ends where the next name begins.
    const pairs = words
      .all()
      .join(' ')
      .split(/ (?=\w+=)/)
      .filter(Boolean);
    const chosen = pairs.map((pair) => {
      const [key = '', text] = pair.split(/=(.*)/);
      const values = Object.hasOwn(inputs, key) ? inputs[key] : undefined;
      if (values === undefined)
        return words.fail(`${name} has no input ${JSON.stringify(key)}`, Object.keys(inputs));
      const index = values.findIndex((value) => value === text || formatInput(value) === text);
      if (index < 0)
        words.fail(`${key} cannot be ${JSON.stringify(text ?? '')}`, values.map(formatInput));
      return [key, values[index]];
    });
    const input = chosen.length > 0 ? Object.fromEntries(chosen) : undefined;
    return { do: 'begin', operation: name, node, input };
  });
}

function goalVerb({ name: goal, text, nodes }: GoalView): Verb {
  if (nodes === undefined)
    return stepVerb([goal, '', `run until ${text}`], () => ({ do: 'reach', goal }));
  return stepVerb([goal, '<node> [node…]', `the first ${text} the others`], (words) => ({
    do: 'reach',
    goal,
    node: words.node(),
    with: words.nodes(),
  }));
}

const countIn = (words: WordReader) =>
  words.isEmpty ? 1 : words.number('a number of steps', STEPS_MAX);

const plainVerb = (name: 'steps' | 'show' | 'help' | 'quit', help: string): Verb => ({
  name,
  usage: '',
  help,
  parse: () => ({ kind: name }),
});

const SESSION_VERBS: readonly Verb[] = [
  {
    name: 'back',
    usage: '[steps]',
    help: 'go back; another step then starts a branch',
    parse: (words) => ({ kind: 'move', by: -countIn(words) }),
  },
  {
    name: 'forward',
    usage: '[steps]',
    help: 'repeat what was taken back',
    parse: (words) => ({ kind: 'move', by: countIn(words) }),
  },
  {
    name: 'branch',
    usage: '[number]',
    help: 'list the branches, or go to the end of one',
    parse: (words) => ({
      kind: 'branch',
      number: words.isEmpty ? undefined : words.number('a branch', STEPS_MAX),
    }),
  },
  {
    name: 'save',
    usage: '<title>',
    help: 'keep the steps so far as a scenario of your own',
    parse: (words) =>
      words.isEmpty
        ? words.fail('save needs a title')
        : { kind: 'save', title: words.all().join(' ') },
  },
  plainVerb('steps', 'list the steps of this branch'),
  plainVerb('show', 'show the nodes and the waiting messages'),
  plainVerb('help', 'show this list'),
  plainVerb('quit', 'leave; so does Ctrl-D'),
];
