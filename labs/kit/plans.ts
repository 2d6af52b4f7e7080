/** Steps of a plan whose arguments are drawn, by what they do. */
import type { Draw, NodeIds } from 'faultlab';

/** How the arguments of each kind of step are drawn: `{ pause: (draw, cast) => ({ node: … }) }`. */
export type Draws = Readonly<Record<string, (draw: Draw, cast: NodeIds) => object>>;

type Drawn<D extends Draws> = {
  readonly [Kind in keyof D & string]: { readonly atMs: number; readonly do: Kind } & ReturnType<
    D[Kind]
  >;
}[keyof D & string];

export const drawStep = <D extends Draws>(
  draws: D,
  step: { readonly atMs: number; readonly do: keyof D & string },
  [draw, cast]: readonly [Draw, NodeIds],
): Drawn<D> => ({ ...step, ...draws[step.do]?.(draw, cast) }) as Drawn<D>;
