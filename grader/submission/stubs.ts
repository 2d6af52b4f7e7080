/**
 * Finds the stubs of a submission: code that has a TODO in the skeleton, and has not changed since.
 * Comments and spacing do not count, so it does not matter whether the student deleted the TODO.
 */
import type { AnyNode } from 'acorn';
import { isFunction, parseNodePaths, scopeOf } from './syntax.ts';
import { type Todo, todosInText } from './todos.ts';

export interface Stub {
  /** The function, such as `Client.put`. Absent if the whole file is unchanged. */
  readonly name?: string;
  readonly line: number;
  /** The offset in the student's file at which the body of the function begins. */
  readonly bodyStart?: number;
  readonly todos: readonly Todo[];
}

/** Finds the stubs in the student's version of a file. Only TypeScript is split into functions. */
export function stubsIn(
  { skeleton, source }: { readonly skeleton: string; readonly source: string },
  { isTypeScript }: { readonly isTypeScript: boolean },
): Stub[] {
  const todos = todosInText(skeleton);
  if (todos.length === 0) return [];
  const skeletonFunctions = isTypeScript ? functionsInSkeleton(skeleton) : [];
  const normalizedSource = normalizeCode(source);
  // Parsing takes as long as a step's runs, so it waits until some stub may be left.
  let studentFunctions: FunctionCode[] | undefined;
  const enclosingFunctionOf = ({ offset }: Todo) =>
    skeletonFunctions.find(({ body }) => body.start <= offset && offset < body.end);
  const stubs = skeletonFunctions.flatMap((original): Stub[] => {
    const functionTodos = todos.filter((todo) => enclosingFunctionOf(todo) === original);
    if (functionTodos.length === 0 || !normalizedSource.includes(original.code)) return [];
    studentFunctions ??= functionsIn(source);
    const unchangedFunction = studentFunctions.find(
      ({ name, code }) => name === original.name && code === original.code,
    );
    if (unchangedFunction === undefined) return [];
    const line = unchangedFunction.body.loc?.start.line ?? 1;
    return [
      {
        name: unchangedFunction.name,
        line,
        bodyStart: unchangedFunction.body.start + 1,
        todos: functionTodos,
      },
    ];
  });
  // An unchanged data file, such as a trigger or a specification, counts as one stub.
  const isWholeFile = stubs.length === 0 && normalizeCode(skeleton) === normalizedSource;
  return isWholeFile ? [{ line: todos[0]?.line ?? 1, todos }] : stubs;
}

interface FunctionCode {
  readonly name: string;
  readonly body: AnyNode;
  readonly code: string;
}

const functionsBySkeleton = new Map<string, FunctionCode[]>();

function functionsInSkeleton(skeleton: string): FunctionCode[] {
  return functionsBySkeleton.getOrInsertComputed(skeleton, () => functionsIn(skeleton));
}

/** The functions and methods that have a block as their body, each before those nested in it. */
function functionsIn(source: string): FunctionCode[] {
  try {
    return parseNodePaths(source, () => false).flatMap((path) => {
      const { node, parent } = path;
      if (node.type !== 'BlockStatement' || !parent || !isFunction(parent.node)) return [];
      return [
        {
          name: scopeOf(path),
          body: node,
          code: normalizeCode(source.slice(node.start, node.end)),
        },
      ];
    });
  } catch {
    return []; // The bundler accepts some syntax that this parser does not.
  }
}

/** Drops line comments and spaces. It also cuts at `//` in strings, equally in both versions. */
const normalizeCode = (text: string) => text.replaceAll(/(\/\/|\\\*).*|\s+/g, '');
