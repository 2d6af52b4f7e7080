/** Draws the random arguments of plan steps from a table with one generator per kind of step. */
import type { Draw, NodeIds } from 'faultlab';

/** The generator for each kind of step: `{ pause: (draw, ids) => ({ node: … }) }`. */
export type StepGenerators = Readonly<Record<string, (draw: Draw, ids: NodeIds) => object>>;

type GeneratedStep<D extends StepGenerators> = {
  readonly [Kind in keyof D & string]: { readonly atMs: number; readonly do: Kind } & ReturnType<
    D[Kind]
  >;
}[keyof D & string];

export const drawStep = <D extends StepGenerators>(
  generators: D,
  step: { readonly atMs: number; readonly do: keyof D & string },
  [draw, ids]: readonly [Draw, NodeIds],
): GeneratedStep<D> => ({ ...step, ...generators[step.do]?.(draw, ids) }) as GeneratedStep<D>;
