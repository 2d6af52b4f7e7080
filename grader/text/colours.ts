/** The colours that output may use. `cli/terminal/ui.ts` has the ones for a terminal. */

const NAMES = ['bold', 'cyan', 'dim', 'green', 'red', 'yellow'] as const;

export type Colour = (typeof NAMES)[number];
export type Colours = Readonly<Record<Colour, (text: string) => string>>;

export const coloursOf = (paint: (colour: Colour, text: string) => string): Colours =>
  Object.fromEntries(NAMES.map((name) => [name, (text: string) => paint(name, text)])) as Colours;

export const NO_COLOURS = coloursOf((_, text) => text);
