/**
 * Says which messages a fault strikes: as types of the lab's contract, as a test, and in words.
 */
import type { WireMessage } from '../sim/network.ts';
import type { AnyContract, Contract, MessageOf } from '../trace/contract.ts';
import { describeGroup, type NodeGroup } from '../trace/format.ts';
import { nodes, optional, type Schemas, schema, string } from './arguments.ts';

interface Selection<Message> {
  readonly from?: NodeGroup;
  readonly to?: NodeGroup;
  /** A further condition. It runs on the sender's stack, so it must not call a node. */
  readonly where?: (message: Message) => boolean;
  /** Names the messages in the story, in the plural: `heartbeats to n2`. */
  readonly label?: string;
}

interface MethodSelection<Methods, Message> extends Selection<Message> {
  /** The requests of these RPCs; `true` for all requests. */
  readonly request?: Methods | true;
  /** The replies to these RPCs; `true` for all replies. */
  readonly reply?: Methods | true;
  /** The requests and the replies of these RPCs. */
  readonly method?: Methods;
}

type Field = 'request' | 'reply' | 'method';

/** A selection by one RPC, whose `where` gets the messages of that RPC. */
type ByOneMethod<Message, Method, F extends Field> = Method extends string
  ? F extends Field
    ? Readonly<Record<F, Method> & Partial<Record<Exclude<Field, F>, undefined>>> &
        Selection<Message & { method: Method } & (F extends 'method' ? unknown : { kind: F })>
    : never
  : never;

/** The absent fields let the compiler tell the selectors apart, and so infer the type of `where`. */
type Predicate<Message> = ((message: Message) => boolean) & Partial<Record<Field, undefined>>;

type RpcOf<C> = MessageOf<C>['method'];
type UntypedSelection = MethodSelection<string | readonly string[], WireMessage>;

/** The messages that meet all the given conditions, or a predicate. `{}` is every message. */
export type MessageSelector<C extends Contract = AnyContract> =
  | Predicate<MessageOf<C>>
  | (string extends RpcOf<C>
      ? UntypedSelection
      :
          | ByOneMethod<MessageOf<C>, RpcOf<C>, Field>
          | MethodSelection<readonly RpcOf<C>[], MessageOf<C>>);

/** Which of the selected messages a fault strikes, and when it ends: at the first limit reached. */
export interface MessageFaultLimits {
  /** The probability that a message is struck. @default 1 */
  readonly chance?: number;
  /** Lets this many selected messages pass first. */
  readonly skip?: number;
  /** Ends the fault once it has struck this many messages. */
  readonly times?: number;
  readonly forMs?: number;
  /** Ends the fault as soon as this holds after an event. */
  readonly until?: () => boolean;
  /** False keeps it out of stories and charts, as for the distance between two regions. @default true */
  readonly isTold?: boolean;
}

/** A fault of messages that has begun. */
export interface MessageFault {
  /** The number of messages that it has struck. */
  readonly count: number;
  /** Whether it has not ended yet. */
  readonly isActive: boolean;
  /** Ends it now, and releases what it holds. Does nothing if it has ended. */
  end(): void;
}

/** Milliseconds, fixed or chosen for each message. */
export type MessageDelay<Message = WireMessage> = number | ((message: Message) => number);

const areNames = (value: unknown) => [value].flat().every((name) => typeof name === 'string');
const methodsOrAll = optional(
  schema('an RPC, a list of RPCs, or true', (value) => value === true || areNames(value)),
);
export const callback = schema('a function', (value) => typeof value === 'function');

export const SELECTION_SCHEMAS: Schemas = {
  request: methodsOrAll,
  reply: methodsOrAll,
  method: optional(schema('an RPC, or a list of RPCs', areNames)),
  from: optional(nodes),
  to: optional(nodes),
  where: optional(callback),
  label: optional(string),
};

export const selectionOf = (selector: MessageSelector): UntypedSelection =>
  typeof selector === 'function' ? { where: selector } : selector;

const includes = (names: true | string | readonly string[] | undefined, name: string) =>
  typeof names === 'object' ? names.includes(name) : names === true || names === name;

export function isSelected(selection: UntypedSelection, message: WireMessage): boolean {
  const { request, reply, method, from = true, to = true, where } = selection;
  const hasMethod =
    (request ?? reply ?? method) === undefined ||
    includes(method, message.method) ||
    includes(selection[message.kind], message.method);
  if (!hasMethod || !includes(from, message.from) || !includes(to, message.to)) return false;
  return where === undefined || where(message);
}

/** As in `charge replies from b1`. What only `where` knows is not claimed of all messages. */
export function describeSelection(selection: UntypedSelection): string {
  const { request, reply, method, from, to, where, label } = selection;
  if (label !== undefined) return label;
  const named = (methods: UntypedSelection['request'], noun: string) =>
    methods === undefined ? [] : methods === true ? noun : `${[methods].flat().join('/')} ${noun}`;
  const kinds = [named(request, 'requests'), named(reply, 'replies'), named(method, 'messages')];
  return [
    where === undefined ? [] : 'certain',
    kinds.flat().join(' and ') || 'messages',
    from === undefined ? [] : `from ${describeGroup(from)}`,
    to === undefined ? [] : `to ${describeGroup(to)}`,
  ]
    .flat()
    .join(' ');
}

/** As in `the charge reply from b1 to s1`. */
export const describeMessage = ({ method, kind, from, to }: WireMessage) =>
  `the ${method} ${kind} from ${from} to ${to}`;
