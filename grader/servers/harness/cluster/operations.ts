/** What another process may ask of a server, and how the record of a run tells it. */

/** By name. Arguments come from a submission, so they can be anything. Results are plain data, or a {@link Handle}. */
export type Operations = Readonly<Record<string, (...args: never[]) => unknown>>;

/** These methods of an object, and no others. */
export function operationsOf<Name extends string>(
  object: Readonly<Record<NoInfer<Name>, Operations[string]>>,
  names: readonly Name[],
): Operations {
  return Object.fromEntries(names.map((name) => [name, (...args) => object[name](...args)]));
}

/**
 * An object that stays in the grader, such as a session or a watch. The submission gets one with the same methods.
 * If it has `close`, that is called at the latest when the submission ends.
 */
export class Handle {
  /** For the record: mostly the name of its node. */
  readonly owner: string;
  readonly operations: Operations;

  constructor(owner: string, operations: Operations) {
    this.owner = owner;
    this.operations = operations;
  }
}

/** `node` is a node's name, `store`, or `#7` for a handle. */
export interface Request {
  readonly node: string;
  readonly op: string;
  readonly args: readonly unknown[];
}

export interface ToldRequest {
  /** `n2: stop fast` */
  readonly text: string;
  /** It may change something; what only looks is not worth a line of a story. */
  readonly isDeed: boolean;
}

const MACHINE_DEEDS = ['start', 'stop', 'restart', 'run', 'writeFile', 'remove'];

/** A request as its name and its arguments. `deeds` are the system's own operations that change something. */
export function tellPlainly({ node, op, args }: Request, deeds: readonly string[]): ToldRequest {
  const words = args.map((arg) => (typeof arg === 'string' ? arg : JSON.stringify(arg)));
  const isDeed = MACHINE_DEEDS.includes(op) || deeds.includes(op);
  return { text: `${node}: ${[op, ...words].join(' ')}`.trim(), isDeed };
}
