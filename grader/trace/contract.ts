/**
 * A lab's contract as types, so that scenarios, invariants and readers of a trace need no casts:
 * with `Cluster<RaftContract>`, `inspect` returns a `RaftState`, and testing the name of an output
 * or the method of a message narrows its value.
 *
 * The types say what a correct submission sends. Nothing checks them at run time, so an invariant
 * that validates shapes should stay untyped, and run first.
 */
import type { NodeId } from '../node.ts';
import type { WireMessage } from '../sim/network.ts';

/** The types of a lab's `contract.ts`. A member that is left out is `unknown` to scenarios. */
export interface Contract {
  /** The methods that scenarios call, of all kinds of nodes together: `Server & Client`. */
  readonly methods?: object;
  /** The RPCs between nodes, as in `NodeContext`. */
  readonly rpcs?: object;
  /** What nodes emit, by name, as in `NodeContext`. */
  readonly outputs?: object;
  /** What `inspect()` returns. */
  readonly state?: unknown;
}

/**
 * No particular contract: names are strings and values are `unknown`. It is `any` so that a typed
 * cluster can be passed to code that works for every lab.
 */
export type AnyContract =
  // biome-ignore lint/suspicious/noExplicitAny: see above
  any;

/** One member of a contract, or `Fallback` if the contract omits it. */
type Member<C, Name extends keyof Contract, Fallback> = unknown extends C
  ? Fallback
  : C extends { readonly [N in Name]: infer Type }
    ? Type
    : Fallback;

type Methods<C> = Member<C, 'methods', Record<string, (...args: unknown[]) => unknown>>;

export type MethodOf<C> = keyof Methods<C> & string;

export type ArgumentsOfMethod<C, M extends MethodOf<C>> = Methods<C>[M] extends (
  ...args: infer Arguments
) => unknown
  ? Arguments
  : never;

export type ResultOfMethod<C, M extends MethodOf<C>> = Methods<C>[M] extends (
  ...args: never
) => infer Result
  ? Result
  : never;

/** A call of a node's method, discriminated by `method`. */
export type CallOf<C> = {
  [M in MethodOf<C>]: { readonly method: M; readonly args: Readonly<ArgumentsOfMethod<C, M>> };
}[MethodOf<C>];

/** How a call ended, discriminated by `method` and `ok`. Without `ok`, `value` is the error. */
export type ReturnOf<C> = {
  [M in MethodOf<C>]:
    | { readonly method: M; readonly ok: true; readonly value: Awaited<ResultOfMethod<C, M>> }
    | { readonly method: M; readonly ok: false; readonly value: unknown };
}[MethodOf<C>];

export type StateOf<C> = Member<C, 'state', unknown>;

/** The fields of a state that a trace has recorded so far. */
export type RecordedStateOf<C> = Readonly<Partial<Member<C, 'state', Record<string, unknown>>>>;

export type OutputsOf<C> = Member<C, 'outputs', Record<string, unknown>>;

/** An output, discriminated by `name`. */
export type OutputOf<C> = {
  [Name in keyof OutputsOf<C> & string]: {
    readonly name: Name;
    readonly value: OutputsOf<C>[Name];
  };
}[keyof OutputsOf<C> & string];

/** The name and the value of an output, as a discriminated union of parameter lists. */
export type EmitArguments<C> = {
  [Name in keyof OutputsOf<C> & string]: [node: NodeId, name: Name, value: OutputsOf<C>[Name]];
}[keyof OutputsOf<C> & string];

type Rpcs<C> = Member<C, 'rpcs', undefined>;

/** A message of a contract, discriminated by `method` and `kind`. */
export type MessageOf<C> =
  Rpcs<C> extends undefined
    ? WireMessage
    : { [M in keyof Rpcs<C> & string]: RpcMessage<M, Rpcs<C>[M]> }[keyof Rpcs<C> & string];

type RpcMessage<Method, Rpc> = Rpc extends (args: infer Arguments) => infer Reply
  ?
      | Message<Method, 'request', Arguments, Arguments>
      | Message<Method, 'reply', Arguments, Awaited<Reply>>
  : never;

interface Message<Method, Kind, Arguments, Body>
  extends Omit<WireMessage, 'method' | 'kind' | 'args' | 'body'> {
  readonly method: Method;
  readonly kind: Kind;
  readonly args: Arguments;
  readonly body: Body;
}

/**
 * Describes a value in a few words. It is declared as a method, so that a lab may narrow the
 * parameter.
 */
export type Formatter<Value> = { format(value: Value): string }['format'];

/** The `outputFormatters` of a lab with this contract. */
export type OutputFormattersOf<C> = {
  readonly [Name in keyof OutputsOf<C>]?: (value: OutputsOf<C>[Name]) => string;
};

/** The `messageFormatters` of a lab with this contract. */
export type MessageFormattersOf<C> = {
  readonly [M in MessageOf<C>['method']]?: (message: MessageOf<C> & { method: M }) => string;
};
