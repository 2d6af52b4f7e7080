/** The operations that another process may request of a server, and their lines in the record. */

/**
 * Operations by name. Arguments come from a submission and are untrusted. A result is plain data or
 * a {@link Handle}.
 */
export type Operations = Readonly<Record<string, (...args: never[]) => unknown>>;

/** Exposes exactly these methods of an object. */
export function operationsOf<Name extends string>(
  object: Readonly<Record<NoInfer<Name>, Operations[string]>>,
  names: readonly Name[],
): Operations {
  return Object.fromEntries(names.map((name) => [name, (...args) => object[name](...args)]));
}

/**
 * An object that stays in the grader, such as a session or a watch. The submission gets a stub with
 * the same methods. Its `close` method, if any, is called no later than when the submission ends.
 */
export class Handle {
  /** The name under which it appears in the record, usually that of its node. */
  readonly owner: string;
  readonly operations: Operations;

  constructor(owner: string, operations: Operations) {
    this.owner = owner;
    this.operations = operations;
  }
}

/** `node` is a node's name, `store`, or `#7` for a handle. */
export interface NodeRequest {
  readonly node: string;
  readonly op: string;
  readonly args: readonly unknown[];
}

export interface RequestDescription {
  /** For example `n2: stop fast`. */
  readonly text: string;
  /**
   * Whether the request may appear in a story. Usually that means it may change something, but some
   * systems also mark reads.
   */
  readonly isStoryCandidate: boolean;
}

const MUTATING_MACHINE_OPS = ['start', 'stop', 'restart', 'run', 'writeFile', 'remove'];

/**
 * Describes a request by its name and arguments. `mutatingOps` are the system's own operations that
 * change something.
 */
export function describeGenericRequest(
  { node, op, args }: NodeRequest,
  mutatingOps: readonly string[],
): RequestDescription {
  const formatted = args.map((arg) => (typeof arg === 'string' ? arg : JSON.stringify(arg)));
  const isMutating = MUTATING_MACHINE_OPS.includes(op) || mutatingOps.includes(op);
  return { text: `${node}: ${[op, ...formatted].join(' ')}`.trim(), isStoryCandidate: isMutating };
}
