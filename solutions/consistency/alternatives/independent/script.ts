/**
 * Experiments as text. The line `40 c1 n2 x y=1` says: at 40 ms, c1 asks n2 to read x and to write
 * 1 to y.
 */
import {
  type ClientName,
  type Experiment,
  type Fault,
  type NodeName,
  read,
  write,
} from './contract.ts';

export function script(lines: string, ...faults: Fault[]): Experiment {
  const operations = lines.split(';').map((line) => {
    const [atMs, client, node, ...tokens] = line.trim().split(' ');
    const actions = tokens.map((token) => {
      const [key = '', value] = token.split('=');
      return value === undefined ? read(key) : write(key, Number(value));
    });
    return {
      atMs: Number(atMs),
      client: client as ClientName,
      node: node as NodeName,
      do: actions,
    };
  });
  return { operations, faults };
}

/** Concatenates the stages, giving each its own keys. */
export function chain(everyMs: number, stages: readonly Experiment[]): Experiment {
  return {
    operations: stages.flatMap(({ operations }, i) =>
      operations.map((op) => ({
        ...op,
        atMs: op.atMs + i * everyMs,
        do: op.do.map((action) => ({ ...action, key: action.key + i })),
      })),
    ),
    faults: stages.flatMap(({ faults = [] }, i) =>
      faults.map((fault) => ({ ...fault, atMs: fault.atMs + i * everyMs })),
    ),
  };
}
